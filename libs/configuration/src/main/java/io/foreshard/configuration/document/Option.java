package io.foreshard.configuration.document;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * One option of {@code foreshard.yaml}. Immutable.
 *
 * @param segments of its path; {@code *} stands for a name, e.g. of a partition
 * @param defaultText as it would be written in the file, null if there is none
 * @param required whether it must be given where its section is
 * @param range {@code "minimum..maximum"}, both as they would be written in the file; empty for no limits
 * @param effectiveRange the part of the range that has an effect, in the same form; empty if all of it has
 * @param description what it does, with its unit when the type does not carry it
 */
public record Option(
        List<String> segments,
        OptionType type,
        @Nullable String defaultText,
        boolean required,
        String range,
        String effectiveRange,
        String description) {

    String path() {
        return String.join(".", segments);
    }

    /** The same in a section that may be absent. */
    Option asOptional() {
        return new Option(segments, type, defaultText, false, range, effectiveRange, description);
    }

    /** The environment variable that overrides the option at this path. */
    static String environmentVariable(List<String> segments) {
        String words = String.join("_", segments).replaceAll("([a-z0-9])([A-Z])", "$1_$2");
        return "FORESHARD_" + words.replace('-', '_').replace('.', '_').toUpperCase(Locale.ROOT);
    }

    /** The limits in words, empty if there are none. */
    String limits() {
        return range.replace("..", " to ");
    }

    /** The limits of the values that have an effect, in words; empty if all values have. */
    String effectiveLimits() {
        return effectiveRange.replace("..", " to ");
    }

    /** Whether the value lies within the range. */
    boolean admits(Object value) {
        return exceededLimit(range, value).isEmpty();
    }

    /** The limit of the effective range that takes the place of this value; empty if the value has its effect as it is. */
    Optional<String> replacementOf(Object value) {
        return exceededLimit(effectiveRange, value);
    }

    private Optional<String> exceededLimit(String limits, Object value) {
        int dots = limits.indexOf("..");
        if (dots < 0) {
            return Optional.empty();
        }
        String minimum = limits.substring(0, dots);
        String maximum = limits.substring(dots + 2);
        if (compare(value, minimum) < 0) {
            return Optional.of(minimum);
        }
        return compare(value, maximum) > 0 ? Optional.of(maximum) : Optional.empty();
    }

    @SuppressWarnings("unchecked")
    private int compare(Object value, String limit) {
        return ((Comparable<Object>) value).compareTo(type.parse(List.of(limit)));
    }
}
