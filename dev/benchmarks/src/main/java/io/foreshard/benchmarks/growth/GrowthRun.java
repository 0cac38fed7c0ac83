package io.foreshard.benchmarks.growth;

import io.foreshard.benchmarks.measure.RunningJobs;
import io.foreshard.benchmarks.measure.Stopwatch;
import io.foreshard.core.ItemId;
import io.foreshard.core.Region;
import io.foreshard.core.TimeScale;
import io.foreshard.operations.Operations;
import io.foreshard.operations.explain.Explanation;
import io.foreshard.stack.LocalStack;
import io.foreshard.stack.Progress;
import io.foreshard.stack.PrometheusText;
import io.foreshard.stack.StackOptions;
import io.foreshard.stack.Tasks;
import io.foreshard.stack.report.ProgressLog;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import redis.clients.jedis.Jedis;

/** Measures one size on a stack of its own. For one thread. */
final class GrowthRun {
    private static final Duration DEFAULT_COOLDOWN = Duration.ofMinutes(30);
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    /** After the last move, the executor still parks cooldowns and hands customers over. It has finished when etcd is not written for this long. */
    private static final Duration SETTLED_AFTER = Duration.ofSeconds(15);

    private static final int MAX_REQUESTED_MOVES = 5_000;
    private static final int EXPLANATIONS = 5;

    /** So many reads make a sidecar follow nearly every bucket of the map, as one in production does. */
    private static final int READS_PER_SIDECAR = 1_500;

    private static final int SECONDS_BETWEEN_REPORTS = 20;
    private static final long POLL_MILLIS = 100;
    private static final int READ_TIMEOUT_MILLIS = 30_000;

    /** Flink runs as in a cluster for this size: with the optimizing compiler, and with its state on disk. */
    private static final List<String> FLINK_JVM =
            List.of("-Xmx2g", "-XX:TieredStopAtLevel=4", "-XX:-UseDynamicNumberOfCompilerThreads");

    private static final Map<String, String> FLINK = Map.of(
            "state.backend.type", "rocksdb",
            "taskmanager.memory.managed.size", "2g",
            "metrics.fetcher.update-interval", "1 s");

    private final GrowthPlan plan;
    private final LocalStack stack;
    private final ProgressLog progress;
    private final Processes processes;
    private final RunningJobs jobs;

    private GrowthRun(GrowthPlan plan, LocalStack stack, ProgressLog progress) {
        this.plan = plan;
        this.stack = stack;
        this.progress = progress;
        this.processes = new Processes(stack);
        this.jobs = new RunningJobs(stack.component("flink").server().port());
    }

    static GrowthResult measure(GrowthPlan plan, Path folder, ProgressLog progress) throws Exception {
        progress.log("%,d customers: starting a stack in %s", plan.customers(), folder);
        try (LocalStack stack = LocalStack.start(options(plan, folder.resolve("run")), Progress.SILENT)) {
            return new GrowthRun(plan, stack, progress).measure(folder.resolve("savepoints"));
        }
    }

    /** The planner knows the regions' real distances, but no packet is delayed: moves shall be limited by Foreshard, and not by the speed of light. */
    private static StackOptions options(GrowthPlan plan, Path folder) {
        Instant now = Instant.now();
        TimeScale scale = new TimeScale(now, now, plan.compression());
        return StackOptions.defaults(folder).with(stack -> {
            stack.executors = 1;
            stack.timeScale = scale;
            stack.flinkSettings = FLINK;
            stack.flinkJvmOptions = FLINK_JVM;
            stack.removeDelays();
            // The cooldown is in event time. Compressed, it would hide what old copies cost.
            stack.settings.put(
                    "executor.cooldown", scale.toEventDuration(DEFAULT_COOLDOWN).toSeconds() + "s");
        });
    }

    private GrowthResult measure(Path savepoints) throws Exception {
        try (Customers customers = new Customers(stack.configuration());
                MoveCounter moves = new MoveCounter(stack.configuration())) {
            progress.log("creating the customers");
            customers.create(plan, progress);
            GrowthResult.Traffic traffic = traffic(moves);
            progress.log("stopping the jobs with savepoints");
            GrowthResult.State state = new GrowthResult.State(
                    (double) jobs.stop("analyzer", savepoints) / plan.active(),
                    (double) jobs.stop("planner", savepoints) / plan.active());
            progress.log("%s, %s", traffic, state);
            readThroughSidecars();
            progress.log("moving customers as fast as the executor can");
            double movesPerSecond = moves.perSecond(mobileItems(MAX_REQUESTED_MOVES), customers);
            progress.log(
                    "%.0f moves per second; watching etcd for %d idle seconds",
                    movesPerSecond, plan.idle().toSeconds());
            GrowthResult.Idle idle = idle();
            return new GrowthResult(
                    plan.customers(),
                    plan.active(),
                    plan.rounds(),
                    plan.compression(),
                    traffic,
                    state,
                    movesPerSecond,
                    (long) PrometheusText.sum(etcdMetrics(), "etcd_mvcc_db_total_size_in_use_in_bytes", ""),
                    idle,
                    processes.peakResidentBytes());
        }
    }

    private List<ItemId> mobileItems(int limit) {
        return plan.mobileCustomers().limit(limit).mapToObj(GrowthPlan::itemOf).toList();
    }

    /** The first half warms the JVMs up and creates every customer's state. */
    private GrowthResult.Traffic traffic(MoveCounter moves) throws IOException, InterruptedException {
        progress.log("playing %,d accesses in %d s", plan.accesses(), plan.trafficMillis() / 1000);
        processes.preferJobs();
        Sessions sessions = new Sessions(plan, stack.configuration());
        try (Tasks player = new Tasks("player", 1)) {
            player.start(sessions::play);
            awaitSent(plan.accesses() / 2, sessions, moves);
            long half = jobs.countOfAnalyzer("accesses");
            Map<String, Double> before = processes.cpuSeconds();
            awaitSent(plan.accesses() * 3 / 4, sessions, moves);
            long explainMillis = slowestExplanation();
            awaitSent(plan.accesses(), sessions, moves);
            player.awaitAll(TIMEOUT);
            long all = awaitAllCounted();
            Map<String, Double> micros = new LinkedHashMap<>();
            processes
                    .cpuSeconds()
                    .forEach((kind, seconds) ->
                            micros.put(kind, (seconds - before.getOrDefault(kind, 0.0)) * 1e6 / (all - half)));
            return new GrowthResult.Traffic(
                    all,
                    micros,
                    jobs.countOfAnalyzer("scores"),
                    jobs.countOfAnalyzer("suppressedWhileCatchingUp"),
                    moves.byPlanner(),
                    explainMillis);
        }
    }

    private void awaitSent(long accesses, Sessions sessions, MoveCounter moves) throws InterruptedException {
        while (sessions.sentOrThrow() < accesses) {
            Thread.sleep(POLL_MILLIS);
            progress.logEvery(
                    SECONDS_BETWEEN_REPORTS,
                    () -> String.format("  %,d accesses, %,d moves", sessions.sentOrThrow(), moves.byPlanner()));
        }
    }

    private long awaitAllCounted() throws IOException, InterruptedException {
        long before = -1;
        long counted = jobs.countOfAnalyzer("accesses");
        for (Stopwatch stalled = new Stopwatch(); counted < plan.accesses(); ) {
            stalled = counted > before ? new Stopwatch() : stalled;
            if (stalled.seconds() > TIMEOUT.toSeconds()) {
                throw new IllegalStateException("the analyzer has counted only " + counted + " of " + plan.accesses()
                        + " accesses; on a slow or busy machine, lower --accesses-per-second");
            }
            progress.log("  the analyzer is %,d accesses behind", plan.accesses() - counted);
            before = counted;
            counted = jobs.countOfAnalyzer("accesses");
        }
        return counted;
    }

    private long slowestExplanation() {
        double slowest = 0;
        for (ItemId item : mobileItems(EXPLANATIONS)) {
            Stopwatch watch = new Stopwatch();
            try (Operations operations = Operations.open(stack.configuration(), GrowthPlan.REGIONS.get(0))) {
                Explanation explanation = operations.explain(item.customerId(), null);
                explanation.warnings().forEach(warning -> progress.log("  explain warns: " + warning));
                slowest = Math.max(slowest, watch.seconds());
            }
        }
        return Math.round(slowest * 1e3);
    }

    private void readThroughSidecars() {
        for (Region region : GrowthPlan.REGIONS) {
            try (Jedis sidecar = new Jedis("127.0.0.1", stack.sidecarPort(region), READ_TIMEOUT_MILLIS)) {
                for (ItemId item : mobileItems(READS_PER_SIDECAR)) {
                    if (sidecar.get(item.customerId() + ":" + item.itemId()) == null) {
                        throw new IllegalStateException("the sidecar in " + region + " has no value for " + item);
                    }
                }
            }
        }
    }

    private GrowthResult.Idle idle() throws IOException, InterruptedException {
        awaitLastWrite();
        String before = etcdMetrics();
        Thread.sleep(plan.idle().toMillis());
        String after = etcdMetrics();
        return new GrowthResult.Idle(
                perIdleSecond("grpc_server_msg_received_total", before, after),
                perIdleSecond("etcd_network_client_grpc_sent_bytes_total", before, after),
                perIdleSecond("process_cpu_seconds_total", before, after) * 1e3);
    }

    private void awaitLastWrite() throws IOException, InterruptedException {
        Stopwatch watch = new Stopwatch();
        double before;
        double writes = writesToEtcd();
        do {
            Thread.sleep(SETTLED_AFTER.toMillis());
            before = writes;
            writes = writesToEtcd();
        } while (writes != before && watch.seconds() < TIMEOUT.toSeconds());
    }

    private double writesToEtcd() throws IOException {
        return PrometheusText.sum(etcdMetrics(), "etcd_mvcc_put_total", "");
    }

    private double perIdleSecond(String counter, String before, String after) {
        return (PrometheusText.sum(after, counter, "") - PrometheusText.sum(before, counter, ""))
                / plan.idle().toSeconds();
    }

    private String etcdMetrics() throws IOException {
        return PrometheusText.read(stack.component("etcd").server().port());
    }
}
