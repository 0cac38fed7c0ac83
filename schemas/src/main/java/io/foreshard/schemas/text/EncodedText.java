package io.foreshard.schemas.text;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CodingErrorAction;
import org.apache.commons.io.ByteOrderMark;
import org.apache.commons.io.input.BOMInputStream;
import org.jspecify.annotations.Nullable;

/**
 * The one place where the bytes of a log become text. A byte-order mark names the encoding, and otherwise the caller does. Nothing is guessed. Stateless.
 *
 * <p>Bytes that are not valid are only marked, since they do no harm in a field that is not used. Two names may differ only in such bytes, so the
 * caller has to refuse an id that {@link #hasBadBytes}.
 */
public final class EncodedText {

    /** Unicode reserves this noncharacter for internal use. The usual U+FFFD would not do, because a valid name may contain it. */
    private static final char BAD_BYTES = '\uFFFF';

    private static final String REPLACEMENT = String.valueOf(BAD_BYTES);

    private EncodedText() {}

    /** @param encoding applies unless the bytes begin with a byte-order mark */
    public static Reader reader(InputStream bytes, Charset encoding) throws IOException {
        BOMInputStream marked = marked(bytes);
        return new InputStreamReader(marked, decoder(marked.getBOM(), encoding));
    }

    /** Returns the text of a record, which is UTF-8 unless it begins with a byte-order mark. */
    public static String of(byte[] bytes) {
        try {
            // No mark begins with a character of ASCII, and looking for one takes longer than decoding a record.
            ByteOrderMark mark = bytes.length > 0 && bytes[0] > 0
                    ? null
                    : marked(new ByteArrayInputStream(bytes)).getBOM();
            int start = mark == null ? 0 : mark.length();
            return decoder(mark, UTF_8)
                    .decode(ByteBuffer.wrap(bytes, start, bytes.length - start))
                    .toString();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static BOMInputStream marked(InputStream bytes) throws IOException {
        return BOMInputStream.builder()
                .setInputStream(bytes)
                .setByteOrderMarks(
                        ByteOrderMark.UTF_32LE,
                        ByteOrderMark.UTF_32BE,
                        ByteOrderMark.UTF_8,
                        ByteOrderMark.UTF_16LE,
                        ByteOrderMark.UTF_16BE)
                .get();
    }

    private static CharsetDecoder decoder(@Nullable ByteOrderMark mark, Charset encoding) {
        return (mark == null ? encoding : Charset.forName(mark.getCharsetName()))
                .newDecoder()
                .onMalformedInput(CodingErrorAction.REPLACE)
                .onUnmappableCharacter(CodingErrorAction.REPLACE)
                .replaceWith(REPLACEMENT);
    }

    /** Half a surrogate pair counts too. Python writes a bad byte into JSON like that, and UTF-8 cannot hold it. */
    public static boolean hasBadBytes(String text) {
        for (int i = 0; i < text.length(); i = text.offsetByCodePoints(i, 1)) {
            if (isBad(text.codePointAt(i))) {
                return true;
            }
        }
        return false;
    }

    /** Returns the text with another character wherever it {@link #hasBadBytes}. */
    public static String replacingBadBytes(String text, char replacement) {
        if (!hasBadBytes(text)) {
            return text;
        }
        StringBuilder replaced = new StringBuilder(text.length());
        text.codePoints().forEach(one -> replaced.appendCodePoint(isBad(one) ? replacement : one));
        return replaced.toString();
    }

    private static boolean isBad(int codePoint) {
        return codePoint == BAD_BYTES || (codePoint >= Character.MIN_SURROGATE && codePoint <= Character.MAX_SURROGATE);
    }

    /** Whether more than a quarter of a text are zeros, as they are if UTF-16 or UTF-32 lacks its byte-order mark. Such a text is refused. */
    public static boolean isFullOfZeros(String text) {
        return text.indexOf(0) >= 0 && text.chars().filter(one -> one == 0).count() * 4 > text.length();
    }
}
