package io.foreshard.benchmarks.pipeline;

import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The sizes of two sets of records, and how many records are in both.
 *
 * @param differences the first few records that only one set has
 */
record OutputComparison(int first, int second, long equal, List<String> differences) {

    private static final int MAX_DIFFERENCES = 2;

    static OutputComparison of(Set<String> first, Set<String> second) {
        List<String> differences = Stream.concat(onlyIn(first, second, "first"), onlyIn(second, first, "second"))
                .sorted()
                .limit(MAX_DIFFERENCES)
                .toList();
        long equal = first.stream().filter(second::contains).count();
        return new OutputComparison(first.size(), second.size(), equal, differences);
    }

    private static Stream<String> onlyIn(Set<String> records, Set<String> others, String name) {
        return records.stream()
                .filter(record -> !others.contains(record))
                .map(record -> record + " is only in the " + name);
    }

    /** Two jobs that have published nothing prove nothing. */
    boolean agrees() {
        return equal > 0 && differences.isEmpty();
    }
}
