package io.foreshard.benchmarks.growth;

import io.foreshard.stack.report.Percentiles;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;

/** The median bytes of one part in the middle third of a run, and in the last. In the first third, caches and histories fill. Immutable. */
record SizeTrend(String name, double middle, double last) {
    private static final double MAX_GROWTH = 1.1;

    /** @param samples at least three, each with the bytes of all parts */
    static List<SizeTrend> of(List<Map<String, Long>> samples) {
        int count = samples.size();
        return samples.get(0).keySet().stream()
                .map(name -> new SizeTrend(
                        name,
                        median(samples.subList(count / 3, count * 2 / 3), name),
                        median(samples.subList(count * 2 / 3, count), name)))
                .toList();
    }

    private static double median(List<Map<String, Long>> samples, String name) {
        return Percentiles.median(samples.stream()
                .map(sample -> Objects.requireNonNull(sample.get(name), name).doubleValue())
                .toList());
    }

    boolean keepsGrowing() {
        return last > MAX_GROWTH * middle;
    }

    static String table(List<SizeTrend> trends) {
        StringBuilder table = new StringBuilder("""
                | part | middle third | last third | trend |
                |---|---|---|---|
                """);
        for (SizeTrend each : trends) {
            table.append(String.format(
                    Locale.ROOT,
                    "| %s | %,.0f kB | %,.0f kB | %s |%n",
                    each.name,
                    each.middle / 1000,
                    each.last / 1000,
                    each.keepsGrowing() ? "GROWS" : "flat"));
        }
        return table.toString();
    }
}
