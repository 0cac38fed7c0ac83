package io.foreshard.core.mobility;

import io.foreshard.core.window.PackedInput;
import io.foreshard.core.window.PackedOutput;

/**
 * Measures how many round trips a remote access of one item takes. A {@code GET} takes one, while a page that runs several statements on a distant table group
 * takes four or five.
 *
 * <p>The estimate is the latency of remote accesses, less that of local ones, divided by the round trip to the home. It remembers about the last hundred
 * accesses of each kind. It is never below 1, because a cache that hides the distance today may miss tomorrow.
 * Answers that the log attributes to a cache are not measured. Not thread-safe.
 */
final class AccessPrice {

    /** A slower access is taken to have waited for something else than the distance. */
    static final double MAX_ROUND_TRIPS = 20;

    private static final double MEMORY_ACCESSES = 100;

    /** The assumption of one round trip counts as much as this many accesses. */
    private static final double PRIOR_ACCESSES = 1;

    private float localAccesses;
    private float localMillis;
    private float remoteAccesses;
    private float remoteMillis;
    private float roundTripMillis;

    /** @param distanceMillis the round trip between the accesses' region and the home, 0 for local accesses */
    void measure(long accesses, double meanMillis, double distanceMillis) {
        if (distanceMillis == 0) {
            double weight = accesses / (localAccesses + (double) accesses);
            localMillis += (float) (weight * (meanMillis - localMillis));
            localAccesses = (float) Math.min(MEMORY_ACCESSES, localAccesses + (double) accesses);
        } else {
            double weight = accesses / (remoteAccesses + (double) accesses);
            double plausible = Math.min(meanMillis, localMillis + MAX_ROUND_TRIPS * distanceMillis);
            remoteMillis += (float) (weight * (plausible - remoteMillis));
            roundTripMillis += (float) (weight * (distanceMillis - roundTripMillis));
            remoteAccesses = (float) Math.min(MEMORY_ACCESSES, remoteAccesses + (double) accesses);
        }
    }

    /** Returns a number from 1 to {@value #MAX_ROUND_TRIPS}. */
    double roundTripsPerAccess() {
        if (remoteAccesses == 0) {
            return 1;
        }
        double measured = (remoteMillis - localMillis) / roundTripMillis;
        double shrunk = (remoteAccesses * measured + PRIOR_ACCESSES) / (remoteAccesses + PRIOR_ACCESSES);
        return Math.max(1, Math.min(MAX_ROUND_TRIPS, shrunk));
    }

    void writeTo(PackedOutput out) {
        out.flag(localAccesses > 0);
        if (localAccesses > 0) {
            out.float32(localAccesses);
            out.float32(localMillis);
        }
        out.flag(remoteAccesses > 0);
        if (remoteAccesses > 0) {
            out.float32(remoteAccesses);
            out.float32(remoteMillis);
            out.float32(roundTripMillis);
        }
    }

    void readFrom(PackedInput in) {
        if (in.flag()) {
            localAccesses = (float) in.float32();
            localMillis = (float) in.float32();
        }
        if (in.flag()) {
            remoteAccesses = (float) in.float32();
            remoteMillis = (float) in.float32();
            roundTripMillis = (float) in.float32();
        }
    }
}
