package io.foreshard.core.access;

import java.time.Duration;

/**
 * Decides whether a copy may answer a bounded read after its home has failed, like HTTP's {@code stale-if-error} (RFC 5861). Immutable.
 *
 * @param staleness the second, longer bound
 */
public record StaleIfError(Staleness staleness) {

    public StaleIfError(Duration bound, Duration clockSkew) {
        this(new Staleness(bound, clockSkew));
    }

    /** How the read at the home has ended. */
    public enum Failure {
        /** The home could not be reached, or has not answered in time. */
        SILENCE,
        /** The read was held up on its way, as happens both with a busy home and with a silent one. */
        DELAY,
        /** The item is moving or being erased, or its home has reported an error. */
        REFUSAL
    }

    /** What the latest ping of the copy's home has found. */
    public enum Ping {
        ANSWERED,
        FAILED
    }

    /**
     * What is known about a copy. Times are clock milliseconds.
     *
     * @param currentAtMillis the latest time at which it is proven to have been the item's state
     * @param endMillis when its value ends, which is in the past for a copy without a value
     * @param isSuperseded whether a later state of the item, or the beginning of its move, has arrived
     * @param isAllowed whether the policies are known and allow it in this region
     * @param clocksAgree whether its times can be compared with the clock here
     */
    public record Evidence(
            long currentAtMillis, long endMillis, boolean isSuperseded, boolean isAllowed, boolean clocksAgree) {}

    public boolean allows(Failure failure, Ping ping, Evidence copy, long nowMillis) {
        return isUnreachable(failure, ping) && copy.isAllowed() && !copy.isSuperseded() && isInTime(copy, nowMillis);
    }

    private static boolean isUnreachable(Failure failure, Ping ping) {
        return switch (failure) {
            case SILENCE -> true;
            case DELAY -> ping == Ping.FAILED;
            case REFUSAL -> false;
        };
    }

    /** The home's clock decides about an expiry. It cannot be asked now, so it is taken to be as far ahead as it may be. */
    private boolean isInTime(Evidence copy, long nowMillis) {
        return copy.clocksAgree()
                && staleness.isPossible(copy.currentAtMillis(), nowMillis)
                && copy.currentAtMillis() >= staleness.oldestMillis(nowMillis)
                && copy.endMillis() > nowMillis + staleness.clockSkew().toMillis();
    }
}
