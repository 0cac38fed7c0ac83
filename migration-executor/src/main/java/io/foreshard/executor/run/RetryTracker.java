package io.foreshard.executor.run;

import io.foreshard.core.migration.Migration;
import io.foreshard.core.migration.Phase;
import io.foreshard.core.migration.Signal;
import io.foreshard.runtime.Backoff;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Decides how long one migration waits before it repeats an effect, and notices when its clean-up is blocked. The clean-up is the deletion of the old copy
 * after a move, or the thaw and the deletion of the target's copy after an abort. It is never given up, so its failures have to be reported. Not thread-safe.
 *
 * <p>A refused deletion is repeated at least once per minute, and a thaw at least every five seconds, since writers wait for it. Meanwhile the migration
 * keeps its record, so that a successor would delete the copy too. The reason is stored beside the record, and every executor refuses further moves of the
 * item.
 */
final class RetryTracker {

    private static final Duration FIRST_BACKOFF = Duration.ofMillis(100);
    private static final Backoff BACKOFF = Backoff.doubling(FIRST_BACKOFF, Duration.ofSeconds(5));

    /** A refused deletion needs an operator, and each try may be expensive for the store. */
    private static final Backoff BACKOFF_OF_REFUSED_DELETION = Backoff.doubling(FIRST_BACKOFF, Duration.ofMinutes(1));

    /** A transient failure counts as an obstacle once it has happened this often in a row. */
    private static final int FAILURES_OF_AN_OBSTACLE = 5;

    /** Reports are this far apart, because a message that contains a time or an address may differ at each try. */
    private static final Duration MIN_REPORT_INTERVAL = Duration.ofMinutes(1);

    private @Nullable Phase failingPhase;
    private int failures;
    private boolean lasting;
    private @Nullable String obstacle;
    private Instant reportedAt = Instant.MIN;

    /**
     * Takes note of a signal.
     *
     * @param at the migration before the signal
     * @return the obstacle, if it is new and is to be reported
     */
    Optional<String> observe(Migration at, Signal signal, Instant now) {
        if (!cleansUp(at.phase()) || !(signal instanceof Signal.Answer answer) || answer.ticket() != at.ticket()) {
            return Optional.empty();
        }
        if (signal instanceof Signal.Failed failed) {
            return failed(at, failed.why(), failed.lasting(), now);
        }
        if (signal instanceof Signal.Rejected refused) {
            return failed(at, "the store holds " + refused.outcome().record(), /* isLasting= */ false, now);
        }
        if (at.phase() == failingPhase) {
            reset();
        }
        return Optional.empty();
    }

    private Optional<String> failed(Migration at, String message, boolean isLasting, Instant now) {
        if (at.phase() != failingPhase) {
            reset();
        }
        boolean turnsLasting = isLasting && !lasting;
        failingPhase = at.phase();
        failures++;
        lasting = isLasting;
        String reason = task(at) + ": " + message;
        boolean blocked = lasting || failures >= FAILURES_OF_AN_OBSTACLE;
        boolean mayReport = turnsLasting || !now.isBefore(reportedAt.plus(MIN_REPORT_INTERVAL));
        if (!blocked || !mayReport || reason.equals(obstacle)) {
            return Optional.empty();
        }
        obstacle = reason;
        reportedAt = now;
        return Optional.of(reason);
    }

    private void reset() {
        failingPhase = null;
        failures = 0;
        lasting = false;
        obstacle = null;
        reportedAt = Instant.MIN;
    }

    private static String task(Migration at) {
        return switch (at.phase()) {
            case DELETING -> "the old copy in " + at.source() + " cannot be deleted";
            case DROPPING -> "the copy in " + at.target() + " cannot be deleted";
            default -> "the item cannot be thawed in " + at.source();
        };
    }

    private static boolean cleansUp(Phase phase) {
        return deletes(phase) || phase == Phase.THAWING;
    }

    static boolean deletes(@Nullable Phase phase) {
        return phase == Phase.DELETING || phase == Phase.DROPPING;
    }

    /** Returns what blocks the clean-up, as it was last reported. */
    Optional<String> obstacle() {
        return Optional.ofNullable(obstacle);
    }

    /** Returns whether only a blocked deletion is left to do. */
    boolean isDeletionBlocked() {
        return obstacle != null && deletes(failingPhase);
    }

    /** Returns how many tries of the clean-up have failed in a row. */
    int failures() {
        return failures;
    }

    /** Returns how long to wait before the pending effect: not at all before its first try, and then twice as long each time. */
    Duration backoff(Migration at) {
        boolean failing = at.phase() == failingPhase;
        int tries = failing ? Math.max(failures, at.attempt()) : at.attempt();
        Backoff pauses = failing && lasting && deletes(at.phase()) ? BACKOFF_OF_REFUSED_DELETION : BACKOFF;
        return pauses.after(tries);
    }
}
