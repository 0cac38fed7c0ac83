package io.foreshard.logs;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.foreshard.schemas.codec.Decoded;
import io.foreshard.schemas.codec.RejectionReason;
import io.foreshard.schemas.text.EncodedText;
import java.net.URLDecoder;
import java.util.Collection;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Examines the text of a log, and shortens it for messages. Stateless. */
public final class LogText {

    private static final char UNREADABLE = '\uFFFD';
    private static final int MAX_SHOWN_CHARACTERS = 64;
    private static final int MAX_SHOWN_NAMES = 60;

    private static final Pattern PLACEHOLDER = Pattern.compile(
            "[(<]?(null|nil|none|nan|undefined|unknown|not set|#?n/a|n\\.a\\.|\\\\N|--+)[)>]?",
            Pattern.CASE_INSENSITIVE);

    private LogText() {}

    /** Whether a value is what databases, spreadsheets and programs write where they have none. NA is not, since it is the code of Namibia. */
    public static boolean isPlaceholder(String value) {
        return PLACEHOLDER.matcher(value).matches();
    }

    /** As {@link #isPlaceholder}, except for the two that are also names of people. */
    public static boolean isNobody(String value) {
        return isPlaceholder(value) && !value.equals("Nan") && !value.equals("Nil");
    }

    /** Returns a line or an object, unless it is too long. */
    public static Decoded<String> bounded(String what, String text) {
        return text.length() > TextCursor.MAX_LENGTH ? oversize(what) : Decoded.of(text);
    }

    static Decoded<String> oversize(String what) {
        return Decoded.rejected(
                RejectionReason.OVERSIZE,
                "the " + what + " has more than 16 million characters; write one record per line");
    }

    static long lineBreaks(String text) {
        return isOneLine(text) ? 0 : (text + '.').lines().count() - 1;
    }

    static boolean isOneLine(String text) {
        return text.indexOf('\n') < 0 && text.indexOf('\r') < 0;
    }

    /** Decodes the percent signs in a part of a URL. Text in which they are not escapes stays as it is. */
    static String percentDecoded(String part) {
        if (part.indexOf('%') < 0) {
            return part;
        }
        try {
            String decoded = URLDecoder.decode(part.replace("+", "%2B"), UTF_8);
            return decoded.indexOf(UNREADABLE) < 0 ? decoded : part;
        } catch (IllegalArgumentException noEscapes) {
            return part;
        }
    }

    /** Returns the beginning of a value in quotes. */
    public static String quoted(String value) {
        return "'" + shortened(value) + "'";
    }

    /** Lists the names of fields, as many as a message can hold. */
    public static String listed(Collection<String> names) {
        return names.stream().limit(MAX_SHOWN_NAMES).map(LogText::shortened).collect(Collectors.joining(", "))
                + (names.size() > MAX_SHOWN_NAMES ? ", …" : "");
    }

    private static String shortened(String text) {
        return printable(text.length() <= MAX_SHOWN_CHARACTERS ? text : text.substring(0, MAX_SHOWN_CHARACTERS) + "…");
    }

    /** Returns the text with the usual replacement character for bytes that were not valid. */
    public static String printable(String text) {
        return EncodedText.replacingBadBytes(text, UNREADABLE);
    }
}
