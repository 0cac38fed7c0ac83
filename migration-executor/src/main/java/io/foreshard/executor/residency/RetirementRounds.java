package io.foreshard.executor.residency;

import com.google.common.collect.Comparators;
import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.homes.EvacuationRegister;
import io.foreshard.controlplane.recovery.StoreRollbacks;
import io.foreshard.controlplane.shardmap.ShardMap;
import io.foreshard.core.PartitionId;
import io.foreshard.core.recovery.StoreVerdict;
import io.foreshard.core.retirement.RetirementPlan;
import io.foreshard.core.store.ForgettingRules;
import io.foreshard.core.store.PartitionStore.ItemPage;
import io.foreshard.core.store.StoreException;
import io.foreshard.partitions.AsyncPartitionStore;
import io.foreshard.runtime.CurrentTask;
import io.foreshard.runtime.DeferredFailure;
import io.foreshard.runtime.Leadership;
import io.foreshard.runtime.Task;
import io.foreshard.runtime.Ticker;
import io.foreshard.workflows.recovery.Examination;
import io.foreshard.workflows.recovery.RetirementDriver;
import io.foreshard.workflows.recovery.RetirementPass;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.ReentrantLock;

/**
 * While this executor is elected, it decides when the stores are searched for keys and customers to retire, and ends a retirement that another process has left
 * open. The election only avoids futile work. Thread-safe; calls block.
 */
public final class RetirementRounds {
    /** The keys of a retirement stay frozen for this long after the election of a successor. */
    private static final Duration INTERVAL = Duration.ofSeconds(5);

    /** A pass that has failed reads the stores from their beginning again. */
    private static final Duration AFTER_FAILURE = Duration.ofSeconds(30);

    private static final Duration MAX_WAIT = Duration.ofHours(1);
    private static final int PASSES_PER_FORGET_AFTER = 4;
    private static final int RECORDS_PER_CALL = 500;

    private final Destinations destinations;
    private final EtcdClient etcd;
    private final Leadership election;
    private final Ticker ticker;
    private final Duration forgetAfter;
    private final RevisionHistory revisions = new RevisionHistory(MAX_WAIT);
    private final LongAdder keys = new LongAdder();
    private final LongAdder customers = new LongAdder();
    /** A second retirement would cancel the first. */
    private final ReentrantLock running = new ReentrantLock();

    private final DeferredFailure failure = new DeferredFailure();
    private volatile long dueAtNanos;
    private long retryAtNanos;

    public RetirementRounds(Destinations destinations, EtcdClient etcd, Leadership election, Ticker ticker) {
        this.destinations = destinations;
        this.etcd = etcd;
        this.election = election;
        this.ticker = ticker;
        this.forgetAfter = destinations.configuration().shardMap().keptAfterEnd();
        postpone();
    }

    public Task task() {
        return Task.every("retirement", INTERVAL, this::runRound)
                .when(destinations::areKnown)
                .whileLeading(election)
                .otherwise(this::postpone)
                .failureMeans("keys that have moved and ended are not forgotten at present");
    }

    public long retiredKeys() {
        return keys.sum();
    }

    public long retiredCustomers() {
        return customers.sum();
    }

    /** Returns for how long a pass has been due without getting through. */
    public Duration overdue() {
        return Duration.ofNanos(Math.max(0, ticker.nanos() - dueAtNanos));
    }

    private void postpone() {
        failure.clear();
        retryAtNanos = ticker.nanos();
        dueAtNanos = ticker.nanos()
                + Comparators.min(forgetAfter.dividedBy(PASSES_PER_FORGET_AFTER), MAX_WAIT)
                        .toNanos();
    }

    private void runRound() {
        long revision = etcd.revision();
        revisions.note(revision, ticker.nanos());
        if (!running.tryLock()) {
            return;
        }
        try {
            new RetirementDriver(etcd, stores()).finish();
            if (!overdue().isZero() && ticker.nanos() - retryAtNanos >= 0) {
                takePass();
            }
        } finally {
            running.unlock();
        }
        failure.throwIfAny();
    }

    private void takePass() {
        failure.clear();
        try {
            if (passThroughAll()) {
                postpone();
            }
        } catch (StoreException e) {
            failure.add(e);
            retryAtNanos = ticker.nanos() + AFTER_FAILURE.toNanos();
        }
    }

    private boolean passThroughAll() {
        return mayGoOn() && isSafe() && pass(forgetAfter).run(stores().values(), this::mayGoOn);
    }

    /** A partition cannot leave the default rule while retirements begin. */
    private boolean mayGoOn() {
        return isWanted()
                && !running.hasQueuedThreads()
                && destinations.evacuating().stream().noneMatch(this::isInRule);
    }

    private boolean isInRule(PartitionId partition) {
        return new ShardMap(etcd).rule().filter(rule -> rule.names(partition)).isPresent();
    }

    private boolean isWanted() {
        return election.term().isPresent()
                && !Thread.currentThread().isInterrupted()
                && !destinations.controls().get().allPaused();
    }

    /** After a restore, a record that looks needless may be what a repair needs. */
    private boolean isSafe() {
        return new EvacuationRegister(etcd).handovers().isEmpty()
                && destinations.configuration().partitions().values().stream()
                        .allMatch(partition -> Examination.of(etcd, partition, store(partition.id()))
                                                .verdict()
                                        == StoreVerdict.CURRENT
                                && new StoreRollbacks(etcd).of(partition.id()).isEmpty());
    }

    /**
     * Has a partition that is about to be evacuated forget all keys that have ended, however recently. They would otherwise all be moved.
     */
    void forgetEndedKeysOf(PartitionId leaving) throws InterruptedException {
        running.lockInterruptibly();
        try {
            if (isWanted() && isSafe()) {
                // PostgreSQL forgets an expired value in the pass after the one that has erased it.
                sweep(store(leaving));
                sweep(store(leaving));
                var _ = pass(Duration.ZERO).run(List.of(store(leaving)), this::isWanted);
            }
        } finally {
            running.unlock();
        }
    }

    private void sweep(AsyncPartitionStore store) {
        String cursor = ItemPage.START;
        do {
            cursor = store.sweep(cursor, RECORDS_PER_CALL, Duration.ZERO).next();
            CurrentTask.reportProgress();
        } while (!cursor.equals(ItemPage.END) && isWanted());
    }

    private RetirementPass pass(Duration sinceEnd) {
        long now = ticker.nanos();
        var ages = new RetirementPass.Ages(
                sinceEnd,
                revisions.olderThan(ForgettingRules.MIN_KEPT, now),
                revisions.olderThan(Comparators.min(forgetAfter, MAX_WAIT), now));
        return new RetirementPass(etcd, stores(), ages, this::count);
    }

    private void count(RetirementPlan plan) {
        keys.add(plan.ended().size());
        customers.add(plan.customers().size());
    }

    private Map<PartitionId, AsyncPartitionStore> stores() {
        return destinations.stores().byPartition();
    }

    private AsyncPartitionStore store(PartitionId partition) {
        return Objects.requireNonNull(stores().get(partition));
    }
}
