package io.foreshard.sidecar;

import io.prometheus.metrics.model.registry.Collector;
import io.prometheus.metrics.model.snapshots.ClassicHistogramBuckets;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot.HistogramDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;

/**
 * How long clients waited, as a histogram per command. Unlike the registry's timers it records all hits of a pipeline in one call. Thread-safe.
 */
final class CommandTimes implements Collector {

    private static final String NAME = "foreshard_sidecar_command_seconds";
    private static final double NANOS = 1e9;
    private static final long[] BOUNDS_NANOS = {
        10_000, 100_000, 1_000_000, 5_000_000, 20_000_000, 100_000_000, 500_000_000, 2_000_000_000, 5_000_000_000L
    };

    private final Map<String, Times> byCommand = new ConcurrentHashMap<>();

    /** Of one command: the last bucket has no bound. */
    private static final class Times {

        private final LongAdder[] buckets = new LongAdder[BOUNDS_NANOS.length + 1];
        private final LongAdder sumNanos = new LongAdder();
        private final LongAdder failed = new LongAdder();

        Times() {
            Arrays.setAll(buckets, i -> new LongAdder());
        }

        void record(long nanos, int times) {
            int bucket = 0;
            while (bucket < BOUNDS_NANOS.length && nanos > BOUNDS_NANOS[bucket]) {
                bucket++;
            }
            buckets[bucket].add(times);
            sumNanos.add(nanos * times);
        }

        /** Redis's fields; refused calls count as failed. */
        String line() {
            long calls = Arrays.stream(buckets).mapToLong(LongAdder::sum).sum();
            double micros = sumNanos.sum() / 1e3;
            return String.format(
                    Locale.ROOT,
                    "calls=%d,usec=%.0f,usec_per_call=%.2f,rejected_calls=0,failed_calls=%d",
                    calls,
                    micros,
                    calls == 0 ? 0 : micros / calls,
                    failed.sum());
        }

        HistogramDataPointSnapshot snapshot(String command) {
            double[] bounds = new double[buckets.length];
            long[] counts = new long[buckets.length];
            for (int i = 0; i < buckets.length; i++) {
                bounds[i] = i < BOUNDS_NANOS.length ? BOUNDS_NANOS[i] / NANOS : Double.POSITIVE_INFINITY;
                counts[i] = buckets[i].sum();
            }
            return HistogramDataPointSnapshot.builder()
                    .labels(Labels.of("command", command))
                    .classicHistogramBuckets(ClassicHistogramBuckets.of(bounds, counts))
                    .sum(sumNanos.sum() / NANOS)
                    .build();
        }
    }

    /** @param times calls that took this long */
    void record(String command, long nanos, int times) {
        times(command).record(nanos, times);
    }

    /** A recorded command was answered with an error. */
    void failed(String command) {
        times(command).failed.increment();
    }

    private Times times(String command) {
        Times known = byCommand.get(command);
        return known != null ? known : byCommand.computeIfAbsent(command, name -> new Times());
    }

    /** The lines of INFO commandstats, with the time that clients waited where Redis has that of its CPU. */
    List<String> lines() {
        return new TreeMap<>(byCommand)
                .entrySet().stream()
                        .map(one ->
                                "cmdstat_" + one.getKey() + ":" + one.getValue().line())
                        .toList();
    }

    @Override
    public MetricSnapshot collect() {
        HistogramSnapshot.Builder all =
                HistogramSnapshot.builder().name(NAME).help("Time that clients waited for an answer, per command");
        byCommand.forEach((command, times) -> all.dataPoint(times.snapshot(command)));
        return all.build();
    }
}
