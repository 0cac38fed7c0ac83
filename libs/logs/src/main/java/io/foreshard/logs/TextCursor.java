package io.foreshard.logs;

import java.io.IOException;
import java.io.Reader;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * A position in a text that is read only once, with a bounded view of what follows. A parser can thus try a row or an object, and the lines that it has looked
 * at are still there if it fails. A failure of the source is an {@link UncheckedIOException}. Not thread-safe.
 */
public final class TextCursor {

    /** The longest line or object, in characters. The view ends one character later, so that a longer one can be recognized. */
    public static final int MAX_LENGTH = 1 << 24;

    /** What {@link #peek} returns behind the text or the view. */
    static final int END = -1;

    private static final int CHUNK = 1024;

    private final Reader source;
    private final char[] chunk = new char[CHUNK];
    private final StringBuilder buffer = new StringBuilder();
    private int position;
    private long line = 1;

    public TextCursor(Reader source) {
        this.source = source;
        skipPadding();
    }

    static TextCursor of(String text) {
        return new TextCursor(new StringReader(text));
    }

    /** The number of the line that the cursor is in, from 1. */
    public long line() {
        return line;
    }

    /** Returns the rest of the line, or null at the end. A line that is too long is cut to one character more than {@link #MAX_LENGTH}. */
    public @Nullable String nextLine() {
        if (peek(0) == END) {
            return null;
        }
        String text = take(endOfLine());
        for (int rest = endOfLine(); rest > 0; rest = endOfLine()) {
            position += rest;
        }
        if (peek(0) != END) {
            position += peek(0) == '\r' && peek(1) == '\n' ? 2 : 1;
            line++;
            skipPadding();
        }
        return text;
    }

    /** Returns up to so many of the next lines, as far as the view reaches. */
    public List<String> peekLines(int count) {
        TextCursor copy = new TextCursor(view());
        List<String> lines = new ArrayList<>();
        for (String text; lines.size() < count && (text = copy.nextLine()) != null; ) {
            lines.add(text);
        }
        return lines;
    }

    public void skipLines(long count) {
        for (long i = 0; i < count; i++) {
            var unused = nextLine();
        }
    }

    /** Returns what follows, without moving the cursor. It is valid until the cursor moves. */
    Reader view() {
        return new Reader() {
            private int offset;

            @Override
            public int read(char[] target, int start, int length) {
                if (peek(offset) == END) {
                    return -1;
                }
                int from = position + offset;
                int count =
                        Math.min(Math.min(length, CHUNK), Math.min(buffer.length() - from, MAX_LENGTH + 1 - offset));
                buffer.getChars(from, from + count, target, start);
                offset += count;
                return count;
            }

            @Override
            public void close() {}
        };
    }

    /** Returns the character so far ahead, or {@link #END}. */
    int peek(int offset) {
        return offset <= MAX_LENGTH && (position + offset < buffer.length() || fill(offset))
                ? buffer.charAt(position + offset)
                : END;
    }

    /** Returns the offset of the first character from this offset on that fails the test, or that of the line's end. */
    int span(int offset, IntPredicate test) {
        int end = offset;
        while (isInLine(peek(end)) && test.test(peek(end))) {
            end++;
        }
        return end;
    }

    /** Returns the offset at which the line or the view ends. */
    private int endOfLine() {
        int end = 0;
        while (isInLine(peek(end))) {
            end++;
        }
        return end;
    }

    /** Returns so many characters, which have been looked at and do not end in a line break, and moves behind them. */
    String take(int count) {
        String text = buffer.substring(position, position + count);
        position += count;
        line += LogText.lineBreaks(text);
        return text;
    }

    private static boolean isInLine(int character) {
        return character != '\n' && character != '\r' && character != END;
    }

    /** A log that is truncated while its server keeps writing begins with zeros, and files that were joined have further byte-order marks. */
    private void skipPadding() {
        while (peek(0) == 0 || peek(0) == '\uFEFF') {
            position++;
        }
    }

    private boolean fill(int offset) {
        buffer.delete(0, position);
        position = 0;
        try {
            for (int count; offset >= buffer.length() && (count = source.read(chunk)) >= 0; ) {
                buffer.append(chunk, 0, count);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return offset < buffer.length();
    }
}
