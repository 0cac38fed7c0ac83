package io.foreshard.whatif.files;

import java.io.IOException;
import java.io.Reader;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** Splits text into lines, in bounded memory. Not thread-safe. */
final class BoundedLines {

    static final int MAX_LENGTH = 1 << 24;

    /** A JSON array may hold a whole log in one line. It is returned in pieces of about this length, which begin with a comma outside its strings. */
    private static final int PIECE = 1 << 16;

    private final Reader reader;
    private final LongConsumer onTooLong;
    private final char[] buffer = new char[PIECE];
    private int position;
    private int limit;
    private long number = 1;
    private boolean afterReturn;
    private boolean inArray;
    private boolean inString;
    private boolean escaped;

    /** @param onTooLong gets the number of each line that is too long, and is therefore returned as an empty one */
    BoundedLines(Reader reader, LongConsumer onTooLong) {
        this.reader = reader;
        this.onTooLong = onTooLong;
    }

    /** Returns the next line without the zeros in front of it, or null at the end. */
    @Nullable
    String next() throws IOException {
        StringBuilder line = new StringBuilder();
        for (; hasMore(); position++) {
            char character = buffer[position];
            boolean endsPair = afterReturn && character == '\n';
            afterReturn = character == '\r';
            if (endsPair || (character == 0 && line.isEmpty())) {
                continue;
            }
            if (character == '\n' || character == '\r') {
                position++;
                return end(line);
            }
            if (line.length() <= MAX_LENGTH) {
                inArray |= character == '{' && line.length() <= 2 && line.indexOf("[") == 0;
                if (inArray && separatesValues(character) && line.length() >= PIECE) {
                    return line.toString();
                }
                line.append(character);
            }
        }
        return line.isEmpty() ? null : end(line);
    }

    private boolean hasMore() throws IOException {
        if (position >= limit) {
            position = 0;
            limit = reader.read(buffer);
        }
        return position < limit;
    }

    private boolean separatesValues(char character) {
        inString ^= character == '"' && !escaped;
        escaped = character == '\\' && !escaped;
        return character == ',' && !inString;
    }

    private String end(StringBuilder line) {
        inArray = false;
        inString = false;
        if (line.length() > MAX_LENGTH) {
            onTooLong.accept(number);
            line.setLength(0);
        }
        number++;
        return line.toString();
    }
}
