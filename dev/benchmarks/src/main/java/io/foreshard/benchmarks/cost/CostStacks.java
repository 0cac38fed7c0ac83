package io.foreshard.benchmarks.cost;

import io.foreshard.core.PartitionId;
import io.foreshard.core.Region;
import io.foreshard.stack.FlinkMode;
import io.foreshard.stack.Release;
import io.foreshard.stack.StackOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Sets up the stacks of this benchmark. The results page names each setting that differs from the shipped ones. */
final class CostStacks {
    static final Duration TIMEOUT = Duration.ofMinutes(10);

    /** Within this time, a job that keeps up completes a checkpoint and commits its offsets, which may wait for two fetches from a quiet topic. */
    static final Duration CHECKPOINT_WAIT = Duration.ofSeconds(18);

    /** These undo what a stack sets for a fast start. The compiler's time is read from its threads, so they must stay. */
    private static final List<String> NORMAL_COMPILER = List.of(
            "-XX:TieredStopAtLevel=4", "-XX:ReservedCodeCacheSize=240m", "-XX:-UseDynamicNumberOfCompilerThreads");

    /** These are the options of {@code bin/foreshard-executor}, which does without the optimizing compiler. */
    private static final List<String> EXECUTOR = List.of(
            "-XX:TieredStopAtLevel=1",
            "-XX:NewRatio=1",
            "-XX:MaxTenuringThreshold=1",
            "-XX:-UseDynamicNumberOfCompilerThreads");

    private static final Map<String, String> FLINK = Map.of(
            "state.backend.type",
            "rocksdb",
            "taskmanager.memory.managed.size",
            "1g",
            "metrics.fetcher.update-interval",
            "1 s");

    /**
     * In compressed time, the defaults would make an access late after a fifth of a second, let an analyzer that is five seconds behind skip its scores,
     * and keep a cached copy for ten days.
     */
    private static final Map<String, String> FOR_COMPRESSED_TIME =
            Map.of("analyzer.lateness", "30m", "analyzer.catchUpBound", "12h", "sidecar.cacheTimeToLive", "5s");

    /** A stack would otherwise allow twice as many as the shipped default. */
    private static final String CONNECTIONS = "8";

    private static final String REAL_TIME_INTERVALS = "timeScale.realTimeIntervals";

    private CostStacks() {}

    /** Returns the options of a stack without jobs, since those start when the history is in the log. */
    static StackOptions options(CostPlan plan, Path folder) {
        return StackOptions.defaults(folder.resolve("run")).with(stack -> {
            stack.executors = 1;
            stack.timeScale = plan.timeScale(Instant.now());
            stack.flink = FlinkMode.NONE;
            stack.flinkSettings = FLINK;
            stack.flinkJvmOptions = Stream.concat(NORMAL_COMPILER.stream(), Stream.of("-Xms1g", "-Xmx1g"))
                    .toList();
            stack.executorJvmOptions = EXECUTOR;
            stack.kafkaOptimized = true;
            stack.removeDelays();
            stack.settings.putAll(FOR_COMPRESSED_TIME);
            stack.regions.forEach(region ->
                    stack.settings.put("partitions." + partitionIn(region) + ".maximumConnections", CONNECTIONS));
        });
    }

    /** Requests arrive at a real rate, so they are batched as in production. */
    static void useRelease(StackOptions stack, Release release) {
        stack.release = release;
        stack.sidecarJvmOptions = Stream.concat(NORMAL_COMPILER.stream(), Release.sidecarSpeedOptions().stream())
                .toList();
        stack.settings.put(REAL_TIME_INTERVALS, "true");
        if (release.hasBoundedKeys()) {
            stack.settings.put("sidecar.boundedKeys", "*:item-*");
        }
    }

    static PartitionId partitionIn(Region region) {
        return new PartitionId(region + "-1");
    }
}
