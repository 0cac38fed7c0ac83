package io.foreshard.core.placement.rules;

import io.foreshard.core.placement.prices.AccessCosts;
import java.time.Duration;

/**
 * Recognizes an item that several regions use at the same time. Its accesses change their region far more often than those of any traveller, and following them
 * never pays. If it taught the other items with every change, one such item would make all of them wait. Not thread-safe.
 */
final class Contention {

    /** A short run from which another region takes over later than this is a short visit, and other items have those too. */
    private static final long MAX_TURN_MILLIS = Duration.ofHours(1).toMillis();

    /** Nights and chance bring some longer runs, so the contention is over only after so many of them in a row. */
    private static final int CALM_RUNS = 6;

    private int runsLeft;

    /**
     * Books a finished run.
     *
     * @param turnMillis from its first access to the first access of the next run
     */
    void endRun(long length, long turnMillis, AccessCosts prices) {
        // To follow a run and return costs two moves, and the access that causes each of them.
        boolean tooShortToFollow = length < 2 * (prices.move() + 1) || turnMillis < 2 * prices.moveMillis();
        runsLeft = tooShortToFollow && turnMillis < MAX_TURN_MILLIS ? CALM_RUNS : Math.max(0, runsLeft - 1);
    }

    boolean isPresent() {
        return runsLeft > 0;
    }

    /** Returns the state in three bits, which are 0 without contention. */
    int toBits() {
        return runsLeft;
    }

    void restore(int bits) {
        runsLeft = bits;
    }
}
