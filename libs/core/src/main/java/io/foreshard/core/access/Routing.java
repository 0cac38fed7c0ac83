package io.foreshard.core.access;

import io.foreshard.core.Home;
import io.foreshard.core.store.Refusal;
import io.foreshard.core.store.StoreException;
import java.time.Duration;
import java.util.Optional;

/**
 * Decides where an operation goes after a store has refused it or failed. It is immutable, so the caller counts attempts and time.
 *
 * @param freezeWait how long an operation waits in all for an item whose home is changing
 * @param deadline the time after which no further attempt is made, whatever the cause
 * @param firstPause the pause before the second look at the map, and before a failed call is repeated; it doubles from then on
 * @param maxPause the longest pause between two attempts
 */
public record Routing(Duration freezeWait, Duration deadline, Duration firstPause, Duration maxPause) {

    private static final int MAX_DOUBLINGS = 20;

    /** Between nearby stores, most moves take this long from the freeze to the commit. */
    private static final long MIN_LOOK_MILLIS = 10;

    /** A write has to ask again within the pause between two reservations of its key. */
    private static final long MAX_RESERVED_PAUSE_MILLIS = 20;

    /** A store that names the next home is followed immediately this often; a longer chain is treated as confusion. */
    static final int MAX_HOPS = 8;

    /** What to do next. */
    public sealed interface Step {
        /** Ask this home immediately. */
        record AskHome(Home home) implements Step {}

        /**
         * Read the map again after the pause, and ask the home it names.
         *
         * @param isOutdated whether what the process knows of the map does not count
         */
        record AskMap(long pauseMillis, boolean isOutdated) implements Step {
            public AskMap(long pauseMillis) {
                this(pauseMillis, pauseMillis == 0);
            }
        }

        /** Repeat the operation at the same home after the pause. */
        record Repeat(long pauseMillis) implements Step {}

        record GiveUp(Reason reason) implements Step {}
    }

    /** Why an operation was given up. */
    public enum Reason {
        /** Its home was changing all the time: the client should try again. */
        MOVING,
        /** The home does not answer. */
        UNREACHABLE,
        /** A write may or may not have happened. */
        UNKNOWN,
        /** The home refuses work for now. */
        OVERLOADED,
        /** The home cannot do it, and a retry does not help. */
        BROKEN
    }

    /**
     * @param asked the home that refused
     * @param attempt 1 for the first
     * @param elapsedMillis since the operation began
     */
    public Step afterRefusal(Refusal refusal, Home asked, int attempt, long elapsedMillis) {
        Optional<Home> named = refusal instanceof Refusal.Stale stale ? Optional.of(stale.home()) : Optional.empty();
        if (named.isPresent() && named.get().epoch() > asked.epoch() && attempt <= MAX_HOPS) {
            return new Step.AskHome(named.get());
        }
        if (elapsedMillis >= Math.min(freezeWait.toMillis(), deadline.toMillis())) {
            return new Step.GiveUp(Reason.MOVING);
        }
        if (refusal instanceof Refusal.Reserved) {
            return new Step.Repeat(Math.min(bounded(elapsedMillis / 4), MAX_RESERVED_PAUSE_MILLIS));
        }
        if (refusal instanceof Refusal.NotReady) {
            // The last copy is on its way there, and was sent before the map could name that home.
            // If it takes this long, the item may have been retired, after which the map names a lower epoch.
            long pause = bounded(elapsedMillis / 4);
            return elapsedMillis < freezeWait.toMillis() / 2
                    ? new Step.Repeat(pause)
                    : new Step.AskMap(pause, /* isOutdated= */ true);
        }
        if (attempt == 1 && !(refusal instanceof Refusal.Frozen)) {
            return new Step.AskMap(0);
        }
        return new Step.AskMap(named.isPresent() ? pauseMillis(attempt) : whileMovingMillis(elapsedMillis));
    }

    /**
     * Returns whether a home is worth asking after a look at the map. The home that refused is left alone for three times as long as its answer took, which is
     * about what a move takes until its commit, and for a quarter of {@code freezeWait} at most. The map reports a commit sooner than another refused round
     * trip would. Afterwards that home is asked again, because an abort leaves the map unchanged.
     *
     * @param refused the home that refused last
     * @param named the home that the map names now
     */
    public boolean isWorthAsking(Home refused, Home named, long answerTookNanos, long sinceRefusalNanos) {
        return !named.equals(refused) || sinceRefusalNanos >= Math.min(3 * answerTookNanos, freezeWait.toNanos() / 4);
    }

    /** Returns the step after a failure. Whether a write may be repeated depends on its {@link WriteAttempts} too. */
    public Step afterFailure(StoreException.Code code, int attempt, long elapsedMillis) {
        boolean worthIt = code.isRetryable() && (code != StoreException.Code.UNREACHABLE || attempt == 1);
        long pause = pauseMillis(attempt);
        if (worthIt && elapsedMillis + pause < deadline.toMillis()) {
            return new Step.Repeat(pause);
        }
        return new Step.GiveUp(reasonOf(code));
    }

    /**
     * Returns the time between two reads of the map while an item's home is changing. Few reads are needed, because the watch usually reports the commit
     * first, and they take etcd's time from the executor.
     */
    public long whileMovingMillis(long elapsedMillis) {
        return bounded(Math.max(MIN_LOOK_MILLIS, 2 * elapsedMillis));
    }

    private long pauseMillis(int attempt) {
        return bounded(firstPause.toMillis() << Math.min(attempt - 1, MAX_DOUBLINGS));
    }

    private long bounded(long pauseMillis) {
        return Math.min(Math.max(pauseMillis, firstPause.toMillis()), maxPause.toMillis());
    }

    private static Reason reasonOf(StoreException.Code code) {
        return switch (code) {
            case UNREACHABLE -> Reason.UNREACHABLE;
            case OUTCOME_UNKNOWN -> Reason.UNKNOWN;
            case OVERLOADED -> Reason.OVERLOADED;
            case BROKEN -> Reason.BROKEN;
        };
    }
}
