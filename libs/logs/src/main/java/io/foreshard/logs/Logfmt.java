package io.foreshard.logs;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Lines of {@code key=value} pairs, whose values may be quoted. A few other words may stand between them, as in Heroku's logs; a date at the start becomes the
 * field {@code time}. Immutable.
 */
final class Logfmt implements LineFormat {

    private static final int MIN_PAIRS = 2;
    private static final int MAX_FIELDS = 2000;
    private static final Pattern KEY = Pattern.compile("[\\w@.#/-]+");
    private static final Pattern DATE = Pattern.compile("[0-9]{4}-[0-9]{2}-[0-9]{2}[T ][0-9:.]+(Z|[+-][0-9:]+)?(?= )");

    @Override
    public Optional<Map<String, String>> fields(String line) {
        Map<String, String> fields = new LinkedHashMap<>();
        int others = 0;
        for (int at = 0; at < line.length() && fields.size() < MAX_FIELDS; at++) {
            StringBuilder word = new StringBuilder();
            at = readWord(line, at, word);
            int equals = word.indexOf("=");
            if (equals > 0 && KEY.matcher(word.subSequence(0, equals)).matches()) {
                fields.putIfAbsent(word.substring(0, equals), word.substring(equals + 1));
            } else if (!word.isEmpty()) {
                others++;
            }
        }
        if (fields.size() < Math.max(MIN_PAIRS, others)) {
            return Optional.empty();
        }
        Matcher date = DATE.matcher(line);
        if (date.lookingAt()) {
            fields.putIfAbsent("time", date.group());
        }
        return Optional.of(fields);
    }

    /** Reads up to the next space outside quotes, and returns where that is. */
    private static int readWord(String line, int from, StringBuilder word) {
        boolean quoted = false;
        int at = from;
        for (; at < line.length() && (quoted || line.charAt(at) != ' '); at++) {
            char character = line.charAt(at);
            if (character == '"') {
                quoted = !quoted;
            } else if (quoted && (line.startsWith("\\\"", at) || line.startsWith("\\\\", at))) {
                word.append(line.charAt(++at));
            } else {
                word.append(character);
            }
        }
        return at;
    }
}
