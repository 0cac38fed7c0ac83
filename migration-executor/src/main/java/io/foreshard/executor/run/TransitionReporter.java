package io.foreshard.executor.run;

import io.foreshard.core.migration.Cause;
import io.foreshard.core.migration.Effect;
import io.foreshard.core.migration.Migration;
import io.foreshard.core.migration.MigrationState;
import io.foreshard.core.migration.ParkedRecord;
import io.foreshard.core.migration.Phase;
import io.foreshard.core.migration.StoredRecord;
import io.foreshard.core.migration.Transition;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * Counts what one migration costs and which limit holds it back, and reports its transitions with these figures to the {@link MigrationObserver}. It is used
 * under the lock of its {@link RunningMigration}, except that any thread may add bytes.
 */
final class TransitionReporter {

    private final RunnerContext context;
    private final LongAdder rowBytes = new LongAdder();
    private @Nullable Transition planned;
    private long roundTrips;
    private Optional<Limit> heldBy;

    /** @param heldBy the limit that the request waited for */
    TransitionReporter(RunnerContext context, Optional<Limit> heldBy) {
        this.context = context;
        this.heldBy = heldBy;
    }

    /** Keeps the first transition until the record exists, because a repeated request has none. */
    void plan(Transition first) {
        planned = first;
    }

    void addRoundTrips(long count) {
        roundTrips += count;
    }

    void addRowBytes(long bytes) {
        rowBytes.add(bytes);
    }

    void note(MigrationThrottle.Hold hold) {
        if (hold.by().isPresent() && !heldBy.equals(hold.by())) {
            context.throttle().held(hold.by().get());
            heldBy = hold.by();
        }
    }

    void report(Migration at, Transition transition) {
        if (at.phase() == Phase.CREATING || at.phase() == Phase.REFUSED) {
            return;
        }
        Transition first = planned;
        planned = null;
        if (first != null) {
            context.observer().onTransition(at, first, cost());
        }
        context.observer().onTransition(at, transition, cost());
    }

    /** Reports the last transition. The record may be removed when the result has completed. */
    CompletableFuture<Void> reportEnd(Effect.RemoveRecord remove, Migration at) {
        Instant now = context.clock().instant();
        Transition end = new Transition(
                Optional.of(at.state()),
                Optional.of(remove.record().state()),
                endCause(remove, at),
                at.detail(),
                now,
                Duration.between(at.stateSince(), now),
                at.copy().bytes(),
                at.pause().length());
        return context.observer().beforeEnd(at, end, cost());
    }

    /** Returns the record with the figures that the executor which resumes it has to report. */
    ParkedRecord toParked(Migration at) {
        return new ParkedRecord(
                new StoredRecord(at.record(), at.epoch(), at.revision()),
                Math.max(at.copy().bytes(), rowBytes.sum()),
                at.pause().length(),
                roundTrips);
    }

    private MigrationObserver.Cost cost() {
        MigrationObserver.Cost cost = new MigrationObserver.Cost(roundTrips, rowBytes.sum(), heldBy);
        heldBy = Optional.empty();
        return cost;
    }

    /** Returns the cause of the last transition. An aborted migration ends for the reason that its record keeps. */
    private static Cause endCause(Effect.RemoveRecord remove, Migration at) {
        if (remove.record().state() != MigrationState.ABORTED) {
            return at.cause();
        }
        for (Cause cause : Cause.values()) {
            if (cause.name().equals(at.record().cause())) {
                return cause;
            }
        }
        return at.cause();
    }
}
