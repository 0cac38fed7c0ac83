package io.foreshard.executor.run;

import io.foreshard.core.migration.Migration;
import io.foreshard.core.migration.MigrationState;
import io.foreshard.core.migration.Phase;
import io.foreshard.partitions.CutoverReservation;
import io.foreshard.runtime.Callbacks;
import java.util.Optional;
import java.util.concurrent.ScheduledFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Holds what one migration needs to freeze its item: a place among the items that this executor may have frozen, the stores' workers for the cutover, and
 * the deadline of the freeze. It is used under the lock of its {@link RunningMigration}.
 *
 * <p>A table group needs the workers because its commands cannot share a batch as those of items do. It keeps them until both partitions have followed the
 * commit. Neither they nor the wait for a quiet moment are needed for safety, so a move continues without them if they fail.
 */
final class FreezePermit {

    private final RunnerContext context;
    private final Consumer<MigrationThrottle.Hold> onHold;
    private final Runnable onDeadline;
    private @Nullable ScheduledFuture<?> deadline;
    private Optional<CutoverReservation> reservation = Optional.empty();
    private boolean frozen;

    /** @param onDeadline runs on the timer when a freeze has lasted too long, and has to call {@link #forgetDeadline} under the lock */
    FreezePermit(RunnerContext context, Consumer<MigrationThrottle.Hold> onHold, Runnable onDeadline) {
        this.context = context;
        this.onHold = onHold;
        this.onDeadline = onDeadline;
    }

    /** Returns whether the item counts as frozen. */
    boolean isHeld() {
        return frozen;
    }

    /** Returns whether the item may be frozen now, and then counts it as frozen. Otherwise it runs {@code again} when that may have changed. */
    boolean tryAcquire(Migration at, Runnable again) {
        Optional<MigrationThrottle.Hold> byOperator = context.throttle().operatorHold(at);
        if (byOperator.isPresent()) {
            endReservation();
        } else if (reservation.isEmpty()) {
            reservation = context.effects().reserve(at);
            if (reservation.isPresent() && !reservation.get().ready().isDone()) {
                // A store that fails here fails the next command too, and the protocol deals with that.
                Callbacks.whenDone(reservation.get().ready(), (ready, failure) -> again.run());
                return false;
            }
        }
        Optional<MigrationThrottle.Hold> hold = byOperator.or(context.throttle()::tryFreeze);
        hold.ifPresent(held -> {
            onHold.accept(held);
            var _ = context.after(held.delay(), again);
        });
        frozen = hold.isEmpty();
        return frozen;
    }

    /** Takes what the migration needs after a step, and releases the rest. One that was taken over may be frozen without having asked. */
    void follow(Migration at) {
        boolean unserved = at.state() == MigrationState.FROZEN
                || at.phase().isDelivering()
                || (at.phase() == Phase.INTENDING && frozen)
                || (frozen && (at.phase() == Phase.DECIDING_ABORT || at.phase() == Phase.THAWING));
        if (unserved && !frozen) {
            context.throttle().froze();
            frozen = true;
        }
        if (at.state() == MigrationState.FROZEN && deadline == null) {
            deadline = context.after(context.settings().limits().maxFreeze(), onDeadline);
        }
        if (!unserved) {
            countThawed();
        }
        if (!needsReservation(at)) {
            endReservation();
        }
    }

    /** Lets the next step set a new deadline if the item is still frozen then. */
    void forgetDeadline() {
        deadline = null;
    }

    void release() {
        countThawed();
        endReservation();
    }

    private void countThawed() {
        if (deadline != null) {
            deadline.cancel(false);
            deadline = null;
        }
        if (frozen) {
            frozen = false;
            context.throttle().thawed();
        }
    }

    /**
     * Returns whether workers are reserved for the migration's next step. After the decision a command may be repeated for as long as a store is down, so
     * only its first try keeps the workers from other migrations.
     */
    private static boolean needsReservation(Migration at) {
        return switch (at.phase()) {
            case INTENDING, FREEZING, PREPARING, COMMITTING, CUTTING_OVER -> true;
            case ACTIVATING, THAWING -> at.attempt() == 0;
            case DECIDING_ABORT -> at.attempt() == 0 && at.state() == MigrationState.FROZEN;
            default -> false;
        };
    }

    private void endReservation() {
        Optional<CutoverReservation> ending = reservation;
        reservation = Optional.empty();
        ending.ifPresent(CutoverReservation::close);
    }
}
