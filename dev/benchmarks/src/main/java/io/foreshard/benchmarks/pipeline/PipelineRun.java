package io.foreshard.benchmarks.pipeline;

import io.foreshard.benchmarks.measure.CompilerActivity;
import io.foreshard.benchmarks.measure.ProcessMemory;
import io.foreshard.benchmarks.measure.Speed;
import io.foreshard.benchmarks.measure.Stopwatch;
import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.core.TimeScale;
import io.foreshard.schemas.codec.Topic;
import io.foreshard.stack.report.ProgressLog;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import org.apache.flink.api.common.JobID;
import org.apache.flink.runtime.checkpoint.CompletedCheckpointStats;

/** Warms up, measures ceiling and analyzer at full speed, and what the plan compares them with. For one thread. */
final class PipelineRun {

    private static final String SOURCE = "Source: access-logs";
    private static final int SECONDS_BETWEEN_REPORTS = 10;

    /** Accesses that both jobs are warmed up with in one round at most. */
    private static final long MAX_WARM_UP = 2_400_000;

    private static final int MAX_WARM_UP_KEYS = 20_000;

    /** Accesses that are taken several times. */
    private static final long MAX_REPEATED = 5_000_000;

    /** Rounds at least, and at most if the compiler is not calm before. */
    private static final int MIN_WARM_UPS = 6;

    private static final int MAX_WARM_UPS = 16;

    private static final int MIN_ROUNDS = 5;

    /** A collection takes a tenth of a second, and hits the two ways at random: short runs are repeated more often. */
    private static final double MIN_SECONDS = 10;

    private final PipelinePlan plan;
    private final Cluster cluster;
    private final ProgressLog progress;
    private final Map<String, Object> backlog = new LinkedHashMap<>();

    /** The end of the last window of all accesses at full speed: the clock's last full hour. */
    private final Instant end = Instant.now().truncatedTo(ChronoUnit.HOURS);

    /** Accesses of the jobs that have ended. */
    private long takenBefore;

    /** Accesses that stand in a topic, to be taken by both jobs as often as wanted. */
    private record Load(Topics topics, long events) {}

    /** All runs of one way, and of another. */
    private record Comparison(Speed one, Speed other) {}

    PipelineRun(PipelinePlan plan, Cluster cluster, ProgressLog progress) {
        this.plan = plan;
        this.cluster = cluster;
        this.progress = progress;
    }

    Map<String, Object> measure(String bootstrapServers) throws Exception {
        try (Topics warm = new Topics(bootstrapServers, "warm.", plan.encoding());
                Topics topics = new Topics(bootstrapServers, "run.", plan.encoding());
                Topics paced = new Topics(bootstrapServers, "paced.", plan.encoding())) {
            Load warming = write(warm, warmUpShape());
            warmUp(() -> ceiling(warming), () -> analyze(warming, false));
            Load load = write(topics, plan.shape());
            double full = backlog(load).eventsPerSecond();
            if (plan.parallelism() > 1) {
                speedup(load);
            }
            Map<String, Object> live = plan.liveShare() == 0
                    ? Map.of()
                    : new PacedRun(plan, cluster, progress, full * plan.liveShare()).measure(paced, end);
            Map<String, Object> report = planned();
            report.put("backlog", backlog);
            report.put("live", live);
            report.put(
                    "peak_resident_bytes",
                    ProcessMemory.peakResidentBytes(ProcessHandle.current().pid()));
            progress.log("done");
            return report;
        }
    }

    /** Code is warmed up, not state: a million items would take minutes to be made. */
    private LoadShape warmUpShape() {
        LoadShape all = plan.shape();
        return new LoadShape(
                Math.min(MAX_WARM_UP, all.events()),
                Math.min(MAX_WARM_UP_KEYS, all.keys()),
                all.windows(),
                all.sessionLength());
    }

    private void warmUp(Callable<Speed> one, Callable<Speed> other) throws Exception {
        progress.log("warming up");
        CompilerActivity compiler = new CompilerActivity();
        int rounds = 0;
        boolean calm = false;
        while (rounds < MIN_WARM_UPS || (!calm && rounds < MAX_WARM_UPS)) {
            one.call();
            other.call();
            calm = compiler.wasCalm();
            rounds++;
        }
        progress.log("warm after " + rounds + " rounds" + (calm ? "" : ", the JIT compiler is still busy"));
    }

    /** Ceiling and analyzer, and both again, alternating, if that does not take long: the compiler and others on the machine disturb each round in its way. */
    private Speed backlog(Load load) throws Exception {
        progress.log("backlog: ceiling and analyzer");
        Speed ceiling = ceiling(load);
        Speed analyzer = analyze(load, true);
        if (load.events() <= MAX_REPEATED) {
            Comparison more = alternate(() -> ceiling(load), () -> analyze(load, false));
            ceiling = ceiling.plus(more.one());
            analyzer = analyzer.plus(more.other());
        }
        double ratio = analyzer.eventsPerCpuSecond() / ceiling.eventsPerCpuSecond();
        progress.log(
                "events per CPU second: ceiling %,.0f, analyzer %,.0f, ratio %.3f",
                ceiling.eventsPerCpuSecond(), analyzer.eventsPerCpuSecond(), ratio);
        backlog.put("events_per_cpu_s", analyzer.eventsPerCpuSecond());
        backlog.put("ceiling_events_per_cpu_s", ceiling.eventsPerCpuSecond());
        backlog.put("ratio", ratio);
        backlog.put("events_per_s", analyzer.eventsPerSecond());
        return analyzer;
    }

    /** So that warm-up and disturbances affect both ways. */
    private static Comparison alternate(Callable<Speed> one, Callable<Speed> other) throws Exception {
        Speed ones = one.call();
        Speed others = other.call();
        for (int round = 1;
                round < MIN_ROUNDS || Math.min(ones.wallSeconds(), others.wallSeconds()) < MIN_SECONDS;
                round++) {
            ones = ones.plus(one.call());
            others = others.plus(other.call());
        }
        return new Comparison(ones, others);
    }

    private Map<String, Object> planned() {
        Map<String, Object> report = new LinkedHashMap<>();
        report.put("events", plan.shape().events());
        report.put("keys", plan.shape().keys());
        report.put("windows", plan.shape().windows());
        report.put("session_length", plan.shape().sessionLength());
        report.put("encoding", plan.encoding());
        report.put("state", plan.state());
        report.put("parallelism", plan.parallelism());
        return report;
    }

    private void count(JobID job, CompletedCheckpointStats checkpoint, Topics topics) {
        int keys = plan.shape().keys();
        backlog.put("accesses_per_item_and_window", plan.shape().eventsPerWindow() / keys);
        backlog.put("accesses_counted", counted(job, "accesses"));
        backlog.put("windows_closed", counted(job, "windowsClosed"));
        backlog.put("state_bytes_per_key", (double) checkpoint.getStateSize() / keys);
        backlog.put("checkpoint_ms", checkpoint.getEndToEndDuration());
        backlog.put("scores_emitted", topics.records(Topic.MOBILITY_SCORES));
        backlog.put("runs_emitted", topics.records(Topic.ACCESS_RUNS));
        backlog.put("anomalies_emitted", topics.records(Topic.ACCESS_ANOMALIES));
        backlog.put("dead_letters", topics.records(Topic.DEAD_LETTERS));
    }

    private void speedup(Load load) throws Exception {
        int many = plan.parallelism();
        Callable<Speed> alone = () -> running(load, 1);
        Callable<Speed> together = () -> running(load, many);
        warmUp(alone, together);
        progress.log("one instance and " + many + ", alternating");
        Comparison speeds = alternate(alone, together);
        double speedup = speeds.other().eventsPerSecond() / speeds.one().eventsPerSecond();
        progress.log(
                "%d instances are %.2f times as fast as one; %.2f processors in use, and %.2f",
                many, speedup, speeds.other().cores(), speeds.one().cores());
        backlog.put("events_per_s_1", speeds.one().eventsPerSecond());
        backlog.put("events_per_s_" + many, speeds.other().eventsPerSecond());
        backlog.put("parallel_speedup", speedup);
        backlog.put("cores_1", speeds.one().cores());
        backlog.put("cores_" + many, speeds.other().cores());
        backlog.put("events_per_cpu_s_1", speeds.one().eventsPerCpuSecond());
        backlog.put("events_per_cpu_s_" + many, speeds.other().eventsPerCpuSecond());
    }

    /** Writes the accesses, and one to each Kafka partition that ends the last window. */
    private Load write(Topics topics, LoadShape shape) throws Exception {
        progress.log("writing %,d accesses", shape.events());
        AccessLoad load = new AccessLoad(shape, end.toEpochMilli() - shape.lastingMillis(), plan.seed());
        while (load.hasNext()) {
            topics.send(load.next());
        }
        long lateness = configuration(topics, 1).analyzer().lateness().toMillis();
        topics.sendToAll(load.access(-1, load.endMillis() + lateness + 1, AccessLoad.REGIONS.get(0)));
        topics.flush();
        return new Load(topics, shape.events());
    }

    private ForeshardConfiguration configuration(Topics topics, int parallelism) {
        return topics.configuration(parallelism, TimeScale.REAL, plan.settings());
    }

    private Speed ceiling(Load load) throws Exception {
        Stopwatch watch = new Stopwatch();
        JobID job = cluster.submit(PipelineJobs.CEILING, configuration(load.topics(), plan.parallelism()));
        cluster.await(job, () -> taken(job, SOURCE, "numRecordsIn") >= load.events());
        Speed speed = watch.after(load.events());
        cancel(job, load);
        return speed;
    }

    /** @param reported whether the job's counts go into the report */
    private Speed analyze(Load load, boolean reported) throws Exception {
        Stopwatch watch = new Stopwatch();
        JobID job = cluster.submit(PipelineJobs.ANALYZER, configuration(load.topics(), plan.parallelism()));
        awaitEnd(job);
        Speed speed = watch.after(load.events());
        CompletedCheckpointStats checkpoint = cluster.checkpoint(job);
        if (reported) {
            count(job, checkpoint, load.topics());
        }
        cancel(job, load);
        return speed;
    }

    /** From the first access on: a job runs for months, and starts once. Ends with the job. */
    private Speed running(Load load, int parallelism) throws Exception {
        JobID job = cluster.submit(PipelineJobs.ANALYZER, configuration(load.topics(), parallelism));
        cluster.await(job, () -> taken(job, SOURCE, "numRecordsIn") > 0);
        long before = taken(job, SOURCE, "numRecordsIn");
        Stopwatch watch = new Stopwatch();
        awaitEnd(job);
        Speed speed = watch.after(load.events() - before);
        cancel(job, load);
        return speed;
    }

    private void cancel(JobID job, Load load) throws Exception {
        cluster.cancel(job);
        takenBefore += load.events();
    }

    private void awaitEnd(JobID job) throws Exception {
        cluster.await(job, () -> {
            taken(job, JobMetrics.ANALYSIS, "accesses");
            return JobMetrics.watermark(job) >= end.toEpochMilli() - 1;
        });
    }

    /** Returns a counter of the analysis for the report, which must not show a missing one as 0. */
    private static long counted(JobID job, String counter) {
        return JobMetrics.count(job, JobMetrics.ANALYSIS, counter)
                .orElseThrow(() -> new IllegalStateException("the analyzer has no counter " + counter));
    }

    /** Returns the progress so far. An operator that is still starting has no counters, and has taken nothing. */
    private long taken(JobID job, String operator, String counter) {
        long count = JobMetrics.count(job, operator, counter).orElse(0);
        progress.logEvery(SECONDS_BETWEEN_REPORTS, () -> String.format("  %,d accesses taken", takenBefore + count));
        return count;
    }
}
