package io.foreshard.sidecar.script;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Counts the steps that a search with a pattern of Lua 5.1 takes, by backtracking through it. The interpreter cannot be interrupted within a search, and no
 * estimate from the pattern alone separates everyday patterns from ruinous ones. The interpreter still produces the result. An instance serves one search.
 */
final class PatternSteps {

    private static final long MAX_STEPS = 100_000_000;
    private static final int NO_MATCH = -1;
    private static final int POSITION = -2;
    private static final int OPEN = -1;

    /** The function that searches; PLAIN is {@code string.find} for a literal text. */
    enum Mode {
        PLAIN,
        FIND,
        MATCH,
        GMATCH,
        GSUB
    }

    private final ByteBuffer text;
    private final String pattern;
    private long steps;

    /** The captures that have begun, as their start and their length, which may be {@link #OPEN} or {@link #POSITION}. */
    private final List<int[]> captures = new ArrayList<>();

    /** The search has ended early: with too many steps, or at a fault of the pattern, which the interpreter will report at the same place. */
    private static final class EndException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        EndException() {
            super(null, null, false, false);
        }
    }

    private PatternSteps(ByteBuffer text, String pattern) {
        this.text = text;
        this.pattern = pattern;
    }

    /** @param from the first position as Lua counts it: from 1, or from the end if it is negative */
    static boolean isQuick(ByteBuffer text, byte[] pattern, Mode mode, long from) {
        String whole = new String(pattern, ISO_8859_1);
        String untilZero = whole.split("\0", 2)[0];
        int start = (int) Math.min(text.limit(), Math.max(0, from < 0 ? from + text.limit() : from - 1));
        boolean isLiteral = mode == Mode.PLAIN
                || (mode == Mode.FIND && untilZero.chars().allMatch(c -> "^$*+?.([%-".indexOf(c) < 0));
        if (isLiteral) {
            // Bytes are compared many at a time.
            return (long) (text.limit() - start) * pattern.length <= 100 * MAX_STEPS;
        }
        PatternSteps search = new PatternSteps(text, untilZero);
        try {
            search.run(mode, start);
            return true;
        } catch (EndException e) {
            return search.steps <= MAX_STEPS;
        }
    }

    private void run(Mode mode, int start) {
        boolean anchored = mode != Mode.GMATCH && pattern.startsWith("^");
        for (int at = start; at <= text.limit(); ) {
            captures.clear();
            int end = match(at, anchored ? 1 : 0);
            if (anchored || (end != NO_MATCH && (mode == Mode.FIND || mode == Mode.MATCH))) {
                return;
            }
            at = Math.max(end, at + 1);
        }
    }

    /** Returns where a match of the rest of the pattern ends in the text. Every call takes a part of the pattern, whose length thus bounds the depth. */
    private int match(int at, int part) {
        spend(1);
        if (at == NO_MATCH || part == pattern.length()) {
            return at;
        }
        char first = symbol(part);
        if (first == '(') {
            return open(at, part + 1);
        }
        if (first == ')') {
            return close(at, part + 1);
        }
        if (first == '$' && part + 1 == pattern.length()) {
            return at == text.limit() ? at : NO_MATCH;
        }
        char escaped = first == '%' ? symbol(part + 1) : 0;
        if (escaped == 'b') {
            return match(balanced(at, symbol(part + 2), symbol(part + 3)), part + 4);
        }
        if (escaped == 'f') {
            int end = endOfClass(part + 2);
            return !isIn(byteAt(at - 1), part + 2, end) && isIn(byteAt(at), part + 2, end) ? match(at, end) : NO_MATCH;
        }
        return escaped >= '0' && escaped <= '9' ? match(repeated(at, escaped - '1'), part + 2) : quantified(at, part);
    }

    private int quantified(int at, int part) {
        int end = endOfClass(part);
        char quantifier = end < pattern.length() ? symbol(end) : 0;
        return switch (quantifier) {
            case '?' -> longest(at, part, end, 0, 1);
            case '*' -> longest(at, part, end, 0, Integer.MAX_VALUE);
            case '+' -> longest(at, part, end, 1, Integer.MAX_VALUE);
            case '-' -> shortest(at, part, end);
            default -> takes(at, part, end) ? match(at + 1, end) : NO_MATCH;
        };
    }

    private int longest(int at, int part, int end, int least, int most) {
        int count = 0;
        while (count < most && takes(at + count, part, end)) {
            count++;
        }
        int found = NO_MATCH;
        for (; count >= least && found == NO_MATCH; count--) {
            found = match(at + count, end + 1);
        }
        return found;
    }

    private int shortest(int from, int part, int end) {
        for (int at = from; ; at++) {
            int found = match(at, end + 1);
            if (found != NO_MATCH || !takes(at, part, end)) {
                return found;
            }
        }
    }

    private int open(int at, int rest) {
        boolean isPosition = pattern.startsWith(")", rest);
        captures.add(new int[] {at, isPosition ? POSITION : OPEN});
        int found = match(at, isPosition ? rest + 1 : rest);
        captures.remove(captures.size() - 1);
        return found;
    }

    private int close(int at, int rest) {
        for (int i = captures.size() - 1; i >= 0; i--) {
            int[] capture = captures.get(i);
            if (capture[1] == OPEN) {
                capture[1] = at - capture[0];
                int found = match(at, rest);
                capture[1] = OPEN;
                return found;
            }
        }
        throw new EndException();
    }

    /** Matches the text of an earlier capture. */
    private int repeated(int at, int index) {
        if (index < 0 || index >= captures.size() || captures.get(index)[1] == OPEN) {
            throw new EndException();
        }
        int length = captures.get(index)[1];
        if (length == POSITION || length > text.limit() - at) {
            return NO_MATCH;
        }
        spend(length);
        return text.slice(at, length).equals(text.slice(captures.get(index)[0], length)) ? at + length : NO_MATCH;
    }

    private int balanced(int from, char opening, char closing) {
        int depth = byteAt(from) == opening ? 1 : 0;
        for (int at = from + 1; depth > 0 && at < text.limit(); at++) {
            spend(1);
            if (byteAt(at) == closing) {
                if (--depth == 0) {
                    return at + 1;
                }
            } else if (byteAt(at) == opening) {
                depth++;
            }
        }
        return NO_MATCH;
    }

    private int endOfClass(int part) {
        if (symbol(part) != '[') {
            return part + (symbol(part) == '%' ? 2 : 1);
        }
        int at = symbol(part + 1) == '^' ? part + 2 : part + 1;
        do {
            at += symbol(at) == '%' ? 2 : 1;
        } while (symbol(at) != ']');
        spend(at - part);
        return at + 1;
    }

    private boolean takes(int at, int part, int end) {
        return at < text.limit() && isIn(byteAt(at), part, end);
    }

    private boolean isIn(int value, int part, int end) {
        spend(end - part);
        return switch (symbol(part)) {
            case '.' -> true;
            case '%' -> isOfClass(value, symbol(part + 1));
            case '[' ->
                symbol(part + 1) == '^' ? !isInSet(value, part + 2, end - 1) : isInSet(value, part + 1, end - 1);
            default -> symbol(part) == value;
        };
    }

    private boolean isInSet(int value, int from, int to) {
        boolean found = false;
        for (int at = from; at < to && !found; ) {
            if (symbol(at) == '%') {
                found = isOfClass(value, symbol(at + 1));
                at += 2;
            } else if (at + 2 < to && symbol(at + 1) == '-') {
                found = value >= symbol(at) && value <= symbol(at + 2);
                at += 3;
            } else {
                found = value == symbol(at++);
            }
        }
        return found;
    }

    private static boolean isOfClass(int value, char name) {
        if ("acdlpsuwxzACDLPSUWXZ".indexOf(name) < 0) {
            return value == name;
        }
        boolean isMember = value < 128
                && switch (Character.toLowerCase(name)) {
                    case 'a' -> Character.isLetter(value);
                    case 'c' -> Character.isISOControl(value);
                    case 'd' -> Character.isDigit(value);
                    case 'l' -> Character.isLowerCase(value);
                    case 'p' -> value > ' ' && value <= '~' && !Character.isLetterOrDigit(value);
                    case 's' -> value == ' ' || (value >= '\t' && value <= '\r');
                    case 'u' -> Character.isUpperCase(value);
                    case 'w' -> Character.isLetterOrDigit(value);
                    case 'x' -> Character.digit(value, 16) >= 0;
                    default -> value == 0;
                };
        return isMember == Character.isLowerCase(name);
    }

    private char symbol(int part) {
        if (part >= pattern.length()) {
            throw new EndException();
        }
        return pattern.charAt(part);
    }

    /** Lua sees a zero before and after the text. */
    private int byteAt(int at) {
        return at < 0 || at >= text.limit() ? 0 : text.get(at) & 0xff;
    }

    private void spend(int more) {
        steps += more;
        if (steps > MAX_STEPS) {
            throw new EndException();
        }
    }
}
