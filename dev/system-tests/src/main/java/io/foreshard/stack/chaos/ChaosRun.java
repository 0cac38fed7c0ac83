package io.foreshard.stack.chaos;

import io.foreshard.core.ItemId;
import io.foreshard.core.Region;
import io.foreshard.jdbc.ForeshardDataSource;
import io.foreshard.stack.LocalStack;
import io.foreshard.stack.Tasks;
import io.foreshard.stack.report.ProgressLog;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * One run on a stack that runs: load, faults, convergence, check. For one thread.
 *
 * <p>The stack has two regions that are 12 ms apart. Sixteen clients write and read 40 items, take locks, count in items that expire, and set and
 * delete registers under conditions, while five migrations per second move these items or whole customers. A {@link Bank} writes two keys at once.
 * Every two seconds, a new customer appears in both regions at once and gets further items. With
 * tables, eight customers of a shop also buy through the data source while their rows move. A fault keeps one of {@link #FAULTS_AT_ONCE} places until its
 * target works again.
 *
 * <p>If {@code store-failover} is among the faults, the run begins with a {@link LaggingFailover}. The later faults lose nothing, so
 * {@code foreshard reconcile} must find no fault during them.
 */
record ChaosRun(ChaosPlan plan, LocalStack stack, Path historyFile, ProgressLog progress) {

    private static final int STEP_MILLIS = 100;
    private static final long REPORT_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** More would leave a small machine with nothing but starting JVMs. */
    static final int FAULTS_AT_ONCE = 3;

    /** How long clients and migrations continue without faults. */
    private static final Duration AFTERMATH = Duration.ofSeconds(5);

    ChaosResult run() throws IOException, InterruptedException {
        List<Violation> ofFailover;
        try (Operator operator = new Operator(stack, progress::log)) {
            if (plan.kinds().contains(FaultKind.STORE_FAILOVER)) {
                new LaggingFailover(stack, operator, progress).run();
            }
            ofFailover = operator.violations();
        }
        ChaosResult result = runUnderLoad();
        return result.with(result.purchases(), ofFailover);
    }

    private ChaosResult runUnderLoad() throws IOException, InterruptedException {
        OpenRegions regions = chooseRegions();
        if (!plan.tables()) {
            return run(regions, List.of(), List.of(), () -> {});
        }
        try (ShopClients shop = new ShopClients(stack, plan.seed());
                Newcomers newcomers = new Newcomers(stack, shop.dataSources(), regions, plan.seed())) {
            shop.start();
            newcomers.start();
            List<ItemId> rows = Stream.concat(ShopClients.items().stream(), Newcomers.firstItems().stream())
                    .toList();
            List<Shopper> created = new ArrayList<>();
            // Sign-ups and policy changes start migrations, and the audit waits until none is left.
            ChaosResult result = run(regions, shop.dataSources(), rows, () -> {
                shop.stop();
                created.addAll(newcomers.stop());
            });
            shop.include(created);
            progress.log(shop.purchases() + " purchases in the shop, " + created.size() + " new customers");
            return result.with(
                    shop.purchases(),
                    Stream.concat(shop.check().stream(), newcomers.violations().stream())
                            .toList());
        }
    }

    /** With tables the adopted partition leaves, so that the table group needs an heir. Otherwise the seed decides. */
    private OpenRegions chooseRegions() {
        Region leaving = plan.tables()
                ? stack.configuration().partitions().values().iterator().next().region()
                : Residency.regionOf(stack, plan.seed() + 1);
        Region staying = stack.configuration().regions().stream()
                .filter(region -> !region.equals(leaving))
                .findFirst()
                .orElseThrow();
        return new OpenRegions(staying, leaving);
    }

    /** @param others items that migrate as well */
    private ChaosResult run(
            OpenRegions regions, List<ForeshardDataSource> shops, List<ItemId> others, Tasks.Task stopShop)
            throws IOException, InterruptedException {
        try (Tasks faults = new Tasks("chaos-fault", FAULTS_AT_ONCE);
                CheckedLoad load = new CheckedLoad(
                        stack,
                        historyFile,
                        plan.seed(),
                        progress,
                        Stream.concat(others.stream(), Bank.items().stream()).toList());
                Residency residency = new Residency(stack, load, regions.staying(), progress::log);
                Operator operator = new Operator(stack, progress::log);
                Interventions interventions = new Interventions(stack, operator, regions, load, shops)) {
            load.start(plan.clients(), plan.seed());
            interventions.start(plan.length().dividedBy(2));
            Map<FaultKind, Integer> done;
            try (Bank bank = new Bank(operator)) {
                bank.start(stack, plan.seed());
                done = play(faults, residency, load);
                progress.log(bank.summary());
            }
            // On a busy machine, the load alone can make every attempt of a command time out.
            load.stop();
            progress.log("waiting for the operators' last commands and the evacuation");
            stopShop.run();
            interventions.finish();
            LoadResult seen = load.end(ChaosPlan.STALENESS_BOUND);
            progress.log("checking residency, erasures and homes");
            List<Violation> misplaced = residency.end();
            Interventions.Counts counts = interventions.audit();
            operator.repeat("reconcile", "it does not find one home for each customer", operator::requireNoAlarm);
            return new ChaosResult(
                    plan,
                    done,
                    residency.relocated(),
                    load.countForgotten(seen),
                    counts,
                    0,
                    seen.with(misplaced).with(operator.violations()));
        }
    }

    /** How many faults of each kind were done and undone; a component that does not come back makes this fail. */
    private Map<FaultKind, Integer> play(Tasks faults, Residency residency, CheckedLoad load)
            throws InterruptedException {
        FaultActions actions = new FaultActions(stack, progress::log);
        Map<FaultKind, Integer> done = new ConcurrentHashMap<>();
        long start = System.nanoTime();
        long reported = start;
        List<PlannedFault> schedule = plan.faults();
        int next = 0;
        boolean restricted = false;
        while (System.nanoTime() - start < plan.length().toNanos()) {
            while (next < schedule.size()
                    && System.nanoTime() - start >= schedule.get(next).at().toNanos()) {
                PlannedFault fault = schedule.get(next++);
                faults.start(() -> {
                    actions.hit(fault);
                    done.merge(fault.kind(), 1, Integer::sum);
                });
            }
            if (!restricted && System.nanoTime() - start >= plan.length().toNanos() / 3) {
                restricted = true;
                residency.begin();
            }
            if (System.nanoTime() - reported > REPORT_NANOS) {
                reported = System.nanoTime();
                progress.log(load.summary() + ", " + next + " of " + schedule.size() + " faults due");
            }
            TimeUnit.MILLISECONDS.sleep(STEP_MILLIS);
        }
        progress.log("the load continues until the last " + (next - count(done)) + " faults have ended");
        // Each step of a fault has its own timeout. A rolling restart has many, and on a busy machine takes minutes.
        faults.awaitAllReporting(
                Duration.ofNanos(REPORT_NANOS),
                () -> progress.log(
                        count(done) + " of " + schedule.size() + " faults have ended; " + actions.underWay()));
        stack.proxy().openAll();
        progress.log("the faults are over");
        TimeUnit.MILLISECONDS.sleep(AFTERMATH.toMillis());
        return done;
    }

    private static int count(Map<FaultKind, Integer> done) {
        return done.values().stream().mapToInt(Integer::intValue).sum();
    }
}
