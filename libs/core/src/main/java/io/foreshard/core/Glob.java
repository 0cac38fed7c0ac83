package io.foreshard.core;

import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Patterns over keys: {@code *} stands for any text, {@code ?} for one character, {@code \} takes the next one literally.
 * Immutable; matching takes time in proportion to pattern times text at worst, and no memory.
 *
 * @param pattern at most 1,024 characters
 */
public record Glob(String pattern) {

    public static final int MAX_LENGTH = 1024;

    private static final int ANY_TEXT = -1;
    private static final int ANY_CHARACTER = -2;

    public Glob {
        if (pattern.length() > MAX_LENGTH) {
            throw new IllegalArgumentException(
                    "pattern of " + pattern.length() + " characters: expected at most " + MAX_LENGTH);
        }
    }

    public boolean matchesAll() {
        return pattern.equals("*");
    }

    /** Whether the pattern has no wildcard, so that it matches only its {@link #prefix}. */
    public boolean isLiteral() {
        return IntStream.of(tokens()).allMatch(Glob::isCharacter);
    }

    /** The text before the first wildcard, without escapes. Every text that matches begins with it. */
    public String prefix() {
        StringBuilder prefix = new StringBuilder();
        IntStream.of(tokens()).takeWhile(Glob::isCharacter).forEach(token -> prefix.append((char) token));
        return prefix.toString();
    }

    private static boolean isCharacter(int token) {
        return token != ANY_TEXT && token != ANY_CHARACTER;
    }

    /** Characters that are no wildcards: of two patterns that match, the one with more of them is the narrower. */
    public int literals() {
        return (int) pattern.chars().filter(c -> c != '*' && c != '?').count();
    }

    /** Remembers the latest star only: what an earlier one could have taken, the later one can take instead. */
    public boolean matches(String text) {
        int p = 0;
        int t = 0;
        int star = -1;
        int starText = 0;
        while (t < text.length()) {
            if (p < pattern.length() && pattern.charAt(p) == '*') {
                star = p++;
                starText = t;
            } else if (p < pattern.length() && matchesOne(p, text.charAt(t))) {
                p += isEscape(p) ? 2 : 1;
                t++;
            } else if (star >= 0) {
                p = star + 1;
                t = ++starText;
            } else {
                return false;
            }
        }
        while (p < pattern.length() && pattern.charAt(p) == '*') {
            p++;
        }
        return p == pattern.length();
    }

    /** Returns what is most likely meant in another syntax, and would silently match nothing. A backslash makes each of these an ordinary character. */
    public Optional<String> mistake() {
        for (int p = 0; p < pattern.length(); p += isEscape(p) ? 2 : 1) {
            char c = pattern.charAt(p);
            if (c == '[') {
                return Optional.of("there are no character classes; write \\[ for the character [");
            } else if (c == ',') {
                return Optional.of("it is one pattern, and no list; write \\, for a comma");
            } else if (Character.isWhitespace(c) && (p == 0 || p == pattern.length() - 1)) {
                return Optional.of("it begins or ends with a space; write a backslash before one that is meant");
            }
        }
        return Optional.empty();
    }

    /** Whether some text matches both patterns. */
    public boolean overlaps(Glob other) {
        return aligns(tokens(), other.tokens(), true);
    }

    /** Whether this pattern matches every text that the other one matches. A few pairs for which that holds, such as {@code ?*} and {@code *a}, give false. */
    public boolean covers(Glob other) {
        return aligns(tokens(), other.tokens(), false);
    }

    /** The same pattern for SQL's {@code LIKE}, with the backslash as its escape character. */
    public String toLike() {
        StringBuilder like = new StringBuilder();
        for (int token : tokens()) {
            if (token == ANY_TEXT || token == ANY_CHARACTER) {
                like.append(token == ANY_TEXT ? '%' : '_');
            } else {
                like.append(token == '%' || token == '_' || token == '\\' ? "\\" : "")
                        .append((char) token);
            }
        }
        return like.toString();
    }

    /** The literal characters without their escapes, and the two wildcards. */
    private int[] tokens() {
        IntStream.Builder tokens = IntStream.builder();
        for (int p = 0; p < pattern.length(); p += isEscape(p) ? 2 : 1) {
            char c = pattern.charAt(isEscape(p) ? p + 1 : p);
            boolean isWildcard = !isEscape(p) && (c == '*' || c == '?');
            tokens.add(!isWildcard ? c : c == '*' ? ANY_TEXT : ANY_CHARACTER);
        }
        return tokens.build().toArray();
    }

    /**
     * Whether the wildcards of the first pattern can be filled so that it equals the second. The cell {@code [i][j]} says so for their first i and j tokens.
     *
     * @param mutual whether the wildcards of the second pattern may be filled too
     */
    private static boolean aligns(int[] first, int[] second, boolean mutual) {
        boolean[][] reached = new boolean[first.length + 2][second.length + 2];
        reached[0][0] = true;
        for (int i = 0; i <= first.length; i++) {
            for (int j = 0; j <= second.length; j++) {
                if (!reached[i][j]) {
                    continue;
                }
                if ((i < first.length && first[i] == ANY_TEXT)
                        || (mutual && j < second.length && second[j] == ANY_TEXT)) {
                    reached[i + 1][j] = true;
                    reached[i][j + 1] = true;
                } else if (i < first.length && j < second.length && second[j] != ANY_TEXT) {
                    reached[i + 1][j + 1] |= first[i] == second[j]
                            || first[i] == ANY_CHARACTER
                            || (mutual && second[j] == ANY_CHARACTER);
                }
            }
        }
        return reached[first.length][second.length];
    }

    private boolean matchesOne(int p, char c) {
        return isEscape(p) ? pattern.charAt(p + 1) == c : pattern.charAt(p) == '?' || pattern.charAt(p) == c;
    }

    private boolean isEscape(int p) {
        return pattern.charAt(p) == '\\' && p + 1 < pattern.length();
    }
}
