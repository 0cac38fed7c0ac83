package io.foreshard.benchmarks.migration;

import io.foreshard.benchmarks.measure.Latencies;
import io.foreshard.benchmarks.migration.Moves.Move;
import io.foreshard.core.ItemId;
import io.foreshard.core.store.Bytes;
import io.foreshard.core.store.ItemValue;
import io.foreshard.stack.Tasks;
import io.foreshard.stack.report.ProgressLog;
import java.io.IOException;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalDouble;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** One measurement. For one thread. */
final class MigrationRun {

    private static final int WRITING_THREADS = 16;
    private static final long QUIET_SECONDS = 10;
    private static final int STEADY_WARM_UP_SECONDS = 5;
    private static final int HEAP_PERIOD_SECONDS = 5;
    private static final long WINDOW_MILLIS = 10_000;
    private static final int LAST_MOVES = 10;
    private static final long POLL_NANOS = 10_000_000;

    private final MigrationPlan plan;
    private final Deployment deployment;
    private final HomeClient client;
    private final Moves moves;
    private final ProgressLog progress;
    private final ItemValue value;
    private final Map<String, Object> report = new LinkedHashMap<>();

    MigrationRun(MigrationPlan plan, Deployment deployment, HomeClient client, Moves moves, ProgressLog progress) {
        this.plan = plan;
        this.deployment = deployment;
        this.client = client;
        this.moves = moves;
        this.progress = progress;
        byte[] content = new byte[plan.valueBytes];
        IntStream.range(0, content.length)
                .forEach(i -> content[i] = (byte) new SplittableRandom(i).nextInt('a', 'z' + 1));
        this.value = new ItemValue.StringValue(Bytes.wrap(content));
    }

    Map<String, Object> measure() throws Exception {
        report.put("items", plan.items);
        report.put("value_bytes", plan.valueBytes);
        report.put("store", plan.store.name().toLowerCase(Locale.ROOT));
        report.put("executors", plan.executors);
        report.put("concurrency", plan.concurrency);
        report.put("cooldown_s", plan.cooldownSeconds);
        report.put("store_round_trip_ms", plan.storeRoundTripMillis);
        List<ItemId> items = written("bench", plan.items);
        List<ItemId> others = written("warm", plan.warmUp);
        progress.log("starting executors");
        deployment.startExecutors();
        progress.log("warming up the executors");
        settle(moveAll(others));
        saturated(items);
        if (plan.movesPerSecond > 0) {
            steady(written("steady", plan.items), written("steady-warm", STEADY_WARM_UP_SECONDS * plan.movesPerSecond));
        }
        OldCopies oldCopies = new OldCopies(deployment, client, progress);
        if (plan.idleSeconds > 0) {
            report.put("idle", oldCopies.idle(plan.idleSeconds));
        }
        if (plan.crash) {
            report.put("after_crash", oldCopies.afterCrash());
        }
        return report;
    }

    private static void inParallel(List<ItemId> items, Consumer<ItemId> call) throws InterruptedException {
        Queue<ItemId> left = new ConcurrentLinkedQueue<>(items);
        try (Tasks clients = new Tasks("client", WRITING_THREADS)) {
            for (int i = 0; i < WRITING_THREADS; i++) {
                clients.start(() ->
                        Stream.generate(left::poll).takeWhile(Objects::nonNull).forEach(call));
            }
            clients.awaitAll(ChronoUnit.FOREVER.getDuration()); // each call has its own timeout
        }
    }

    private List<ItemId> written(String name, int count) throws InterruptedException {
        progress.log("writing " + count + " items");
        List<ItemId> items = IntStream.range(0, count)
                .mapToObj(i -> new ItemId(name + i, "item"))
                .toList();
        inParallel(items, item -> client.write(item, value));
        return items;
    }

    private void saturated(List<ItemId> items) throws Exception {
        progress.log("saturated: " + items.size() + " migrations requested together");
        EtcdCounters before = deployment.counters();
        CpuUse cpuBefore = deployment.cpu();
        long begin = System.currentTimeMillis();
        List<Move> asked = plan.watchHeap ? watched(items) : moveAll(items);
        long settled = settle(asked);
        EtcdCounters used = deployment.counters().minus(before);
        long end = asked.stream().mapToLong(move -> move.endedMillis).max().orElse(begin);
        long count = reportOutcomes(asked, report);
        double perSecond = count / ((end - begin) / 1e3);
        double transactions = used.transactions() / count;
        report.put("migrations_per_s", perSecond);
        slowestRate(asked, begin, end).ifPresent(rate -> report.put("slowest_10_s", rate));
        report.put("settled_after_s", (settled - end) / 1e3);
        report.put("etcd_txn_per_migration", transactions);
        report.put("etcd_writes_per_migration", used.proposals() / count);
        Map<String, Double> cpu = deployment.cpu().millisPerOperationSince(cpuBefore, count);
        report.put("executor_cpu_ms_per_migration", cpu.getOrDefault(CpuUse.EXECUTORS, 0.0));
        report.put("cpu_ms_per_migration", cpu);
        progress.log("%.0f migrations per second, %.2f transactions each", perSecond, transactions);
    }

    /** The moves per second in the slowest of the full windows; empty if the run was shorter than one. */
    private static OptionalDouble slowestRate(List<Move> asked, long beginMillis, long endMillis) {
        Map<Long, Long> byWindow = asked.stream()
                .filter(move -> move.committed)
                .collect(Collectors.groupingBy(
                        move -> (move.endedMillis - beginMillis) / WINDOW_MILLIS, Collectors.counting()));
        return LongStream.range(0, (endMillis - beginMillis) / WINDOW_MILLIS)
                .mapToDouble(window -> byWindow.getOrDefault(window, 0L) * 1e3 / WINDOW_MILLIS)
                .min();
    }

    /** Measures the live objects on the executors' heaps meanwhile. Their collectors run for it, which slows them. */
    private List<Move> watched(List<ItemId> items) {
        List<Double> megabytes = new CopyOnWriteArrayList<>();
        ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
        var _ = timer.scheduleWithFixedDelay(() -> readHeap(megabytes), 0, HEAP_PERIOD_SECONDS, TimeUnit.SECONDS);
        try {
            return moveAll(items);
        } finally {
            timer.shutdownNow();
            report.put("executor_heap_mb", List.copyOf(megabytes));
        }
    }

    private void readHeap(List<Double> megabytes) {
        try {
            megabytes.add(deployment.executorHeapBytes() / 1e6);
        } catch (IOException | IllegalStateException e) {
            System.err.println("the executors' heap cannot be read: " + e.getMessage());
        }
    }

    /**
     * Waits for the work that follows these moves, and returns the time. A migration is parked or cleaned up, and its customer follows the item. Customers do
     * so in the order of the moves, so it is enough to wait for the last ones.
     */
    private long settle(List<Move> ended) {
        List<ItemId> last = ended.stream()
                .filter(move -> move.committed)
                .sorted(Comparator.comparingLong(move -> -move.endedMillis))
                .limit(LAST_MOVES)
                .map(move -> move.item)
                .toList();
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(30 + ended.size() / 20);
        while (!last.stream().allMatch(client::isFollowed) || client.hasActiveRecords()) {
            if (System.nanoTime() > deadline) {
                throw new IllegalStateException(
                        "the executors have not finished the work that follows the moves in time");
            }
            LockSupport.parkNanos(25 * POLL_NANOS);
        }
        return System.currentTimeMillis();
    }

    /** @return how many have committed */
    private static long reportOutcomes(List<Move> asked, Map<String, Object> report) {
        long committed = asked.stream().filter(move -> move.committed).count();
        Map<String, Long> failures = asked.stream()
                .filter(move -> !move.refusal.isEmpty())
                .collect(Collectors.groupingBy(move -> move.refusal, Collectors.counting()));
        report.put("migrations_committed", committed);
        report.put("migrations_failed", failures);
        return committed;
    }

    /** Requests all together and waits until all have ended. */
    private List<Move> moveAll(List<ItemId> items) {
        List<Move> asked =
                items.stream().map(item -> moves.ask(item, client.homeOf(item))).toList();
        await(asked);
        return asked;
    }

    /** Looks at the first one that has not ended only: checking thousands a hundred times per second would take the cores from what is measured. */
    private void await(List<Move> asked) {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(120 + asked.size() / 5);
        LongSupplier ended = () -> asked.stream().filter(Move::ended).count();
        for (Move move : asked) {
            while (!move.ended()) {
                if (System.nanoTime() > deadline) {
                    throw new IllegalStateException(
                            "of " + asked.size() + " migrations only " + ended.getAsLong() + " have ended in time");
                }
                progress.logEvery(5, () -> ended.getAsLong() + " of " + asked.size() + " migrations have ended");
                LockSupport.parkNanos(POLL_NANOS);
            }
        }
    }

    private void steady(List<ItemId> items, List<ItemId> others) throws Exception {
        progress.log("steady: " + plan.movesPerSecond + " migrations per second beside writers");
        inParallel(items, client::locate);
        inParallel(others, client::locate);
        try (Traffic traffic = new Traffic(client, items, value, plan)) {
            // What is done for the first time takes many times as long as ever after, in clients too.
            List<Move> warmUp = ask(others).moves();
            await(warmUp);
            settle(warmUp);
            Period before = quiet(traffic);
            CpuUse cpu = deployment.cpu();
            var _ = traffic.next();
            Asked asked = ask(items);
            Period during = new Period(traffic.next(), deployment.cpu().coresSince(cpu));
            await(asked.moves());
            report(before, during, asked);
            settle(asked.moves());
            control(traffic, before, during);
        }
    }

    /** @param cores how many each part has kept busy */
    private record Period(Traffic.Period traffic, Map<String, Double> cores) {

        Map<String, Object> report() {
            Map<String, Object> all = new TreeMap<>(traffic.report());
            all.put("cores", cores);
            return all;
        }

        /** The stores and the clients are left out, since they work for the writers too. */
        double coresOfMoves() {
            return Stream.of(CpuUse.EXECUTORS, CpuUse.ETCD, CpuUse.KAFKA)
                    .mapToDouble(part -> cores.getOrDefault(part, 0.0))
                    .sum();
        }
    }

    private Period quiet(Traffic traffic) throws InterruptedException {
        CpuUse cpu = deployment.cpu();
        var _ = traffic.next();
        TimeUnit.SECONDS.sleep(QUIET_SECONDS);
        return new Period(traffic.next(), deployment.cpu().coresSince(cpu));
    }

    private void control(Traffic traffic, Period before, Period during) {
        progress.log("control: the same CPU time without moves");
        var _ = traffic.next();
        double cores = CpuBurner.burn(
                during.coresOfMoves() - before.coresOfMoves(), plan.movesPerSecond, Duration.ofSeconds(QUIET_SECONDS));
        report.put(
                "control_dip",
                1 - traffic.next().writesPerSecond() / before.traffic().writesPerSecond());
        report.put("control_cores", cores);
    }

    /** @param pausesMicros how long moves held up the clients of their items, for some of them */
    private record Asked(List<Move> moves, Latencies pausesMicros) {}

    /** Each to the other partition, at a fixed rate. Returns once all have been requested and those that were followed have moved. */
    private Asked ask(List<ItemId> items) throws Exception {
        List<Move> asked = new ArrayList<>();
        try (Probes probes = new Probes(client, value, plan.storeRoundTripMillis)) {
            long begin = System.nanoTime();
            for (ItemId item : items) {
                long due = begin + TimeUnit.SECONDS.toNanos(1) * asked.size() / plan.movesPerSecond;
                LockSupport.parkNanos(due - System.nanoTime());
                Move move = moves.ask(item, client.homeOf(item));
                probes.start(item, move);
                asked.add(move);
                progress.logEvery(5, () -> asked.size() + " of " + items.size() + " migrations requested");
            }
            return new Asked(asked, probes.await());
        }
    }

    private void report(Period before, Period during, Asked asked) {
        Map<String, Object> steady = new LinkedHashMap<>();
        long committed = reportOutcomes(asked.moves(), steady);
        steady.put("migrations_per_s", committed / during.traffic().seconds());
        steady.put("before", before.report());
        steady.put("during", during.report());
        report.put("steady", steady);
        report.put("pause_ms", asked.pausesMicros().report(micros -> micros / 1e3));
        if (plan.storeRoundTripMillis > 0) {
            double roundTripMicros = 1e3 * plan.storeRoundTripMillis;
            report.put("pause_round_trips", asked.pausesMicros().report(micros -> micros / roundTripMicros));
        }
        Latencies frozen = new Latencies();
        asked.moves().stream()
                .mapToLong(move -> move.pauseMicros.get())
                .filter(micros -> micros > 0)
                .forEach(frozen::add);
        report.put("frozen_ms", frozen.report(micros -> micros / 1e3));
        report.put(
                "writer_dip",
                1 - during.traffic().writesPerSecond() / before.traffic().writesPerSecond());
    }
}
