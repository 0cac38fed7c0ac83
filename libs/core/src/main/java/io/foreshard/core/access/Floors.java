package io.foreshard.core.access;

import io.foreshard.core.store.ForgettingRules;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Predicate;

/**
 * The oldest state of each item that this process may still serve: the highest one that it has returned, written or been
 * notified of. It decides which fill and which foreign copy may be used, so that an invalidation between read and fill
 * wins, reads are monotonic, and own writes stay visible, for all connections of the process and with bounded memory.
 *
 * <p>Items share buckets by hash. A bucket knows its latest items exactly; of those that were evicted only until when any
 * of them was raised. That makes it cautious: for those a copy must have been read later. Thread-safe, lock-free.
 */
public final class Floors {

    private static final int MAX_IN_BUCKET = 4;
    private static final long NO_TOKEN = -1;

    /** How far clocks may differ when a copy read elsewhere is compared with a time seen here. */
    private final long clockSkewMillis;

    private final int inBucket;
    private final AtomicReferenceArray<FloorBucket> buckets;

    /**
     * @param items known exactly at most, a power of two; about 115 bytes each
     * @param clockSkewMillis of the writers of foreign copies
     */
    public Floors(int items, long clockSkewMillis) {
        if (Integer.bitCount(items) != 1) {
            throw new IllegalArgumentException(items + " items: expected a power of two");
        }
        this.inBucket = Math.min(items, MAX_IN_BUCKET);
        FloorBucket[] empty = new FloorBucket[items / inBucket];
        Arrays.fill(empty, FloorBucket.EMPTY);
        this.buckets = new AtomicReferenceArray<>(empty);
        this.clockSkewMillis = clockSkewMillis;
    }

    /** Take it before reading what is to be filled. */
    public long token(long item) {
        return buckets.get(place(item)).changes();
    }

    /** The item was written: from now on nothing below this state is served. */
    public void raise(long item, ItemVersion itemVersion, long nowMillis) {
        Floor floor = buckets.get(place(item)).find(item);
        if (floor != null && !floor.itemVersion().mayPrecede(itemVersion)) {
            return; // most are known: every cache hit reports its state
        }
        change(item, itemVersion, nowMillis, false, NO_TOKEN);
    }

    /**
     * The home answered this state to a read or a write; nothing below it is served from now on. Only what began after a
     * {@link #close} ends it.
     *
     * @param token taken before the home was asked
     */
    public void confirm(long item, ItemVersion itemVersion, long nowMillis, long token) {
        change(item, itemVersion, nowMillis, false, token);
    }

    /**
     * The home at this epoch is about to change: its change log vouches no longer, so what was read before now is not to
     * be used, whatever its version.
     */
    public void close(long item, ItemVersion itemVersion, long nowMillis) {
        change(item, itemVersion, nowMillis, true, NO_TOKEN);
    }

    /** Whether what was read at the home after the token was taken may be kept. */
    public boolean admitsFill(long item, ItemVersion itemVersion, long token) {
        FloorBucket bucket = buckets.get(place(item));
        Floor floor = bucket.find(item);
        return floor == null ? bucket.hasForgottenNothingSince(token) : floor.admitsFill(itemVersion, token);
    }

    /** Whether a copy that another process read from the home at {@code asOfMillis} may be used. */
    public boolean admitsCopy(long item, ItemVersion itemVersion, long asOfMillis) {
        FloorBucket bucket = buckets.get(place(item));
        long readAtMillis = asOfMillis - clockSkewMillis;
        Floor floor = bucket.find(item);
        return floor == null
                ? readAtMillis >= bucket.forgottenUntilMillis()
                : floor.admitsCopy(itemVersion, readAtMillis);
    }

    /** Whether a copy is known to be outdated. Unlike {@link #admitsCopy}, this does not count what was forgotten against it. */
    public boolean supersedes(long item, ItemVersion itemVersion, long asOfMillis) {
        Floor floor = buckets.get(place(item)).find(item);
        return floor != null && floor.supersedes(itemVersion, asOfMillis - clockSkewMillis);
    }

    /** Evicts the keys that have had no record, or a closed home, since before this time. Most have ended, and would otherwise fill all buckets. */
    public void evictEnded(long beforeMillis) {
        Predicate<Floor> hasEnded = floor -> floor.atMillis() < beforeMillis
                && (floor.closed()
                        || !ForgettingRules.hasRecord(floor.itemVersion().version()));
        for (int place = 0; place < buckets.length(); place++) {
            buckets.updateAndGet(place, bucket -> bucket.without(hasEnded));
        }
    }

    private void change(long item, ItemVersion itemVersion, long nowMillis, boolean closed, long token) {
        int place = place(item);
        while (true) {
            FloorBucket current = buckets.get(place);
            FloorBucket next = current.changed(item, itemVersion, nowMillis, closed, token, inBucket);
            if (next == current || buckets.compareAndSet(place, current, next)) {
                return;
            }
        }
    }

    private int place(long item) {
        return (int) item & (buckets.length() - 1);
    }
}
