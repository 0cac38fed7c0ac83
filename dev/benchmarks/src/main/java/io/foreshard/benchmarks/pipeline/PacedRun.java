package io.foreshard.benchmarks.pipeline;

import io.foreshard.benchmarks.measure.CompilerActivity;
import io.foreshard.benchmarks.measure.Latencies;
import io.foreshard.benchmarks.measure.Stopwatch;
import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.core.TimeScale;
import io.foreshard.schemas.MobilityScore;
import io.foreshard.schemas.ScoreTrigger;
import io.foreshard.schemas.codec.RecordCodec;
import io.foreshard.schemas.codec.Topic;
import io.foreshard.stack.report.ProgressLog;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.apache.flink.api.common.JobID;

/**
 * The analyzer at a part of its full speed: how long after a window's end its scores stand in their topic, and how long after an unexpected access its item's.
 * Windows are shortened by the time scale to what holds as many accesses as at full speed, but to no less than five seconds. All times are the broker's. For one thread.
 */
final class PacedRun {

    private static final int HISTORY_WINDOWS = 2;

    /** The job catches up and the compiler comes to rest: looked at every so often, and waited for so many times at most. */
    private static final Duration SETTLING = Duration.ofSeconds(20);

    private static final int MAX_SETTLING = 6;

    private static final Duration MEASURED = Duration.ofSeconds(30);
    private static final int MIN_MEASURED_WINDOWS = 3;
    private static final double MIN_WINDOW_SECONDS = 5;

    private final PipelinePlan plan;
    private final Cluster cluster;
    private final ProgressLog progress;
    private final double eventsPerWindow;
    private final double windowSeconds;
    private final int settlingWindows;
    private final int measuredWindows;

    PacedRun(PipelinePlan plan, Cluster cluster, ProgressLog progress, double eventsPerSecond) {
        this.plan = plan;
        this.cluster = cluster;
        this.progress = progress;
        this.windowSeconds = Math.max(MIN_WINDOW_SECONDS, plan.shape().eventsPerWindow() / eventsPerSecond);
        this.eventsPerWindow = eventsPerSecond * windowSeconds;
        this.settlingWindows = 1 + (int) Math.ceil(SETTLING.toSeconds() / windowSeconds);
        this.measuredWindows = Math.max(MIN_MEASURED_WINDOWS, (int) Math.ceil(MEASURED.toSeconds() / windowSeconds));
    }

    /** @param origin end of a window of event time; accesses before it are history */
    Map<String, Object> measure(Topics topics, Instant origin) throws Exception {
        long begin = origin.toEpochMilli() - HISTORY_WINDOWS * AccessLoad.WINDOW_MILLIS;
        for (AccessLoad load = accesses(HISTORY_WINDOWS, begin); load.hasNext(); ) {
            topics.send(load.next());
        }
        topics.flush();
        TimeScale scale = new TimeScale(Instant.now(), origin, AccessLoad.WINDOW_MILLIS / 1e3 / windowSeconds);
        ForeshardConfiguration configuration = topics.configuration(plan.parallelism(), scale, plan.settings());
        JobID job = cluster.submit(PipelineJobs.ANALYZER, configuration);
        long lateness = configuration.analyzer().lateness().toMillis();
        Arrivals arrivals = new Arrivals(
                origin.toEpochMilli() + lateness,
                AccessLoad.WINDOW_MILLIS,
                MAX_SETTLING * settlingWindows + measuredWindows,
                Topics.PARTITIONS);
        progress.log(
                "live: %,.0f accesses per second in windows of %.1f s", eventsPerWindow / windowSeconds, windowSeconds);
        int keys = plan.shape().keys();
        PacedLoad paced = new PacedLoad(keys, scale, eventsPerWindow, topics, arrivals);
        BooleanSupplier caughtUp =
                () -> JobMetrics.watermark(job) >= arrivals.lastReached() - AccessLoad.WINDOW_MILLIS - lateness - 1;
        long measuredFrom = settle(paced, origin.toEpochMilli(), caughtUp);
        Stopwatch watch = new Stopwatch();
        AccessLoad measured = accesses(measuredWindows, measuredFrom);
        paced.run(measured, PacedLoad.OFTEN_MILLIS);
        double achieved = measuredWindows * eventsPerWindow / watch.seconds();
        boolean keptUp = caughtUp.getAsBoolean();
        topics.flush();
        long lastMark = arrivals.lastReached();
        cluster.await(job, () -> JobMetrics.watermark(job) >= lastMark - lateness - 1);
        // A checkpoint ends when all output is in its topic, so no late score is missed.
        var _ = cluster.checkpoint(job);
        Map<String, Object> report = latencies(topics, arrivals, measuredFrom);
        report.put("kept_up", keptUp);
        report.put("paced_events_per_s", achieved);
        report.put("paced_window_s", windowSeconds);
        report.put("paced_accesses_per_item_and_window", eventsPerWindow / keys);
        cluster.cancel(job);
        return report;
    }

    /**
     * What waits from before would be measured instead of the job as it runs.
     *
     * @param caughtUp whether the job has taken all windows that have ended in the log, but the last one
     * @return event time at which the job has settled
     */
    private long settle(PacedLoad paced, long beginMillis, BooleanSupplier caughtUp) throws InterruptedException {
        CompilerActivity compiler = new CompilerActivity();
        long reached = beginMillis;
        boolean calm = false;
        boolean current = false;
        for (int i = 0; i < MAX_SETTLING && !(calm && current); i++) {
            paced.run(accesses(settlingWindows, reached), PacedLoad.RARELY_MILLIS);
            reached += settlingWindows * AccessLoad.WINDOW_MILLIS;
            calm = compiler.wasCalm();
            current = caughtUp.getAsBoolean();
        }
        progress.log(
                "settled after %d windows%s%s",
                (reached - beginMillis) / AccessLoad.WINDOW_MILLIS,
                calm ? "" : ", the JIT compiler is still busy",
                current ? "" : ", the job is still behind");
        return reached;
    }

    private AccessLoad accesses(int windows, long beginMillis) {
        return new AccessLoad(plan.shape().withWindows(windows, eventsPerWindow), beginMillis, plan.seed());
    }

    private Map<String, Object> latencies(Topics topics, Arrivals arrivals, long measuredFrom) {
        RecordCodec<MobilityScore> codec = RecordCodec.of(MobilityScore.class);
        Latencies scores = new Latencies();
        Latencies anomalies = new Latencies();
        topics.readAll(Topic.MOBILITY_SCORES, appended -> {
            MobilityScore score = codec.decode(appended.value());
            if (score.getWindowEnd() < measuredFrom) {
                return;
            }
            if (score.getTrigger() == ScoreTrigger.SCHEDULED) {
                measure(scores, arrivals.allReached(score.getWindowEnd()), appended.timestamp());
            } else if (score.getTrigger() == ScoreTrigger.ANOMALY) {
                measure(anomalies, arrivals.probe(score.getCustomerId(), score.getWindowEnd()), appended.timestamp());
            }
        });
        progress.log("%,d scores and %,d anomalies measured", scores.count(), anomalies.count());
        Map<String, Object> report = new LinkedHashMap<>();
        report.put("score_latency_ms", scores.report());
        report.put("anomaly_latency_ms", anomalies.report());
        return report;
    }

    private static void measure(Latencies latencies, long from, long to) {
        if (from != Long.MAX_VALUE) {
            latencies.add(Math.max(0, to - from));
        }
    }
}
