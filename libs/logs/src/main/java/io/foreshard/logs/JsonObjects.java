package io.foreshard.logs;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import io.foreshard.schemas.codec.Decoded;
import io.foreshard.schemas.codec.RejectionReason;
import io.foreshard.schemas.text.EncodedText;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Objects;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Reads the objects of JSON in any layout: one or several per line, spread over lines, or in an array. Jackson finds the end of each. It cannot continue
 * behind a broken one, so reading then starts again at the next line or element. A line that is not JSON is passed on as it is. Not thread-safe.
 */
public final class JsonObjects {

    private static final JsonFactory FACTORY = JsonFactory.builder()
            .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
            .build();

    private final TextCursor text;

    /** Whether the present line holds the elements of an array, which may be a whole log. */
    private boolean inArray;

    /**
     * @param line where it begins
     * @param text an object or another line, or the reason why an object cannot be read
     */
    public record Part(long line, Decoded<String> text) {}

    public JsonObjects(TextCursor text) {
        this.text = text;
    }

    /** Returns the next part, or null at the end. */
    public @Nullable Part next() {
        while (text.peek(0) != TextCursor.END) {
            long line = text.line();
            int start = endOfPunctuation();
            if (text.peek(start) == '{') {
                inArray |= !text.take(start).isBlank();
                return new Part(line, object());
            }
            String other = restOfElement(inArray ? "," : "");
            if (other.length() > start || other.length() > TextCursor.MAX_LENGTH) {
                return new Part(line, LogText.bounded("line", other));
            }
        }
        return null;
    }

    /** Passes over what holds the elements of an array together. */
    private int endOfPunctuation() {
        return text.span(0, one -> Character.isWhitespace(one) || "[],}".indexOf(one) >= 0);
    }

    private Decoded<String> object() {
        try (JsonParser parser = FACTORY.createParser(text.view())) {
            try {
                parser.nextToken();
                parser.skipChildren();
                return LogText.bounded("object", text.take(offset(parser)));
            } catch (JsonProcessingException e) {
                boolean isTooLong = offset(parser) > TextCursor.MAX_LENGTH;
                String firstLine = skipBrokenObject();
                return isTooLong ? LogText.oversize("object") : malformed(firstLine, e);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** In Shift_JIS and some other encodings, the second byte of a character can look like a backslash. */
    private static Decoded<String> malformed(String line, JsonProcessingException failure) {
        return EncodedText.hasBadBytes(line)
                ? Decoded.rejected(
                        RejectionReason.MALFORMED_JSON,
                        "malformed JSON with bytes that are not valid text; the log may have another encoding")
                : JsonFields.malformed(failure);
    }

    private static int offset(JsonParser parser) {
        return (int) parser.currentLocation().getCharOffset();
    }

    /** Returns its first line. The lines of its further members belong to it, but no line that begins an object does. */
    private String skipBrokenObject() {
        String first = restOfElement(inArray ? ",}" : "}");
        while (text.peek(text.span(0, Character::isWhitespace)) == '"') {
            text.skipLines(1);
        }
        return first;
    }

    /** Returns the rest of the line, or less if one of these characters stands in front of a further object. */
    private String restOfElement(String separators) {
        IntPredicate isOther = one -> separators.indexOf(one) < 0;
        for (int at = text.span(0, isOther); !isOther.test(text.peek(at)); at = text.span(at + 1, isOther)) {
            if (text.peek(text.span(at + 1, Character::isWhitespace)) == '{') {
                return text.take(at);
            }
        }
        inArray = false;
        return Objects.requireNonNullElse(text.nextLine(), "");
    }
}
