package io.foreshard.executor.run;

import io.foreshard.controlplane.client.SessionLease;
import io.foreshard.controlplane.migrations.MigrationRecordStore;
import io.foreshard.core.ItemId;
import io.foreshard.core.migration.Migration;
import io.foreshard.core.migration.MigrationState;
import io.foreshard.core.migration.StoredRecord;
import io.foreshard.runtime.Backoff;
import io.foreshard.runtime.DaemonThreads;
import io.foreshard.runtime.Task;
import io.foreshard.runtime.Ticker;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds migrations that no executor holds and takes them over, beginning with those whose items refuse writes. As long as every record has its lock, a check
 * only counts them. All records are listed when a lock is missing, when an executor has come or gone, after this process was without a lease, and now and then
 * in any case. A listing may be a little old, since the lock decides. Thread-safe.
 */
public final class MigrationTakeover implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(MigrationTakeover.class);
    private static final Duration LOOK_EVERY = Duration.ofSeconds(1);
    private static final Duration LIST_EVERY = Duration.ofSeconds(15);
    private static final int PAUSE_PER_CHECK = 20;
    private static final Duration MAX_PAUSE = Duration.ofSeconds(30);
    private static final int TAKEOVERS = 16;
    private static final int BEFORE_FREEZE = 2;
    private static final Comparator<StoredRecord> URGENT_FIRST =
            Comparator.comparingInt(stored -> urgency(stored.record().state()));

    private final ControlPlane plane;
    private final MigrationRunner runner;
    private final String executor;
    private final BooleanSupplier policiesAreKnown;
    private final Ticker ticker;
    private final ExecutorService takeoverThreads =
            Executors.newFixedThreadPool(TAKEOVERS, DaemonThreads.named("executor-takeover"));
    private final AtomicBoolean inDoubt = new AtomicBoolean(true);
    private long listedAtNanos;
    private long pausedUntilNanos;

    /** This many records stay without a lock whatever this executor does, so they are no reason for another listing. */
    private long abandoned;

    private volatile int unreadable;

    /**
     * @param executor the name under which this process holds locks
     * @param policiesAreKnown while this is false, a migration before its freeze is not taken over, because a policy may forbid its target
     */
    public MigrationTakeover(
            ControlPlane plane,
            MigrationRunner runner,
            String executor,
            BooleanSupplier policiesAreKnown,
            Ticker ticker) {
        this.ticker = ticker;
        this.plane = plane;
        this.runner = runner;
        this.executor = executor;
        this.policiesAreKnown = policiesAreKnown;
        plane.lease().listen(new SessionLease.Listener() {
            @Override
            public void onHeld(long leaseId) {
                inDoubt.set(true);
            }

            @Override
            public void onLost() {
                inDoubt.set(true);
            }
        });
    }

    /** Returns the task that looks for them. Its pause does not grow during an outage, because frozen items wait for it. */
    public Task task() {
        return Task.every("recovery", LOOK_EVERY, this::look)
                .backingOff(Backoff.constant(LOOK_EVERY))
                .failureMeans("orphaned migrations cannot be looked for");
    }

    /** Lists the records at the next look, because the locks of an executor end together with its membership. */
    public void onMembersChanged() {
        inDoubt.set(true);
    }

    private void look() {
        try {
            if (inDoubt.getAndSet(false)) {
                pausedUntilNanos = ticker.nanos();
                list();
            } else if (ticker.nanos() - pausedUntilNanos >= 0) {
                check();
            }
        } catch (RuntimeException e) {
            inDoubt.set(true);
            throw e;
        }
    }

    private void check() {
        long begin = ticker.nanos();
        if (plane.records().unlocked() != abandoned) {
            list();
            return;
        }
        if (begin - listedAtNanos >= LIST_EVERY.toNanos()) {
            list();
        }
        long end = ticker.nanos();
        pausedUntilNanos = end + pauseAfter(Duration.ofNanos(end - begin)).toNanos();
    }

    /**
     * Returns how long to wait after a check that has found nothing. To count, etcd walks through the keys of all migrations since its last compaction, and
     * holds up every write meanwhile. After an hour of many moves, a check every second would leave it little time for them.
     */
    static Duration pauseAfter(Duration check) {
        Duration pause = check.multipliedBy(PAUSE_PER_CHECK);
        return pause.compareTo(MAX_PAUSE) < 0 ? pause : MAX_PAUSE;
    }

    private void list() {
        MigrationRecordStore.Listing all = plane.records().list();
        report(all.unreadable());
        Map<ItemId, String> holders = plane.claims().holders(all.revision());
        dropReplaced(all);
        abandoned = abandoned(all, holders);
        takeOver(orphans(all, holders));
        listedAtNanos = ticker.nanos();
    }

    /** Takes several migrations over at a time, because each waits for etcd twice, and some items refuse writes meanwhile. */
    private void takeOver(List<StoredRecord> orphans) {
        List<Callable<Object>> takeovers = orphans.stream()
                .map(stored ->
                        Executors.callable(() -> runner.takeOver(stored.record().item())))
                .toList();
        try {
            for (Future<Object> takeover : takeoverThreads.invokeAll(takeovers)) {
                var _ = takeover.get();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException e) {
            if (e.getCause() instanceof Error error) {
                throw error;
            }
            throw e.getCause() instanceof RuntimeException failure ? failure : new IllegalStateException(e);
        }
    }

    /** Returns the number of unreadable records without a lock, less the locks without a record. */
    static long abandoned(MigrationRecordStore.Listing all, Map<ItemId, String> holders) {
        long locked = all.records().stream()
                .filter(stored -> holders.containsKey(stored.record().item()))
                .count();
        return all.unreadable().size() - (holders.size() - locked);
    }

    /** Migrations of a newer release are left to its executors. */
    private void report(List<String> found) {
        if (found.size() > unreadable) {
            LOG.warn("{} migration records are left alone, such as: {}", found.size(), found.get(0));
        }
        unreadable = found.size();
    }

    /** Returns how many migration records this release could not read in the last listing. */
    public int unreadableRecords() {
        return unreadable;
    }

    private void dropReplaced(MigrationRecordStore.Listing all) {
        Map<ItemId, StoredRecord> byItem = new HashMap<>();
        all.records().forEach(stored -> byItem.put(stored.record().item(), stored));
        for (Migration at : runner.list()) {
            ItemId item = at.record().item();
            runner.dropIfReplaced(item, Optional.ofNullable(byItem.get(item)), all.revision());
        }
    }

    private List<StoredRecord> orphans(MigrationRecordStore.Listing all, Map<ItemId, String> holders) {
        return all.records().stream()
                .filter(stored ->
                        holders.getOrDefault(stored.record().item(), executor).equals(executor))
                .filter(stored -> !runner.isKnown(stored))
                .filter(stored -> mayContinue(stored.record().state(), policiesAreKnown.getAsBoolean()))
                .sorted(URGENT_FIRST)
                .toList();
    }

    static boolean mayContinue(MigrationState state, boolean policiesAreKnown) {
        return policiesAreKnown || urgency(state) != BEFORE_FREEZE;
    }

    /** Ranks the states by their harm: a frozen or committed item blocks writers, while a cooldown blocks nobody. */
    private static int urgency(MigrationState state) {
        return switch (state) {
            case FROZEN -> 0;
            case COMMITTED, RELEASING, ABORTING -> 1;
            case PLANNED, REGISTERED, COPYING, CATCHING_UP, SHADOWING, READY -> BEFORE_FREEZE;
            case COOLDOWN, CLEANING, DONE, ABORTED -> 3;
        };
    }

    @Override
    public void close() {
        takeoverThreads.shutdownNow();
    }
}
