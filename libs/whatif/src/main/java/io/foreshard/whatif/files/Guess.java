package io.foreshard.whatif.files;

import io.foreshard.configuration.LogField;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The fields that may hold one part of an access. Exactly one is an answer, unless there is a doubt; anything else becomes a question. A field with a
 * fitting name is usually the right one, so a question with such a fallback is only a warning. Immutable.
 *
 * @param doubt a sentence on why even a single field is not taken; empty if there is none
 * @param fallback the one of the fields that is taken in spite of the question
 */
record Guess(List<LogField> fields, String doubt, @Nullable LogField fallback) {

    static final Guess NONE = new Guess(List.of(), "");

    /** A field with a better name is preferred as long as it is of use in this share of the records in which the fullest field is. */
    private static final double NEARLY_AS_FULL = 0.9;

    private static final int MAX_OFFERED = 4;

    Guess(List<LogField> fields, String doubt) {
        this(fields, doubt, null);
    }

    static Guess of(LogField field) {
        return new Guess(List.of(field), "");
    }

    /** Takes the first candidate, and each later one that competes with all that were taken before it. */
    static Guess among(Stream<LogField> candidates, BiPredicate<LogField, LogField> compete) {
        List<LogField> rivals = new ArrayList<>();
        candidates.distinct().forEachOrdered(field -> {
            if (rivals.size() < MAX_OFFERED && rivals.stream().allMatch(taken -> compete.test(taken, field))) {
                rivals.add(field);
            }
        });
        return new Guess(List.copyOf(rivals), "");
    }

    boolean isAnswer() {
        return fields.size() == 1 && doubt.isEmpty();
    }

    /**
     * Gives a question the first of these candidates as its fallback, unless one of the fields in question is clearly better. An answer stays as it is.
     *
     * @param byName the candidates in the order of their names, however unlikely they are
     */
    Guess orFirstOf(Supplier<Stream<LogField>> byName, BiPredicate<LogField, LogField> isClearlyWorse) {
        LogField first = isAnswer() ? null : byName.get().findFirst().orElse(null);
        if (first == null
                || fields.stream().anyMatch(rival -> !rival.equals(first) && isClearlyWorse.test(first, rival))) {
            return this;
        }
        return new Guess(
                Stream.concat(Stream.of(first), fields.stream()).distinct().toList(),
                fields.isEmpty() ? "By its name or its values, the best candidate may hold something else." : doubt,
                first);
    }

    /** Keeps the candidates that are of use in about as many records as the best of them, in their order. */
    static Stream<LogField> fullest(Stream<LogField> candidates, ToLongFunction<LogField> usefulRecords) {
        Map<LogField, Long> counts = new LinkedHashMap<>();
        candidates.forEach(field -> counts.computeIfAbsent(field, usefulRecords::applyAsLong));
        long best = counts.values().stream().reduce(0L, Math::max);
        return counts.entrySet().stream()
                .filter(entry -> entry.getValue() >= NEARLY_AS_FULL * best)
                .map(Map.Entry::getKey);
    }

    static LogField part(LogField field, String pattern) {
        return new LogField(field.name(), LogField.parse("part ~ " + pattern).pattern());
    }

    @SafeVarargs
    static Stream<LogField> inOrder(Stream<LogField>... candidates) {
        Stream<LogField> all = Stream.empty();
        for (Stream<LogField> some : candidates) {
            all = Stream.concat(all, some);
        }
        return all;
    }
}
