package io.foreshard.core.store;

import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * What a client knows of a store's clock from answers that carry its time: the store looked at its clock between question and answer
 * (Cristian's algorithm). Of recent answers the quickest counts. One that contradicts it shows that the store's clock was set. Thread-safe.
 */
public final class StoreClock {

    /** Of a store whose answers carry no time. */
    public static final StoreClock UNKNOWN = new StoreClock();

    private static final long RECENT_NANOS = 60_000_000_000L;
    private static final long NANOS_PER_MILLI = 1_000_000;

    /** Two clocks drift apart by at most a ten-thousandth; most hosts do ten times better. */
    private static final long DRIFT = 10_000;

    /** Clocks that agree may show different whole milliseconds. */
    private static final long ROUNDING_MILLIS = 1;

    private volatile @Nullable Answer best;

    private record Answer(long storeMillis, long sentNanos, long receivedNanos) {

        long roundTripNanos() {
            return receivedNanos - sentNanos;
        }

        Reading at(long nanos) {
            long since = nanos - sentNanos - roundTripNanos() / 2;
            long error = roundTripNanos() / 2 + Math.abs(nanos - receivedNanos) / DRIFT;
            return new Reading(storeMillis + since / NANOS_PER_MILLI, 1 + error / NANOS_PER_MILLI);
        }
    }

    /**
     * The store's time now.
     *
     * @param errorMillis by how much it may be wrong, either way
     */
    public record Reading(long millis, long errorMillis) {

        boolean contradicts(Reading other) {
            return Math.abs(millis - other.millis) > errorMillis + other.errorMillis;
        }
    }

    /** An answer that carries the store's time; the others are of the caller's monotonic clock. */
    public void answered(long storeMillis, long sentNanos, long receivedNanos) {
        Answer answer = new Answer(storeMillis, sentNanos, receivedNanos);
        Answer held = best;
        boolean isBetter = held == null
                || answer.roundTripNanos() <= held.roundTripNanos()
                || receivedNanos - held.receivedNanos() > RECENT_NANOS
                || answer.at(receivedNanos).contradicts(held.at(receivedNanos));
        if (isBetter) {
            best = answer;
        }
    }

    /**
     * Returns the time by which to date what was asked of the store. It is the caller's own, unless the store's clock shows that to be ahead: then it is the
     * earliest that the store's clock can have shown. A copy that was dated in the future would look young long after the caller's clock has been corrected.
     *
     * @param ownMillis what the caller's clock showed when it asked
     * @param nanos what its monotonic clock showed just after that
     */
    public long notAhead(long ownMillis, long nanos) {
        return at(nanos)
                .filter(store -> ownMillis > store.millis() + store.errorMillis() + ROUNDING_MILLIS)
                .map(store -> store.millis() - store.errorMillis())
                .orElse(ownMillis);
    }

    /** Returns what the store's clock has shown at this time of the caller's monotonic clock. Before the first answer it is 0, so that every deadline has passed. */
    public long millisAt(long nanos) {
        return at(nanos).map(Reading::millis).orElse(0L);
    }

    /** Returns the earliest that the store's clock can show at this time of the caller's monotonic clock, or 0 before the first answer. */
    public long earliestAt(long nanos) {
        return at(nanos).map(store -> store.millis() - store.errorMillis()).orElse(0L);
    }

    /** Empty until the first answer. */
    public Optional<Reading> at(long nanos) {
        return Optional.ofNullable(best).map(answer -> answer.at(nanos));
    }
}
