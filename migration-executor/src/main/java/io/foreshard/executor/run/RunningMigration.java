package io.foreshard.executor.run;

import io.foreshard.controlplane.controls.OperatorControls.Cancellation;
import io.foreshard.core.migration.Cause;
import io.foreshard.core.migration.CompatibleTexts;
import io.foreshard.core.migration.Effect;
import io.foreshard.core.migration.Migration;
import io.foreshard.core.migration.MigrationRecord;
import io.foreshard.core.migration.MigrationState;
import io.foreshard.core.migration.ParkedRecord;
import io.foreshard.core.migration.Phase;
import io.foreshard.core.migration.Signal;
import io.foreshard.core.migration.Step;
import io.foreshard.core.migration.StoredRecord;
import io.foreshard.runtime.Callbacks;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Drives one migration in this executor. It passes signals to the protocol one at a time and sends the effects to the workers. A ticket matches each answer to
 * its effect. Its {@link FreezePermit} and its {@link TransitionReporter} share its lock. Thread-safe.
 */
final class RunningMigration {

    private static final Logger LOG = LoggerFactory.getLogger(RunningMigration.class);
    private static final Duration HELD_POLL = Duration.ofMillis(500);

    /** Thousands of deletions may wait for the end of a pause, and none is urgent. */
    private static final Duration PAUSED_DELETION_POLL = Duration.ofSeconds(1);

    private final RunnerContext context;
    private final Listener listener;
    private final RetryTracker retries = new RetryTracker();
    private final FreezePermit freeze;
    private final TransitionReporter reporter;
    private @Nullable Migration migration;
    private @Nullable ScheduledFuture<?> wake;
    private boolean atRest;
    private boolean held;
    private boolean ended;
    private ParkingState parking = ParkingState.POSSIBLE;

    private enum ParkingState {
        POSSIBLE,
        UNDER_WAY,
        REFUSED
    }

    /** Is notified of the beginning and the end. Called under the migration's lock, so it must not block. */
    interface Listener {

        /** Reports that the record exists, so the attempt is durable. */
        void onRegistered();

        /** Reports that the migration now only waits for demand, for time or for a blocked clean-up. */
        void onRest();

        /** Reports that the migration has work to do. */
        void onWork();

        /** Reports that the migration has ended in this executor, or was halted. */
        void onEnded(RunningMigration self, Migration last, Optional<Signal> by);
    }

    /** @param heldBy the limit that its request waited for */
    RunningMigration(RunnerContext context, Listener listener, Optional<Limit> heldBy) {
        this.context = context;
        this.listener = listener;
        this.reporter = new TransitionReporter(context, heldBy);
        this.freeze = new FreezePermit(context, reporter::note, this::endFreeze);
    }

    /** @param first the protocol's first step */
    synchronized void begin(Step first) {
        first.transition().ifPresent(reporter::plan);
        enter(first);
    }

    synchronized void takeOver(StoredRecord stored) {
        Step first = context.protocol().takeOver(stored, context.settings().incarnation(), now());
        enter(first);
    }

    /** Continues a migration that this executor has taken from the parked ones, and ends its cooldown. */
    synchronized void resume(ParkedRecord claimed) {
        reporter.addRoundTrips(claimed.roundTrips());
        enter(context.protocol().resume(claimed));
        accept(new Signal.Evict());
    }

    /** Returns whether the migration only waits for a cooldown that began after a time. */
    synchronized boolean mayPark(Instant coolingAfter) {
        return !ended
                && parking == ParkingState.POSSIBLE
                && migration != null
                && migration.phase() == Phase.COOLING
                && migration.record().stateSince().isAfter(coolingAfter);
    }

    /**
     * Returns what is to be parked, if the migration {@link #mayPark}. It then ignores all signals until {@link #parked} or {@link #halt} is called, because
     * it does not know where its record is.
     */
    synchronized Optional<ParkedRecord> beginParking(Instant coolingAfter) {
        Migration at = migration;
        if (at == null || !mayPark(coolingAfter)) {
            return Optional.empty();
        }
        parking = ParkingState.UNDER_WAY;
        return Optional.of(reporter.toParked(at));
    }

    /** Ends the migration in this executor if it was parked. Otherwise it waits for the end of its cooldown here. */
    synchronized void parked(boolean done) {
        if (!done) {
            parking = ParkingState.REFUSED;
            accept(new Signal.Woken());
        } else if (!ended && migration != null) {
            // Its record and its lock are gone from the active ones, as after the end of a migration.
            end(migration, Optional.of(new Signal.Removed(migration.ticket())));
        }
    }

    /** Performs the first step. A failure ends only this migration. */
    private void enter(Step first) {
        try {
            follow(first.next(), first, Optional.empty());
        } catch (RuntimeException e) {
            defect(first.next(), e);
        }
    }

    /** Returns the present state, or empty before the migration has begun. */
    synchronized Optional<Migration> migration() {
        return Optional.ofNullable(migration);
    }

    /** Returns whether the item has moved, and only the cooldown and the clean-up are left. */
    synchronized boolean isCooling() {
        return isBetween(MigrationState.COOLDOWN, MigrationState.DONE);
    }

    /** Returns whether the migration only waits for demand or for time. */
    synchronized boolean isAtRest() {
        return atRest;
    }

    /** Returns what blocks the clean-up. */
    synchronized Optional<String> obstacle() {
        return ended ? Optional.empty() : retries.obstacle();
    }

    /** Returns whether the old copy is due, and stays because an operator has paused migrations. */
    synchronized boolean isDeletionPaused() {
        return migration != null
                && migration.phase() == Phase.DELETING
                && context.throttle().isPaused(migration);
    }

    synchronized boolean hasEnded() {
        return ended;
    }

    /** Returns whether the item is frozen, or the stores have not yet followed the commit. */
    synchronized boolean isCuttingOver() {
        return freeze.isHeld() || isBetween(MigrationState.COMMITTED, MigrationState.RELEASING);
    }

    private boolean isBetween(MigrationState first, MigrationState last) {
        return migration != null
                && migration.state().compareTo(first) >= 0
                && migration.state().compareTo(last) <= 0;
    }

    /** Promotes or drops a shadow for a request. If it is being dropped, for this request or just before it, the request starts afterwards. */
    StartResult endProbation(MigrationRecord wanted, StartResult inProgress) {
        Migration at = migration().orElseThrow();
        if (at.target().equals(wanted.target())) {
            accept(new Signal.Promoted());
        } else if (ShadowRules.isUnconfirmed(at)) {
            accept(new Signal.Abort(
                    CompatibleTexts.OVERRULED + ", see migration " + wanted.migrationId(), /* overrules= */ true));
            return StartResult.LATER;
        }
        return at.phase() == Phase.DECIDING_ABORT ? StartResult.LATER : inProgress;
    }

    /** Stops acting on the migration without changing its record, so that another executor can continue it. */
    synchronized void halt() {
        if (!ended && migration != null) {
            end(migration, Optional.empty());
        }
    }

    synchronized void accept(Signal signal) {
        Migration before = migration;
        if (ended || before == null || parking == ParkingState.UNDER_WAY) {
            return;
        }
        if (before.phase() == Phase.CREATING && signal instanceof Signal.Failed failed) {
            LOG.info("migration {} is not started yet: {}", before.record().migrationId(), failed.why());
            end(before, Optional.of(signal));
            return;
        }
        try {
            retries.observe(before, signal, now())
                    .ifPresent(obstacle -> context.observer().onCleanUpBlocked(before, obstacle, retries.failures()));
            follow(before, context.protocol().step(before, signal, now()), Optional.of(signal));
        } catch (RuntimeException e) {
            defect(before, e);
        }
    }

    private synchronized void defect(Migration at, Throwable e) {
        if (!ended) {
            LOG.error("migration {} in phase {} is given up here", at.record().migrationId(), at.phase(), e);
            end(at, Optional.empty());
        }
    }

    private void follow(Migration before, Step step, Optional<Signal> signal) {
        Migration next = step.next();
        migration = next;
        if (before.phase() == Phase.CREATING && (next.phase() == Phase.READING || next.phase() == Phase.AWAITING)) {
            listener.onRegistered();
        }
        step.transition().ifPresent(transition -> reporter.report(next, transition));
        freeze.follow(next);
        countAtRest(next);
        wakeAt(step.wakeAt());
        if (next.phase().isEnd()) {
            end(next, signal);
        } else {
            step.effect().ifPresent(effect -> dispatch(effect, next));
        }
    }

    /** Aborts a freeze that lasts too long. It tries again later if no abort can be decided yet, as while a takeover waits for etcd. */
    private synchronized void endFreeze() {
        freeze.forgetDeadline();
        String why = "frozen for " + context.settings().limits().maxFreeze() + ", executor.freezeDeadline";
        accept(new Signal.Abort(Cause.PAUSE_TOO_LONG, why, /* overrules= */ false));
    }

    /** Reports whether the migration rests or works. A blocked deletion may wait for days, so it must not occupy one of the places of executor.concurrency. */
    private void countAtRest(Migration at) {
        boolean rests = at.state() == MigrationState.SHADOWING || isCooling() || retries.isDeletionBlocked();
        if (rests != atRest) {
            atRest = rests;
            if (rests) {
                listener.onRest();
            } else {
                listener.onWork();
            }
        }
    }

    private void wakeAt(Optional<Instant> at) {
        wake = cancelled(wake);
        at.ifPresent(instant -> wake = context.after(Duration.between(now(), instant), this::wake));
    }

    /** Sends the protocol its timer signal, unless the item is held. An item that an operator holds at READY waits for as long as the hold lasts. */
    private synchronized void wake() {
        Migration at = migration;
        boolean before = held;
        held = at != null
                && at.phase() == Phase.INTENDING
                && !freeze.isHeld()
                && context.throttle().isHeld(at);
        if ((held || before) && !ended) {
            // Once more after the end of the hold: the item may freeze only then.
            wake = context.after(HELD_POLL, this::wake);
        } else {
            accept(new Signal.Woken());
        }
    }

    /** Aborts if this is the migration that an operator cancelled. */
    void cancel(Cancellation cancellation) {
        if (migration()
                .filter(at -> at.record().migrationId().equals(cancellation.migrationId()))
                .isPresent()) {
            accept(new Signal.Abort(cancellation.describe(), cancellation.overrules()));
        }
    }

    private static @Nullable ScheduledFuture<?> cancelled(@Nullable ScheduledFuture<?> timer) {
        if (timer != null) {
            timer.cancel(false);
        }
        return null;
    }

    private void end(Migration last, Optional<Signal> by) {
        ended = true;
        wake = cancelled(wake);
        freeze.release();
        listener.onEnded(this, last, by);
    }

    private void dispatch(Effect effect, Migration at) {
        Duration backoff = jittered(retries.backoff(at));
        Optional<MigrationThrottle.Hold> hold = context.throttle().copyHold(effect, at);
        hold.ifPresent(this::note);
        Duration delay = hold.map(MigrationThrottle.Hold::delay)
                .filter(copying -> copying.compareTo(backoff) > 0)
                .orElse(backoff);
        if (delay.isZero()) {
            pass(effect, at);
        } else {
            var _ = context.after(delay, () -> pass(effect, at));
        }
    }

    private synchronized void note(MigrationThrottle.Hold hold) {
        reporter.note(hold);
    }

    /** Varies a delay, so that migrations that failed together do not try again together. */
    private static Duration jittered(Duration backoff) {
        return backoff.multipliedBy(80 + ThreadLocalRandom.current().nextInt(41))
                .dividedBy(100);
    }

    /** Performs an effect, unless it would freeze the item or delete its old copy and may not yet. */
    private synchronized void pass(Effect effect, Migration at) {
        if (!isCurrent(at)) {
            return;
        }
        if (at.phase() == Phase.INTENDING && !freeze.isHeld() && !freeze.tryAcquire(at, () -> pass(effect, at))) {
            return;
        }
        if (isDeletionPaused()) {
            var _ = context.after(PAUSED_DELETION_POLL, () -> pass(effect, at));
        } else if (effect instanceof Effect.RemoveRecord remove) {
            announceEnd(remove, at);
        } else {
            perform(effect, at);
        }
    }

    private void announceEnd(Effect.RemoveRecord remove, Migration at) {
        Callbacks.whenDone(reporter.reportEnd(remove, at), (published, failure) -> {
            if (failure == null) {
                perform(remove, at);
            } else {
                accept(new Signal.Failed(at.ticket(), "its end could not be published: " + failure.getMessage()));
            }
        });
    }

    private void perform(Effect effect, Migration at) {
        // Rows may take minutes to delete, and the store's refusal would be lost if the wait ended before it came.
        boolean deletesRows = RetryTracker.deletes(at.phase())
                && context.settings().topology().isTableGroup(at.record().item());
        // One effect on a customer may take a call for each page of its keys, and each call has its own limit.
        boolean takesLong = deletesRows || at.record().isOfCustomer();
        Duration timeout = takesLong
                ? context.settings().executor().migrationDeadline()
                : context.settings().executor().stepTimeout();
        String option = takesLong ? "executor.migrationDeadline" : "executor.stepTimeout";
        synchronized (this) {
            if (!isCurrent(at)) {
                return;
            }
            if (!context.leaseHeld().getAsBoolean()) {
                accept(new Signal.Failed(at.ticket(), "this executor holds no lease"));
                return;
            }
            reporter.addRoundTrips(EffectRunner.roundTrips(effect, context.settings()));
        }
        // Copying rows takes longer for a larger customer, so only executor.migrationDeadline limits it.
        Callbacks.whenDone(
                context.throttle()
                        .pacedRows(effect, this::note, reporter::addRowBytes)
                        .map(copy -> context.effects().perform(copy, at))
                        .orElseGet(() -> context.effects()
                                .perform(effect, at)
                                .orTimeout(timeout.toNanos(), TimeUnit.NANOSECONDS)),
                (answer, failure) -> {
                    if (failure == null) {
                        accept(answer);
                    } else if (failure instanceof TimeoutException) {
                        String why = at.phase() + ": no answer within " + timeout + ", " + option;
                        accept(new Signal.Failed(at.ticket(), why));
                    } else {
                        defect(at, failure);
                    }
                });
    }

    private synchronized boolean isCurrent(Migration at) {
        return !ended && migration != null && migration.ticket() == at.ticket();
    }

    private Instant now() {
        return context.clock().instant();
    }
}
