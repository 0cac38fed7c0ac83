package io.foreshard.runtime;

import io.github.resilience4j.core.IntervalFunction;
import java.time.Duration;

/** Pauses that double with each attempt up to a limit, in whole milliseconds. Immutable. */
public final class Backoff {

    /** The library iterates over the attempts, and this many doublings of a millisecond exceed every limit. */
    private static final int MAX_ATTEMPTS = 40;

    private final IntervalFunction millis;

    private Backoff(IntervalFunction millis) {
        this.millis = millis;
    }

    public static Backoff doubling(Duration first, Duration max) {
        return new Backoff(
                IntervalFunction.ofExponentialBackoff(Math.max(1, first.toMillis()), 2, Math.max(1, max.toMillis())));
    }

    /** The pause does not grow, for work that must resume as soon as it can. */
    public static Backoff constant(Duration pause) {
        return doubling(pause, pause);
    }

    /** Returns the pause after this many futile attempts in a row, which is zero if there was none. */
    public Duration after(long attempts) {
        return attempts < 1 ? Duration.ZERO : Duration.ofMillis(millis.apply((int) Math.min(attempts, MAX_ATTEMPTS)));
    }
}
