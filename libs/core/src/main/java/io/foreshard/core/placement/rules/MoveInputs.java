package io.foreshard.core.placement.rules;

import io.foreshard.core.placement.PlacementTime;
import io.foreshard.core.placement.RunProgress;
import io.foreshard.core.placement.prices.AccessCosts;
import io.foreshard.core.placement.prices.HorizonPlan;
import io.foreshard.core.placement.prices.RegionTable;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.Arrays;

/**
 * Describes the situation in which a run of one item may be followed, as numbers of order 1. It also remembers what nothing else needs: the item's finished
 * runs, the pace of its accesses, and how its earlier comparisons came out. Not thread-safe.
 */
public final class MoveInputs {

    /** Numbers of one move. */
    static final int COUNT = 26;

    private static final double HOUR_MILLIS = 3_600_000;
    private static final double DAY_MILLIS = 24 * HOUR_MILLIS;
    /** For a region that the item has not been asked for from before; a long absence. */
    private static final double NEVER_BEFORE = 5;

    private static final int MAX_EXPECTED_MOVES = 3;
    private static final double OUTCOME_FADE = 0.95;
    private static final double OUTCOME_PRIOR = 2;
    private static final int NONE = 255;

    // Of the finished runs, by region.
    private final float[] runs = new float[RegionTable.CAPACITY];
    private final float[] logLengths = new float[RegionTable.CAPACITY];
    private final long[] ends = new long[RegionTable.CAPACITY];

    private int last = NONE;
    private int beforeLast = NONE;
    private long lastLength;
    private long beforeLastLength;
    private long lastEnd;
    private long changes;

    /** Mean time between the latest accesses. */
    private float gapMillis;

    private long lastAccessMillis = PlacementTime.NEVER;

    /** What moving has cost more than staying in the item's own comparisons, faded like their number. */
    private double outcomeSum;

    private double outcomes;

    MoveInputs() {
        Arrays.fill(ends, PlacementTime.NEVER);
    }

    /** A run is over. */
    public void endRun(int region, long length, long endMillis) {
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
    void grow(RunIncrement increment) {
        if (lastAccessMillis != PlacementTime.NEVER) {
            gapMillis = (float) Math.max(0, increment.untilMillis() - lastAccessMillis) / increment.count();
        }
        lastAccessMillis = increment.untilMillis();
    }

    /** A comparison is over, in which moving has cost this much more than staying. */
    void bookOutcome(double difference) {
        outcomes = outcomes * OUTCOME_FADE + 1;
        outcomeSum = outcomeSum * OUTCOME_FADE + difference;
    }

    public boolean hasFinishedRun() {
        return changes > 0;
    }

    public FinishedRuns finishedRuns(int region) {
        return new FinishedRuns(
                (long) runs[region], Math.expm1(logLengths[region] / Math.max(1, runs[region])), ends[region]);
    }

    /** The region of the last finished run, or the given one. */
    int lastOr(int other) {
        return last == NONE ? other : last;
    }

    /** The index gets another region. */
    void forget(int region) {
        runs[region] = 0;
        logLengths[region] = 0;
        ends[region] = PlacementTime.NEVER;
        last = last == region ? NONE : last;
        beforeLast = beforeLast == region ? NONE : beforeLast;
    }

    /** Describes a move from a place to the region of the present run. The order of the numbers is part of the stored regression. */
    float[] of(VirtualPlacements virtual, RunProgress run, HorizonPlan plan, AccessCosts prices, int from) {
        int to = run.region();
        double all = virtual.visits();
        double there = virtual.visits(to);
        double here = virtual.visits(from);
        boolean toHome = to == virtual.mainRegion();
        double logLength = Math.log1p((double) run.length());
        double price = prices.move();
        double absentDays = Math.max(0, lastEnd - ends[to]) / DAY_MILLIS;
        double[] inputs = {
            1,
            one(toHome),
            one(from == virtual.mainRegion()),
            logLength,
            logLength * one(toHome),
            one(run.length() == 1),
            there / (all + 1),
            here / (all + 1),
            Math.log((there + 1) / (here + 1)),
            Math.log1p(runs[to]),
            Math.log1p(runs[from]),
            meanLogLength(to),
            meanLogLength(from),
            one(last == from),
            Math.log1p((double) lastLength),
            Math.log1p((double) beforeLastLength),
            one(beforeLast == to),
            Math.log1p(gapMillis / HOUR_MILLIS),
            Math.log1p(Math.max(0, run.lastMillis() - run.startMillis()) / HOUR_MILLIS),
            Math.log1p(all),
            changes / (all + 1),
            ends[to] == PlacementTime.NEVER ? NEVER_BEFORE : Math.log1p(absentDays),
            planned(plan, from, to, price),
            outcomeSum / (outcomes + OUTCOME_PRIOR) / price,
            prices.access(from, to),
            virtual.regret(from, to) / price
        };
        float[] rounded = new float[COUNT];
        for (int i = 0; i < COUNT; i++) {
            rounded[i] = (float) inputs[i];
        }
        return rounded;
    }

    /** Mean of {@code ln(1 + length)} of a region's runs, with two short ones as a start. */
    private double meanLogLength(int region) {
        return (logLengths[region] + 3) / (runs[region] + 2);
    }

    /** What the plan expects a move to cost against staying, in moves. */
    private static double planned(HorizonPlan plan, int from, int to, double price) {
        double moves = -plan.advantage(from, to) / price;
        return Math.max(-MAX_EXPECTED_MOVES, Math.min(MAX_EXPECTED_MOVES, moves));
    }

    private static double one(boolean value) {
        return value ? 1 : 0;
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
        out.writeDouble(outcomeSum);
        out.writeDouble(outcomes);
        out.writeLong(lastAccessMillis);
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
        outcomeSum = in.readDouble();
        outcomes = in.readDouble();
        lastAccessMillis = in.readLong();
    }
}
