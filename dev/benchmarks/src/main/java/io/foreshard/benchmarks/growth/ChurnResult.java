package io.foreshard.benchmarks.growth;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;

/**
 * What a soak with churn has measured. Immutable.
 *
 * @param keys all that were used
 * @param groups the sums of the parts of one kind
 * @param samples the bytes of each part in each minute
 */
record ChurnResult(long keys, int liveSessions, Map<String, Group> groups, List<Map<String, Long>> samples) {

    /** The name of each part begins with that of its group. */
    private static final List<String> GROUPS = List.of("store", "etcd", "topic", "state", "heap");

    /** @param bytesPerLiveSession in the last third, with all other keys that are alive or not yet forgotten */
    record Group(double middleBytes, double lastBytes, double bytesPerLiveSession) {}

    static ChurnResult of(long keys, int liveSessions, List<Map<String, Long>> samples) {
        Map<String, Group> groups = new LinkedHashMap<>();
        for (String group : GROUPS) {
            List<SizeTrend> parts = SizeTrend.of(samples).stream()
                    .filter(part -> part.name().startsWith(group))
                    .toList();
            double middle = parts.stream().mapToDouble(SizeTrend::middle).sum();
            double last = parts.stream().mapToDouble(SizeTrend::last).sum();
            groups.put(group, new Group(middle, last, last / liveSessions));
        }
        return new ChurnResult(keys, liveSessions, groups, samples);
    }

    String summary() {
        return String.format(
                Locale.ROOT,
                "%,d keys were used, and %,d sessions were alive at a time. Per live session, the stores took %,.0f bytes, etcd %,.0f and the jobs %,.0f.",
                keys,
                liveSessions,
                perLiveSession("store"),
                perLiveSession("etcd"),
                perLiveSession("state"));
    }

    private double perLiveSession(String group) {
        return Objects.requireNonNull(groups.get(group)).bytesPerLiveSession();
    }
}
