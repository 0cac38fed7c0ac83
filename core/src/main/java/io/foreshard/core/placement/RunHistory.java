package io.foreshard.core.placement;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.Arrays;

/** The runs of one item so far: by region, and the last two. Not thread-safe. */
final class RunHistory {

    private static final int NONE = 255;

    private final float[] runs = new float[RegionTable.CAPACITY];
    private final float[] logLengths = new float[RegionTable.CAPACITY];
    private final long[] ends = new long[RegionTable.CAPACITY];
    private int last = NONE;
    private int beforeLast = NONE;
    private long lastLength;
    private long beforeLastLength;
    private long lastEnd;
    private long changes;
    private float gapMillis;

    RunHistory() {
        Arrays.fill(ends, ItemPlacement.NEVER);
    }

    /** A run is over. */
    void end(int region, long length, long endMillis) {
        runs[region]++;
        logLengths[region] += (float) Math.log1p((double) length);
        ends[region] = endMillis;
        beforeLast = last;
        beforeLastLength = lastLength;
        last = region;
        lastLength = length;
        lastEnd = endMillis;
        changes++;
    }

    /** The present run has grown. */
    void grow(Growth growth) {
        long from = growth.before() == 0 && lastEnd > 0 ? Math.min(lastEnd, growth.untilMillis()) : growth.fromMillis();
        gapMillis = (float) ((growth.untilMillis() - from) / Math.max(1, growth.count()));
    }

    /** Finished runs from a region. */
    double runs(int region) {
        return runs[region];
    }

    /** Mean of {@code ln(1 + length)} of a region's runs, with two short ones as a start. */
    double meanLogLength(int region) {
        return (logLengths[region] + 3) / (runs[region] + 2);
    }

    /** Whether the last finished run was from there. */
    boolean wasLast(int region) {
        return last == region;
    }

    boolean wasBeforeLast(int region) {
        return beforeLast == region;
    }

    /** The region of the last finished run, or the given one. */
    int lastOr(int other) {
        return last == NONE ? other : last;
    }

    long lastLength() {
        return lastLength;
    }

    long beforeLastLength() {
        return beforeLastLength;
    }

    long changes() {
        return changes;
    }

    /** Mean time between the latest accesses. */
    double gapMillis() {
        return gapMillis;
    }

    boolean known(int region) {
        return ends[region] != ItemPlacement.NEVER;
    }

    /** From the end of a region's last run to the end of the last run of all. */
    long absence(int region) {
        return lastEnd - ends[region];
    }

    /** The index gets another region. */
    void forget(int region) {
        runs[region] = 0;
        logLengths[region] = 0;
        ends[region] = ItemPlacement.NEVER;
        last = last == region ? NONE : last;
        beforeLast = beforeLast == region ? NONE : beforeLast;
    }

    void writeTo(DataOutput out) throws IOException {
        for (int i = 0; i < runs.length; i++) {
            out.writeFloat(runs[i]);
            out.writeFloat(logLengths[i]);
            out.writeLong(ends[i]);
        }
        out.writeByte(last);
        out.writeByte(beforeLast);
        out.writeLong(lastLength);
        out.writeLong(beforeLastLength);
        out.writeLong(lastEnd);
        out.writeLong(changes);
        out.writeFloat(gapMillis);
    }

    void readFrom(DataInput in) throws IOException {
        for (int i = 0; i < runs.length; i++) {
            runs[i] = in.readFloat();
            logLengths[i] = in.readFloat();
            ends[i] = in.readLong();
        }
        last = in.readUnsignedByte();
        beforeLast = in.readUnsignedByte();
        lastLength = in.readLong();
        beforeLastLength = in.readLong();
        lastEnd = in.readLong();
        changes = in.readLong();
        gapMillis = in.readFloat();
    }
}
