package io.foreshard.core.placement;

import io.foreshard.core.placement.prices.AccessCosts;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;

/** How much of an item's runs has been taken in already, so that repeats and gaps in the records do no harm. */
public final class RunProgress {

    private static final int NONE = 255;

    // The bits of a stored byte.
    private static final int ENDED = 1;
    private static final int SINGLE_READ = 2;

    private int region = NONE;
    private long startMillis = PlacementTime.NEVER;
    private long lastMillis = PlacementTime.NEVER;
    private long length;
    private boolean ended;
    private boolean singleRead;

    /** Whether there has been a run at all. */
    boolean known() {
        return region != NONE;
    }

    /** Index of the region of the current run; only if {@link #known}. */
    public int region() {
        return region;
    }

    boolean comesFrom(int index) {
        return region == index;
    }

    public long startMillis() {
        return startMillis;
    }

    public long lastMillis() {
        return lastMillis;
    }

    public long length() {
        return length;
    }

    /** Returns whether the latest access is one of the {@link SingleReads}. */
    public boolean endsWithSingleRead() {
        return known() && singleRead;
    }

    void endWithSingleRead(boolean isSingleRead) {
        singleRead = isSingleRead;
    }

    /** Returns whether the run is not worth a move so far. */
    boolean isShort(AccessCosts prices) {
        return length < prices.move() || endsWithSingleRead();
    }

    boolean isSameRun(int otherRegion, long otherStartMillis) {
        return region == otherRegion && startMillis == otherStartMillis;
    }

    /** Returns whether the record of a run is older than what is known. A run that began before the current one, but has outlasted it, is news. */
    boolean hasPassed(long otherStartMillis, long otherLastMillis) {
        return known()
                && (otherLastMillis < lastMillis || (otherLastMillis == lastMillis && otherStartMillis < startMillis));
    }

    void set(int newRegion, long newStartMillis, long newLastMillis, long newLength) {
        region = newRegion;
        startMillis = newStartMillis;
        lastMillis = newLastMillis;
        length = newLength;
        ended = false;
    }

    /** The run is over; whether that was unknown. */
    boolean end(int endedRegion, long endedStartMillis, long endMillis, long finalLength) {
        boolean known = ended && isSameRun(endedRegion, endedStartMillis);
        set(endedRegion, endedStartMillis, endMillis, finalLength);
        ended = true;
        return !known;
    }

    /** The index gets another region. */
    void forget(int index) {
        if (region == index) {
            region = NONE;
            length = 0;
        }
    }

    void writeTo(DataOutput out) throws IOException {
        out.writeByte(region);
        out.writeLong(startMillis);
        out.writeLong(lastMillis);
        out.writeLong(length);
        out.writeByte((ended ? ENDED : 0) | (singleRead ? SINGLE_READ : 0));
    }

    void readFrom(DataInput in) throws IOException {
        set(in.readUnsignedByte(), in.readLong(), in.readLong(), in.readLong());
        int flags = in.readUnsignedByte();
        ended = (flags & ENDED) != 0;
        singleRead = (flags & SINGLE_READ) != 0;
    }
}
