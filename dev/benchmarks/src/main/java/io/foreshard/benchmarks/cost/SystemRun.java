package io.foreshard.benchmarks.cost;

import io.foreshard.benchmarks.measure.RunningJobs;
import io.foreshard.benchmarks.measure.Stopwatch;
import io.foreshard.core.ItemId;
import io.foreshard.core.TimeScale;
import io.foreshard.flink.AccessPatternAnalyzer;
import io.foreshard.flink.MigrationPlanner;
import io.foreshard.schemas.codec.Topic;
import io.foreshard.servers.Await;
import io.foreshard.stack.LocalStack;
import io.foreshard.stack.report.ProgressLog;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.ToDoubleFunction;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/** Measures one release on a running stack: it replays the history, warms up, and measures one day of live traffic. For one thread. */
final class SystemRun implements AutoCloseable {
    private static final String PLANNER_GROUP = "foreshard-migration-planner";
    private static final Topic[] PLANNER_INPUT = {Topic.MOBILITY_SCORES, Topic.ACCESS_RUNS};
    private static final String SUPPRESSED = "suppressedWhileCatchingUp";
    private static final int LAG_CHECKS = 6;
    private static final long SETTLING_MILLIS = 3_000;

    /** An analyzer that falls behind counts more accesses together, which makes each look cheaper. */
    private static final int MAX_LAG_SECONDS = 10;

    private final CostPlan plan;
    private final LocalStack stack;
    private final ProgressLog progress;
    private final Consumer<String> doubts;
    private final RequestSequence requests;
    private final StackKafka kafka;
    private final StackMeter meter;
    private final JobWitness witness;

    private record Day(
            long requests, StackMeter.Cpu cpu, long kafkaBytes, Map<String, Long> records, double maxLagSeconds) {}

    /** @param doubts gets each reason for which the figures cannot be trusted */
    SystemRun(CostPlan plan, LocalStack stack, ProgressLog progress, Consumer<String> doubts) {
        this.plan = plan;
        this.stack = stack;
        this.progress = progress;
        this.doubts = doubts;
        this.requests = new RequestSequence(plan);
        this.kafka = new StackKafka(stack);
        this.meter = new StackMeter(stack);
        this.witness = new JobWitness(stack.configuration());
    }

    /** @param recordings the folder for the JVMs' flight recordings, if they are wanted */
    SystemCost measure(@Nullable Path recordings) throws Exception {
        TimeScale scale = stack.configuration().timeScale();
        long cleared = createItems();
        progress.log("writing the history");
        Map<ItemId, Long> history = kafka.logHistory(requests, scale, request -> true);
        catchUp(scale);
        try (LiveClients clients = new LiveClients(requests, scale, () -> new SidecarTarget(stack))) {
            progress.log("warming up");
            Thread.sleep(1_000L * plan.warmUpSeconds());
            awaitCurrent();
            long suppressed = job(SystemCost.ANALYZER).countOfAnalyzer(SUPPRESSED);
            Day day = recordings == null ? measureDay(clients) : recordDay(clients, recordings);
            Map<String, SystemCost.Use> uses = usesWithIdleTime(day);
            checkAnalyzer(kafka.records(Topic.ACCESS_LOGS) - cleared, suppressed);
            return new SystemCost(
                    day.requests(),
                    uses,
                    (double) day.kafkaBytes() / day.requests(),
                    day.records(),
                    stateBytesPerItem(),
                    day.maxLagSeconds(),
                    checkedSample(history));
        }
    }

    /** The accesses that this causes are deleted, since they would come before the history. Returns their number. */
    private long createItems() throws Exception {
        progress.log("creating %,d items of %,d customers", plan.items(), plan.customers());
        try (SidecarTarget sidecars = new SidecarTarget(stack)) {
            sidecars.create(requests.creations());
        }
        return kafka.clearLog();
    }

    /** The traffic goes only to the log meanwhile, so that the jobs have the machine for themselves. */
    private void catchUp(TimeScale scale) throws Exception {
        try (LiveClients logging = new LiveClients(requests, scale, () -> kafka::log)) {
            replayHistory();
            logging.stop(doubts);
        }
    }

    private void replayHistory() throws Exception {
        progress.log("starting the jobs");
        stack.startJobsApart(Map.of(
                SystemCost.ANALYZER,
                AccessPatternAnalyzer.class.getName(),
                SystemCost.PLANNER,
                MigrationPlanner.class.getName()));
        progress.log("the jobs read the history");
        awaitCurrent();
        kafka.awaitRead(PLANNER_GROUP, kafka.ends(PLANNER_INPUT));
    }

    private void awaitCurrent() {
        Await.atMost(CostStacks.TIMEOUT)
                .everyMillis(2_000)
                .until("the jobs catch up; on a slow or busy machine, lower --requests-per-second", () -> {
                    double lag = witness.lagSeconds();
                    progress.logEvery(
                            20, () -> String.format(Locale.ROOT, "  the jobs are at least %.0f s behind", lag));
                    return lag <= plan.lagSeconds();
                });
    }

    private Day recordDay(LiveClients clients, Path recordings) throws Exception {
        progress.log("starting the flight recordings");
        meter.startRecordings();
        awaitCurrent();
        Day day = measureDay(clients);
        meter.writeRecordings(recordings);
        return day;
    }

    private Day measureDay(LiveClients clients) throws Exception {
        progress.log("measuring one day in %d s", plan.daySeconds());
        Map<String, Long> records = recordsSince(Map.of());
        long bytes = kafka.bytes();
        StackMeter.Cpu before = meter.cpu();
        clients.resetCounts();
        double maxLag = watchDay();
        Instant end = Instant.now();
        long answered = clients.stop(doubts);
        maxLag = Math.max(maxLag, secondsToFinish(end));
        Day day = new Day(answered, meter.cpu().since(before), kafka.bytes() - bytes, recordsSince(records), maxLag);
        check(day);
        return day;
    }

    private double secondsToFinish(Instant end) {
        Await.atMost(CostStacks.TIMEOUT)
                .until("the jobs finish the day", () -> witness.hasReached(end.minusSeconds(plan.lagSeconds())));
        return Duration.between(end, Instant.now()).toMillis() / 1e3;
    }

    /** Returns after a day, with the longest lag that it has seen. */
    private double watchDay() throws InterruptedException {
        Instant begin = Instant.now();
        double maxLag = 0;
        for (int check = 1; check <= LAG_CHECKS; check++) {
            maxLag = Math.max(maxLag, witness.lagSeconds());
            sleepUntil(begin.plusMillis(1_000L * plan.daySeconds() * check / LAG_CHECKS));
        }
        return maxLag;
    }

    private void check(Day day) {
        if (day.maxLagSeconds() > MAX_LAG_SECONDS) {
            doubts.accept("the jobs were " + day.maxLagSeconds() + " s behind");
        }
        long logged = day.records().getOrDefault(Topic.ACCESS_LOGS.topicName(), 0L);
        if (logged < 0.98 * day.requests()) {
            doubts.accept("the sidecars have logged only " + logged + " of " + day.requests() + " requests");
        }
    }

    private Map<String, Long> recordsSince(Map<String, Long> before) throws Exception {
        Map<String, Long> records = new TreeMap<>();
        kafka.ends(Topic.values()).forEach((partition, end) -> records.merge(partition.topic(), end, Long::sum));
        before.forEach((topic, count) -> records.merge(topic, -count, Long::sum));
        return records;
    }

    /** The idle time is one interval between checkpoints, and begins when the last moves have had a moment to end. */
    private Map<String, SystemCost.Use> usesWithIdleTime(Day day) throws Exception {
        progress.log("measuring the idle stack");
        Map<TopicPartition, Long> plannerInput = kafka.ends(PLANNER_INPUT);
        Stopwatch sinceInput = new Stopwatch();
        Map<String, Double> memory = meter.memoryMegabytes();
        Duration idleTime = stack.configuration().analyzer().checkpointInterval();
        Thread.sleep(SETTLING_MILLIS);
        StackMeter.Cpu before = meter.cpu();
        Thread.sleep(idleTime.toMillis());
        StackMeter.Cpu idle = meter.cpu().since(before);
        kafka.awaitRead(PLANNER_GROUP, plannerInput);
        if (sinceInput.seconds() > CostStacks.CHECKPOINT_WAIT.toSeconds()) {
            doubts.accept("the planner had not read the day's scores and runs by its next checkpoint");
        }
        return uses(day, memory, part -> idle.withoutCompiler(part) * 1e3 / idleTime.toSeconds());
    }

    private static Map<String, SystemCost.Use> uses(
            Day day, Map<String, Double> memory, ToDoubleFunction<String> idleMillisPerSecond) {
        Map<String, SystemCost.Use> uses = new TreeMap<>();
        memory.forEach((part, megabytes) -> uses.put(
                part,
                new SystemCost.Use(
                        day.cpu().withoutCompiler(part) * 1e6 / day.requests(),
                        day.cpu().withCompiler(part) * 1e6 / day.requests(),
                        idleMillisPerSecond.applyAsDouble(part),
                        megabytes)));
        return uses;
    }

    /** The counters begin again when the job restarts, so this also notices a failure. */
    private void checkAnalyzer(long logged, long suppressedBefore) throws IOException, InterruptedException {
        RunningJobs analyzer = job(SystemCost.ANALYZER);
        long suppressed = analyzer.countOfAnalyzer(SUPPRESSED) - suppressedBefore;
        if (suppressed != 0) {
            doubts.accept("the analyzer has skipped " + suppressed + " results to catch up");
        }
        long counted = analyzer.countOfAnalyzer("accesses");
        if (counted != logged) {
            doubts.accept("the analyzer has counted " + counted + " of " + logged + " accesses");
        }
    }

    private JobWitness.Sample checkedSample(Map<ItemId, Long> history) {
        JobWitness.Sample sample = witness.sample(requests, history);
        if (sample.withWholeHistory() < sample.items() || sample.withFittedModel() == 0) {
            doubts.accept("the items lack their history or fitted models: " + sample);
        }
        return sample;
    }

    private Map<String, Double> stateBytesPerItem() throws IOException, InterruptedException {
        Map<String, Double> bytes = new TreeMap<>();
        for (String name : List.of(SystemCost.ANALYZER, SystemCost.PLANNER)) {
            bytes.put(
                    name, (double) job(name).stateBytes(name, stack.runFolder().resolve("savepoints")) / plan.items());
        }
        return bytes;
    }

    private RunningJobs job(String name) {
        return new RunningJobs(stack.component(name).server().port());
    }

    private static void sleepUntil(Instant time) throws InterruptedException {
        Thread.sleep(Math.max(0, Duration.between(Instant.now(), time).toMillis()));
    }

    @Override
    public void close() {
        witness.close();
        kafka.close();
    }
}
