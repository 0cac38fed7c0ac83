package io.foreshard.core.prefetch;

/**
 * What a fetch ahead of its request is worth, in milliseconds of waiting, with the probability p that the copy is asked for while it
 * is held:
 *
 * <pre>p · roundTrip − (1 − p) · wasted · roundTrip − bytes / bytesPerMilli</pre>
 *
 * <p>A copy that is used saves its reader the round trip; one that is not has cost the home and the link about what a request costs
 * them, counted as a share of one; and bytes cost in any case. So the value rises with the probability, and falls with the size. A
 * positive value also rises with the distance. Immutable.
 *
 * @param wasted what a fetch in vain costs, as a share of its round trip, at least 0
 * @param bytesPerMilli bytes that cost as much as a millisecond of waiting, above 0
 */
public record FetchValue(double wasted, double bytesPerMilli) {

    public FetchValue {
        if (!(wasted >= 0 && Double.isFinite(wasted))) {
            throw new IllegalArgumentException("wasted " + wasted + ": expected a number from 0");
        }
        if (!(bytesPerMilli > 0)) {
            throw new IllegalArgumentException("bytesPerMilli " + bytesPerMilli + ": expected above 0");
        }
    }

    /** With the defaults, a small item is prefetched when a read is at least 48 % likely, and 1 MB from 100 ms away never is. */
    public static FetchValue defaults() {
        return new FetchValue(0.9, 10_000);
    }

    /** @param probability in [0, 1] */
    public double millis(double probability, double roundTripMillis, long bytes) {
        return (probability - (1 - probability) * wasted) * roundTripMillis - bytes / bytesPerMilli;
    }

    public boolean isWorthIt(double probability, double roundTripMillis, long bytes) {
        return millis(probability, roundTripMillis, bytes) > 0;
    }
}
