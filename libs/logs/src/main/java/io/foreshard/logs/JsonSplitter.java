package io.foreshard.logs;

import java.util.ArrayList;
import java.util.List;

/**
 * Finds the objects in lines of JSON in any layout: one or several per line, spread over lines, or in an array. A broken object ends at the next line that
 * begins an object, and a line that is not JSON is passed on as it is. Not thread-safe.
 */
public final class JsonSplitter {

    /** An object over several lines ends after so many characters, whatever its braces say. */
    private static final int MAX_OBJECT = 1 << 24;

    private final StringBuilder object = new StringBuilder();
    private long objectLine;
    private int depth;
    private boolean hasUnindentedElements;

    /** Takes each part, with the number of the line in which it begins. */
    @FunctionalInterface
    public interface Output {
        void accept(long line, String part);
    }

    static List<String> split(String text) {
        List<String> parts = new ArrayList<>();
        JsonSplitter splitter = new JsonSplitter();
        Output out = (line, part) -> parts.add(part);
        text.lines().forEach(line -> splitter.accept(0, line, out));
        splitter.finish(out);
        return parts;
    }

    /** Passes on the parts that end with this line or before it. */
    public void accept(long line, String text, Output out) {
        if (object.length() > MAX_OBJECT || (text.startsWith("{") && !awaitsElement())) {
            releaseElements(out);
            scanAlone(line, text, out);
        } else {
            hasUnindentedElements |= text.startsWith("{");
            scan(line, text, out);
        }
    }

    /** Passes on the object that is open, if there is one. Call it after the last line. */
    public void finish(Output out) {
        releaseElements(out);
        endObject(out);
    }

    /** A wrapper may have each of its records at the beginning of a line. */
    private boolean awaitsElement() {
        int last = object.length() - 1;
        while (last >= 0 && Character.isWhitespace(object.charAt(last))) {
            last--;
        }
        return last >= 0 && "[,".indexOf(object.charAt(last)) >= 0;
    }

    /** The open object has turned out to be broken or too long, so the lines that were taken for its elements are objects of their own. */
    private void releaseElements(Output out) {
        if (hasUnindentedElements) {
            List<String> lines = object.toString().lines().toList();
            long line = objectLine;
            reset();
            for (String text : lines) {
                scanAlone(line++, text, out);
            }
        }
    }

    private void scanAlone(long line, String text, Output out) {
        if (text.startsWith("{") || object.length() > MAX_OBJECT) {
            endObject(out);
        }
        scan(line, text, out);
    }

    /** Cuts objects out from brace to matching brace, and passes over what holds an array together. */
    private void scan(long line, String text, Output out) {
        boolean inString = false; // a string has no line breaks
        int from = 0;
        for (int i = 0; i < text.length(); i++) {
            char character = text.charAt(i);
            if (depth == 0) {
                if (character == '{') {
                    depth = 1;
                    from = i;
                    objectLine = line;
                } else if (!Character.isWhitespace(character) && "[],".indexOf(character) < 0) {
                    out.accept(line, text.substring(from));
                    return;
                }
            } else if (character == '"') {
                inString = !inString;
            } else if (inString) {
                i += character == '\\' ? 1 : 0;
            } else if (character == '{') {
                depth++;
            } else if (character == '}' && --depth == 0) {
                object.append(text, from, i + 1);
                from = i + 1;
                endObject(out);
            }
        }
        if (depth > 0) {
            object.append(text, from, text.length()).append('\n');
        }
    }

    private void endObject(Output out) {
        if (!object.isEmpty()) {
            out.accept(objectLine, object.toString());
        }
        reset();
    }

    private void reset() {
        hasUnindentedElements = false;
        object.setLength(0);
        depth = 0;
    }
}
