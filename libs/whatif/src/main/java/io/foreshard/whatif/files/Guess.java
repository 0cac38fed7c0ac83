package io.foreshard.whatif.files;

import io.foreshard.configuration.LogField;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/**
 * The fields that may hold one part of an access. Exactly one is an answer, unless there is a doubt; anything else becomes a question. Immutable.
 *
 * @param doubt a sentence on why even a single field is not taken; empty if there is none
 */
record Guess(List<LogField> fields, String doubt) {

    static final Guess NONE = new Guess(List.of(), "");

    /** A field with a better name is preferred as long as it is of use in this share of the records in which the fullest field is. */
    private static final double NEARLY_AS_FULL = 0.9;

    private static final int MAX_OFFERED = 4;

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
