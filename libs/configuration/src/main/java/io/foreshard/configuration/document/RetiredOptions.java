package io.foreshard.configuration.document;

import java.lang.reflect.Type;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Options of earlier releases that no longer have an effect. A value of the right type is accepted and ignored, so that an old file still loads. */
final class RetiredOptions {

    /** Type, default and range are those of the release that last had them; the description says what holds now. */
    static final List<Option> ALL = List.of(
            retired("sidecar.timeToLiveJitter", double.class, "0.2", "0..1", "Fixed at 0.2"),
            retired("sidecar.accessLogBuffer", int.class, "100000", "1..10000000", "Fixed at 100,000 events"),
            retired(
                    "sidecar.prefetchQueue",
                    int.class,
                    "10000",
                    "1..10000000",
                    "Fixed at 10,000 items per home partition"),
            retired(
                    "sidecar.watermarkInterval",
                    Duration.class,
                    "500ms",
                    "10ms..1m",
                    "A fifth of `sidecar.stalenessBound`, from 250 ms to 1 s"),
            retired("sidecar.limits.line", long.class, "64KiB", "64B..1MiB", "Fixed at 64 KiB"),
            retired(
                    "sidecar.limits.unfinished",
                    long.class,
                    "64MiB",
                    "1MiB..64GiB",
                    "8 times `sidecar.limits.bulk`, at least 64 MiB"),
            retired("shardMap.changeLogRetention", Duration.class, "1m", "10s..7d", "Fixed at 1 minute"),
            retired("executor.partitionShare", double.class, "0.75", "0.001..1", "Fixed at 0.75"),
            retired("executor.regionPairShare", double.class, "0.75", "0.001..1", "No longer limited"),
            retired(
                    "executor.copyItemsPerSecond",
                    int.class,
                    "1000",
                    "1..1000000",
                    "Replaced by `executor.copyBytesPerSecond`"),
            retired("executor.retryBackoff", Duration.class, "100ms", "1ms..1m", "Fixed at 100 ms"),
            retired("executor.retryLimit", int.class, "8", "0..1000", "Fixed at 8"),
            retired("executor.statusInterval", Duration.class, "2s", "100ms..10m", "Fixed at 2 seconds"),
            retired("executor.recoveryInterval", Duration.class, "1s", "50ms..5m", "Fixed at 1 second"),
            retired("executor.probationPollInterval", Duration.class, "250ms", "10ms..1m", "Fixed at 250 ms"),
            retired("executor.probationAccesses", int.class, "1", "1..1000", "Fixed at 1"),
            retired("analyzer.regionAlarmRate", double.class, "0.01", "0.001..1000", "Fixed at 0.01 per day"),
            retired("analyzer.refitInterval", Duration.class, "7d", "1s..90d", "Fixed at 7 days"),
            retired("analyzer.liveItems", int.class, "50000", "1..10000000", "Left to Flink's state backend"),
            retired("analyzer.backlog", long.class, "256MiB", "1MiB..4GiB", "Left to Flink's state backend"),
            retired("analyzer.accessLogsPerBatch", int.class, "500", "1..100000", "Chosen by the job"),
            retired(
                    "planner.scoreLow",
                    double.class,
                    "0.05",
                    "0..1",
                    "Every move needs a score of at least `planner.scoreHigh`"),
            retired("planner.prefetchProbability", double.class, "0.15", "0..1", "Fixed at 0.47"),
            retired(
                    "planner.creditsPerRegionPair",
                    int.class,
                    "64",
                    "1..1000000",
                    "Replaced by `planner.creditsPerPartition`"),
            retired("planner.maximumQueue", int.class, "10000", "1..1000000", "Fixed at 50,000 requests in all"),
            retired(
                    "planner.movesPerHourPerRegionPair",
                    int.class,
                    "100000",
                    "1..100000000",
                    "Replaced by `planner.creditsPerPartition`"),
            retired("planner.admissionInterval", Duration.class, "200ms", "10ms..1m", "Fixed at 200 ms"),
            retired("planner.anomalyQuietTime", Duration.class, "2h", "0s..30d", "No longer used"));

    private RetiredOptions() {}

    /** The retired option at this path, if there is one. */
    static Optional<Option> find(List<String> segments) {
        return ALL.stream().filter(option -> option.segments().equals(segments)).findAny();
    }

    private static Option retired(String path, Type type, String defaultText, String range, String instead) {
        return new Option(
                List.of(path.split("\\.")), OptionType.of(type).orElseThrow(), defaultText, false, range, "", instead);
    }
}
