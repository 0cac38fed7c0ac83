package io.foreshard.stack.chaos;

import io.foreshard.jdbc.ForeshardDataSource;
import io.foreshard.stack.LocalStack;
import io.foreshard.stack.Tasks;
import io.foreshard.stack.chaos.Violation.Kind;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * What operators do side by side during the faults: they keep changing a policy and erasing customers, and evacuate one partition. For one thread.
 *
 * <p>A command's exit code of 0 is a promise, so the stores and caches are then read directly. The report counts the checked changes as {@code policies}, the
 * customers as {@code erasures}, and the items as {@code evacuated}. A command that still fails five minutes after the last fault counts as {@code stuck}.
 * The reads and writes around policy changes and erasures are in {@code operator-history.jsonl}, beside the logs.
 */
final class Interventions implements AutoCloseable {

    private static final Duration ROUND_PAUSE = Duration.ofSeconds(2);
    private static final int MAX_EXTRA_ROUNDS = 10;

    /** New customers appear in every region within this time, and none of them may start in the empty partition. */
    private static final Duration EMPTY_WATCH = Duration.ofSeconds(3);

    /** Policies avoid the leaving region for this long beforehand, because {@code drain} refuses to begin while one allows no other. */
    private static final Duration NOTICE = Duration.ofSeconds(30);

    private static final Duration END_TIMEOUT = Operator.TIMEOUT.multipliedBy(2);

    private final Operator operator;
    private final OpenRegions regions;
    private final String leavingPartition;
    private final ForbiddenPlaces leavingPlaces;
    private final PolicyChanges policies;
    private final ErasedCustomers erasures;
    private final Tasks rounds = new Tasks("chaos-operator", 2);
    private final Tasks evacuation = new Tasks("chaos-evacuation", 1);
    private final CountDownLatch stopped = new CountDownLatch(1);
    private volatile int evacuated;

    /**
     * How much was done and checked.
     *
     * @param evacuated the items that the partition held before its evacuation, or 0 if that has not ended
     */
    record Counts(int policyChanges, int erasures, int evacuated) {}

    /** @param shops one per region, or none in a run without tables */
    Interventions(
            LocalStack stack,
            Operator operator,
            OpenRegions regions,
            CheckedLoad load,
            List<ForeshardDataSource> shops) {
        this.operator = operator;
        this.regions = regions;
        this.leavingPartition = stack.configuration().partitions().values().stream()
                .filter(partition -> partition.region().equals(regions.leaving()))
                .findFirst()
                .orElseThrow()
                .id()
                .name();
        this.leavingPlaces = ForbiddenPlaces.outside(stack.configuration(), regions.staying());
        this.policies = new PolicyChanges(stack, operator, regions, shops);
        this.erasures = new ErasedCustomers(stack, operator, load::move, shops);
    }

    void start(Duration untilEvacuation) {
        rounds.start(() -> repeat(policies::changeOnce, policies::mayEnd));
        rounds.start(() -> repeat(this::eraseAndReconcile, () -> erasures.count() > 0));
        evacuation.start(() -> {
            long dueNanos = System.nanoTime() + untilEvacuation.toNanos();
            TimeUnit.NANOSECONDS.sleep(untilEvacuation.minus(NOTICE).toNanos());
            regions.setEvacuating(true);
            TimeUnit.NANOSECONDS.sleep(dueNanos - System.nanoTime());
            evacuate();
        });
    }

    private void eraseAndReconcile() throws InterruptedException {
        erasures.eraseOne();
        var _ = operator.requireNoAlarm();
    }

    private void repeat(Tasks.Task round, BooleanSupplier mayEnd) throws InterruptedException {
        do {
            round.run();
        } while (!stopped.await(ROUND_PAUSE.toMillis(), TimeUnit.MILLISECONDS));
        // The faults of a short run may have refused the writes of every round.
        for (int extra = 0; extra < MAX_EXTRA_ROUNDS && !mayEnd.getAsBoolean(); extra++) {
            TimeUnit.MILLISECONDS.sleep(ROUND_PAUSE.toMillis());
            round.run();
        }
    }

    /** The clients' history shows whether the items have survived, so it remains to check that the store is empty. */
    private void evacuate() throws InterruptedException {
        int held = leavingPlaces.listStores().size();
        if (operator.run("drain", leavingPartition, "--evacuate", "--timeout", "15")) {
            requireEmpty();
            TimeUnit.MILLISECONDS.sleep(EMPTY_WATCH.toMillis());
            requireEmpty();
            evacuated = held;
        }
        if (operator.run("drain", leavingPartition, "--end")) {
            regions.setEvacuating(false);
        }
    }

    private void requireEmpty() throws InterruptedException {
        leavingPlaces
                .listStores()
                .forEach((item, place) -> operator.note(Kind.LEFT_BEHIND, item.key(), "evacuated, but " + place));
    }

    /** Completes what is under way, once the faults are over. */
    void finish() throws InterruptedException {
        operator.startDeadline();
        stopped.countDown();
        evacuation.awaitAll(END_TIMEOUT);
        rounds.awaitAll(END_TIMEOUT);
    }

    /** Takes the last look, when no migration is under way any more. */
    Counts audit() throws InterruptedException {
        operator.startDeadline();
        erasures.audit();
        return new Counts(policies.checked(), erasures.count(), evacuated);
    }

    @Override
    public void close() {
        stopped.countDown();
        evacuation.close();
        rounds.close();
        erasures.close();
        policies.close();
        leavingPlaces.close();
    }
}
