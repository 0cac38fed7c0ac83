package io.foreshard.executor.run;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.foreshard.controlplane.client.SessionLease;
import io.foreshard.controlplane.migrations.CleanUpObstacles;
import io.foreshard.controlplane.migrations.LockClaims;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.migration.Migration;
import io.foreshard.core.migration.MigrationProtocol;
import io.foreshard.core.migration.MigrationRecord;
import io.foreshard.core.migration.MigrationState;
import io.foreshard.core.migration.ParkedRecord;
import io.foreshard.core.migration.Phase;
import io.foreshard.core.migration.Signal;
import io.foreshard.core.migration.StoredRecord;
import io.foreshard.core.migration.Verdict;
import io.foreshard.partitions.AsyncPartitionStore;
import io.foreshard.runtime.Callbacks;
import io.foreshard.runtime.DaemonThreads;
import io.foreshard.runtime.VisibleText;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the migrations of one executor, at most one per item. All of them stop immediately when the executor loses its lease, and {@link MigrationTakeover} finds them
 * again in this executor or another one. Thread-safe.
 */
public final class MigrationRunner implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(MigrationRunner.class);

    /** No migration starts while this executor holds this many that only wait. Parked ones are not held. */
    private static final int MAX_RESTING = 20_000;

    /** The ids and epochs of this many ended migrations are remembered, so that a repeated request has no second effect. */
    private static final int ENDED_REMEMBERED = 200_000;

    private static final Duration RELEASE_AGAIN = Duration.ofSeconds(1);
    private static final Set<MigrationState> COMMITTED_STATES =
            EnumSet.range(MigrationState.COMMITTED, MigrationState.CLEANING);

    private static final Duration MAX_CLEAN_UP_WAIT = Duration.ofSeconds(10);
    private static final Duration DRAIN_POLL = Duration.ofMillis(20);

    private final Map<ItemId, RunningMigration> running = new ConcurrentHashMap<>();
    private final AtomicInteger working = new AtomicInteger();
    private final Map<PartitionId, Integer> workingByPartition = new ConcurrentHashMap<>();
    private final Cache<String, Long> ended =
            Caffeine.newBuilder().maximumSize(ENDED_REMEMBERED).build();
    private final ControlPlane plane;
    private final MigrationThrottle throttle;
    private final ConflictResolver conflicts;
    private final ScheduledThreadPoolExecutor timer = DaemonThreads.timer(2, DaemonThreads.named("executor-timer"));
    private final RunnerContext context;

    public MigrationRunner(
            RunSettings settings,
            ControlPlane plane,
            Map<PartitionId, AsyncPartitionStore> stores,
            MigrationThrottle throttle,
            MigrationObserver observer) {
        this.plane = plane;
        this.throttle = throttle;
        var shadows = new ForeignShadows(plane.controls(), stores);
        this.conflicts = new ConflictResolver(plane, shadows, this::endCooldown);
        timer.setRemoveOnCancelPolicy(true);
        InstantSource clock = InstantSource.system();
        this.context = new RunnerContext(
                new MigrationProtocol(settings.limits()),
                new EffectRunner(
                        plane,
                        stores,
                        new CustomerEffectRunner(plane, stores, shadows, clock),
                        throttle,
                        observer,
                        clock),
                throttle,
                observer,
                settings,
                plane.lease()::isHeld,
                timer,
                clock);
        plane.lease().listen(new SessionLease.Listener() {
            @Override
            public void onHeld(long leaseId) {
                LOG.info("executor {} holds lease {}", settings.incarnation(), Long.toHexString(leaseId));
            }

            @Override
            public void onLost() {
                halt();
            }
        });
    }

    /** Returns how many more migrations may start now. */
    public int free() {
        return resting() >= MAX_RESTING ? 0 : throttle.migrations() - working.get();
    }

    /** Returns whether another migration may start between these partitions, neither of which may take all places. */
    public boolean isFree(PartitionId source, PartitionId target) {
        int most = throttle.migrationsPerPartition();
        return workingByPartition.getOrDefault(source, 0) < most && workingByPartition.getOrDefault(target, 0) < most;
    }

    /** Returns how many migrations only wait: for demand at their shadow, or for the end of their cooldown. */
    public int resting() {
        return Math.max(0, running.size() - working.get());
    }

    public int cooling() {
        return (int)
                running.values().stream().filter(RunningMigration::isCooling).count();
    }

    /** Returns the longest time that a migration has been in its present state, without those that only wait. Returns zero if there is none. */
    public Duration longestInState() {
        Instant now = context.clock().instant();
        return running.values().stream()
                .filter(own -> !own.isAtRest())
                .flatMap(own -> own.migration().stream())
                .map(at -> Duration.between(at.stateSince(), now))
                .max(Comparator.naturalOrder())
                .orElse(Duration.ZERO);
    }

    public int frozen() {
        return throttle.frozen();
    }

    /** Returns the migrations that this executor runs. */
    public List<Migration> list() {
        return running.values().stream()
                .flatMap(one -> one.migration().stream())
                .toList();
    }

    /** Returns what blocks the clean-up of this executor's migrations, by item. */
    public Map<ItemId, CleanUpObstacles.Obstacle> obstacles() {
        Map<ItemId, CleanUpObstacles.Obstacle> obstacles = new HashMap<>();
        running.forEach((item, own) -> own.obstacle()
                .flatMap(reason -> own.migration()
                        .map(at -> new CleanUpObstacles.Obstacle(at.record().migrationId(), reason)))
                .ifPresent(obstacle -> obstacles.put(item, obstacle)));
        return obstacles;
    }

    /** Aborts the migrations that operators have cancelled. Call it a few times per second, since a migration may be taken over after its cancellation. */
    public void cancelAsAsked() {
        throttle.cancelled().forEach((item, cancellation) -> {
            RunningMigration own = running.get(item);
            if (own != null) {
                own.cancel(cancellation);
            }
        });
    }

    /** Aborts, hurries or cleans up the migrations that conflict with the policies. Call it about once per second. */
    public void comply(Function<Migration, Optional<Signal>> requiredAction) {
        for (RunningMigration own : running.values()) {
            own.migration().flatMap(requiredAction).ifPresent(own::accept);
        }
    }

    /** Returns whether this executor runs a migration of the item, or has ended this very attempt. */
    boolean isKnown(StoredRecord stored) {
        Long endedAtEpoch = ended.getIfPresent(stored.record().migrationId());
        return running.containsKey(stored.record().item()) || (endedAtEpoch != null && endedAtEpoch == stored.epoch());
    }

    /**
     * Starts a migration. Does not block; the result comes once, on any thread.
     *
     * @param record with claim 1, in the name of this incarnation
     * @param heldBy the limit that its request waited for
     */
    public void start(MigrationRecord record, Optional<Limit> heldBy, Consumer<StartResult> result) {
        if (!plane.lease().isHeld() || timer.isShutdown()) {
            result.accept(StartResult.LATER);
            return;
        }
        if (ended.getIfPresent(record.migrationId()) != null) {
            result.accept(StartResult.REPEATED);
            return;
        }
        boolean addsShadow = record.verdict() == Verdict.PROBATION
                && record.origin().followsDemand()
                && !running.containsKey(record.item());
        Optional<StartResult> refusal =
                addsShadow ? ShadowRules.refusalOfAnother(list(), throttle.bytesPerSecond()) : Optional.empty();
        refusal.ifPresentOrElse(result, () -> begin(record, heldBy, result));
    }

    private void begin(MigrationRecord record, Optional<Limit> heldBy, Consumer<StartResult> result) {
        Bookkeeping listener = new Bookkeeping(record, result);
        RunningMigration migration = new RunningMigration(context, listener, heldBy);
        RunningMigration other = running.putIfAbsent(record.item(), migration);
        if (other == null) {
            listener.onWork();
            migration.begin(context.protocol().begin(record, context.clock().instant()));
        } else {
            answer(judge(other, record), record, result);
        }
    }

    private CompletableFuture<StartResult> judge(RunningMigration own, MigrationRecord wanted) {
        Optional<StoredRecord> stored = own.migration()
                .filter(at -> at.revision() > 0 && !own.hasEnded())
                .map(at -> new StoredRecord(at.record(), at.epoch(), at.revision()));
        if (stored.isEmpty()) {
            return CompletableFuture.completedFuture(StartResult.LATER);
        }
        return conflicts.judge(stored.get(), wanted).thenApply(judged -> {
            if (judged.kind() == StartResult.Kind.LATER && own.isCooling()) {
                own.halt(); // parked for its reverse
            }
            if (judged.isInProgress()
                    && ShadowRules.decides(wanted, stored.get().record())) {
                return own.endProbation(wanted, judged);
            }
            if (judged.isInProgress() && isAboutToEnd(own, stored.get().record(), wanted)) {
                own.accept(new Signal.Evict());
                return StartResult.LATER;
            }
            return judged;
        });
    }

    /**
     * Returns whether a request starts at the target of an earlier migration that has only its clean-up left. That migration then gives up its cooldown,
     * because an old copy is not worth keeping a busy item in the wrong region. The request waits for the clean-up, unless that is blocked.
     */
    private boolean isAboutToEnd(RunningMigration own, MigrationRecord existing, MigrationRecord wanted) {
        boolean continues = existing.state() == MigrationState.ABORTING
                ? wanted.sourceHome().equals(existing.sourceHome())
                : COMMITTED_STATES.contains(existing.state())
                        && wanted.sourceHome().partition().equals(existing.target());
        boolean progresses = own.isCooling()
                || existing.stateSince()
                        .plus(MAX_CLEAN_UP_WAIT)
                        .isAfter(context.clock().instant());
        return continues && progresses && own.obstacle().isEmpty();
    }

    /** Passes a result on. If there is none, nothing has happened, and the request is tried again. */
    private static void answer(
            CompletableFuture<StartResult> judged, MigrationRecord wanted, Consumer<StartResult> result) {
        Callbacks.whenDone(judged, (given, failure) -> {
            if (failure != null) {
                LOG.info("migration {} is not started yet: {}", wanted.migrationId(), failure.getMessage());
            }
            result.accept(failure == null ? given : StartResult.LATER);
        });
    }

    /** Continues a migration whose holder is gone, if its lock can be had. Blocks. */
    void takeOver(ItemId item) {
        if (running.containsKey(item)
                || !(plane.claims().tryClaim(item) instanceof LockClaims.Claim.Held)
                || !plane.lease().isHeld()) {
            return;
        }
        Optional<StoredRecord> stored = plane.records().getActive(item);
        if (stored.isEmpty()) {
            var _ = plane.claims().release(item);
            return;
        }
        MigrationRecord record = stored.get().record();
        Bookkeeping listener = new Bookkeeping(record, ignored -> {});
        RunningMigration migration = new RunningMigration(context, listener, Optional.empty());
        if (running.putIfAbsent(item, migration) == null) {
            listener.onWork();
            LOG.info(
                    "migration {} of {} in state {} is taken over",
                    VisibleText.of(record.migrationId()),
                    VisibleText.of(item.key()),
                    record.state());
            migration.takeOver(stored.get());
        }
    }

    /** Returns the migrations that this executor holds, as they come and go. */
    Collection<RunningMigration> held() {
        return running.values();
    }

    boolean isAllPaused() {
        return throttle.isAllPaused();
    }

    /** Returns the time at or before which a cooldown must have begun to be over now. */
    Instant cooledIfSince() {
        return context.clock().instant().minus(context.settings().limits().cooldown());
    }

    /** Returns whether the cooldown may end. Another executor keeps an unparked migration until it is over, and a request in the item's place only delays it. */
    private CompletableFuture<Boolean> endCooldown(MigrationRecord cooling) {
        boolean isOver = !cooling.stateSince().isAfter(cooledIfSince());
        return runs(cooling)
                ? CompletableFuture.completedFuture(isOver)
                : plane.parked()
                        .read(List.of(cooling.item()))
                        .thenCompose(this::resume)
                        .thenApply(resumed -> isOver || !resumed.isEmpty() || running.containsKey(cooling.item()));
    }

    private boolean runs(MigrationRecord record) {
        return Optional.ofNullable(running.get(record.item()))
                .flatMap(RunningMigration::migration)
                .filter(at -> at.record().migrationId().equals(record.migrationId()))
                .isPresent();
    }

    /**
     * Takes parked migrations and ends their cooldowns. Does not block. If the answer of etcd is lost, {@link MigrationTakeover} finds the records under this
     * executor's locks.
     *
     * @param batch at most {@link io.foreshard.controlplane.migrations.ParkedRecords#MAX_BATCH}
     * @return those that this executor holds now
     */
    CompletableFuture<List<RunningMigration>> resume(List<ParkedRecord> batch) {
        // The places are taken first, so that neither a request nor a takeover begins with these items meanwhile.
        Map<ItemId, RunningMigration> placed = new HashMap<>();
        List<ParkedRecord> free = new ArrayList<>();
        for (ParkedRecord parked : batch) {
            MigrationRecord record = parked.stored().record();
            var migration = new RunningMigration(context, new Bookkeeping(record, ignored -> {}), Optional.empty());
            if (running.putIfAbsent(record.item(), migration) == null) {
                placed.put(record.item(), migration);
                free.add(parked);
            }
        }
        if (free.isEmpty()) {
            return CompletableFuture.completedFuture(List.of());
        }
        return CompletableFuture.completedFuture(free)
                .thenCompose(records -> plane.parked()
                        .resume(records, plane.claims(), context.settings().incarnation()))
                .thenApply(claimed -> claimed.stream()
                        .map(parked -> {
                            RunningMigration migration = Objects.requireNonNull(
                                    placed.remove(parked.stored().record().item()));
                            migration.resume(parked);
                            return migration;
                        })
                        .toList())
                .whenComplete((resumed, failure) -> placed.forEach(running::remove));
    }

    /** Stops a migration in cooldown whose record has been replaced. */
    void dropIfReplaced(ItemId item, Optional<StoredRecord> known, long revision) {
        @Nullable RunningMigration own = running.get(item);
        if (own == null || !own.isCooling()) {
            return;
        }
        own.migration()
                .filter(at -> at.revision() < revision)
                .filter(at -> known.map(stored -> stored.epoch() != at.epoch()).orElse(true))
                .ifPresent(at -> own.halt());
    }

    /** Stops acting on all migrations, because other executors may have taken them over. */
    private void halt() {
        if (!running.isEmpty()) {
            LOG.warn("{} migrations released: the lease is lost", running.size());
        }
        running.values().forEach(RunningMigration::halt);
    }

    /** Waits until no item is frozen or half released, and returns whether that happened in time. */
    public boolean drain(Duration atMost) throws InterruptedException {
        long until = System.nanoTime() + atMost.toNanos();
        while (running.values().stream().anyMatch(RunningMigration::isCuttingOver)) {
            if (System.nanoTime() > until) {
                return false;
            }
            TimeUnit.NANOSECONDS.sleep(DRAIN_POLL.toNanos());
        }
        return true;
    }

    @Override
    public void close() {
        timer.shutdownNow();
        conflicts.foreignShadows().close();
        running.values().forEach(RunningMigration::halt);
        running.clear();
    }

    /** Releases the lock before it forgets the migration, so that it never removes the lock of a later migration in this process. */
    private void leave(ItemId item, RunningMigration last) {
        // At the end of the process all locks go at once, with the lease.
        if (!plane.lease().isHeld() || timer.isShutdown()) {
            running.remove(item, last);
            return;
        }
        Callbacks.whenDone(plane.claims().release(item), (released, failure) -> {
            if (failure == null || context.after(RELEASE_AGAIN, () -> leave(item, last)) == null) {
                running.remove(item, last);
            }
        });
    }

    /** Keeps the runner's counts and answers the request as one migration proceeds. Its methods are called under the migration's lock. */
    private final class Bookkeeping implements RunningMigration.Listener {

        private final MigrationRecord wanted;
        private @Nullable Consumer<StartResult> result;
        private boolean works;

        Bookkeeping(MigrationRecord wanted, Consumer<StartResult> result) {
            this.wanted = wanted;
            this.result = result;
        }

        @Override
        public void onRegistered() {
            answerOnce(StartResult.REGISTERED);
        }

        private void answerOnce(StartResult given) {
            Consumer<StartResult> target = result;
            result = null;
            if (target != null) {
                target.accept(given);
            }
        }

        @Override
        public void onRest() {
            if (works) {
                works = false;
                addWorking(-1);
            }
        }

        @Override
        public void onWork() {
            if (!works) {
                works = true;
                addWorking(1);
            }
        }

        private void addWorking(int change) {
            working.addAndGet(change);
            workingByPartition.merge(wanted.sourceHome().partition(), change, Integer::sum);
            workingByPartition.merge(wanted.target(), change, Integer::sum);
        }

        @Override
        public void onEnded(RunningMigration self, Migration last, Optional<Signal> by) {
            onRest();
            ItemId item = wanted.item();
            if (last.phase() == Phase.COMPLETED || last.phase() == Phase.ABORTED) {
                ended.put(wanted.migrationId(), last.epoch());
            }
            boolean hasLock = last.phase() != Phase.REFUSED
                    && last.phase() != Phase.CREATING
                    && by.filter(signal -> signal.kind() == Signal.Kind.REMOVED).isEmpty();
            if (hasLock) {
                leave(item, self);
            } else {
                running.remove(item, self);
            }
            if (last.phase() == Phase.REFUSED) {
                answer(conflicts.refusal(wanted, by.orElseThrow()), wanted, this::answerOnce);
            } else {
                answerOnce(StartResult.LATER);
            }
        }
    }
}
