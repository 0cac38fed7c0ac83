package io.foreshard.core.access;

/**
 * Tracks how far this process has followed one partition's change log in one Kafka partition. If the log shows no change of an item since a copy was read,
 * that copy is as fresh as the watermark. The comparison needs clocks that agree, so the watermark also knows how the partition's clock differs from that of
 * this process.
 *
 * <p>Thread-safe: one thread writes each value, and any number read. Times are clock milliseconds, and start at "never".
 */
public final class Watermark {

    /** This watermark vouches for no copy. It serves items that no change log covers, and must never be advanced. */
    public static final Watermark NONE = new Watermark();

    private volatile long followedSinceMillis = Long.MAX_VALUE;
    private volatile long completeUntilMillis = Long.MIN_VALUE;

    private volatile long storeAheadMillis;
    private volatile boolean clocksAgree = true;

    /**
     * Records how the partition's clock differs from that of this process.
     *
     * @param aheadMillis negative if the partition's clock is behind
     * @param agree false if the difference is too large for any copy to be trusted
     */
    public void compareClocks(long aheadMillis, boolean agree) {
        storeAheadMillis = aheadMillis;
        clocksAgree = agree;
    }

    /** Takes the difference of the clocks from another watermark of the same partition. */
    public void compareClocksAs(Watermark other) {
        compareClocks(other.storeAheadMillis, other.clocksAgree);
    }

    /** Returns whether the clocks agree well enough for other processes to use the times of this one. */
    public boolean clocksAgree() {
        return clocksAgree;
    }

    /** Returns what the partition's clock shows when that of this process shows {@code nowMillis}. */
    public long storeMillis(long nowMillis) {
        return nowMillis + storeAheadMillis;
    }

    /** Records that earlier changes may have been missed, and that every later one will be seen. */
    public void followFrom(long nowMillis) {
        followedSinceMillis = nowMillis;
    }

    /** Records that all changes up to this moment have been seen. The watermark never goes back. */
    public void advance(long untilMillis) {
        if (untilMillis > completeUntilMillis) {
            completeUntilMillis = untilMillis;
        }
    }

    /** Returns how far the log is known to be complete, or {@link Long#MIN_VALUE} before the first heartbeat. */
    public long completeUntilMillis() {
        return completeUntilMillis;
    }

    /** Returns whether a copy that was read at {@code asOfMillis} is known to be no older than {@code oldestMillis}. */
    public boolean vouchesFor(long asOfMillis, long oldestMillis) {
        return clocksAgree
                && (asOfMillis >= oldestMillis
                        || (completeUntilMillis >= oldestMillis && asOfMillis >= followedSinceMillis));
    }
}
