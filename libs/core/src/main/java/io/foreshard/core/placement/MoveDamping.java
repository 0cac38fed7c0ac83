package io.foreshard.core.placement;

import io.foreshard.core.Region;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Keeps data that several regions use at once from commuting, as route flap damping does for routes (RFC 2439).
 *
 * <p>A move that begins within a minute of the one before starts the damping. Damped data moves only to a region that has been its only user for a while, or
 * that has clearly most of the recent accesses, so it is not stranded with a minor user. Times are event time. Not thread-safe.
 */
final class MoveDamping {

    private static final long FLAP_MILLIS = 60_000;
    private static final double HALF_LIFE_MILLIS = 20_000;

    /** The damping ends when the accesses have not changed their region for this long. */
    private static final long CALM_MILLIS = 120_000;

    /** A run that has accesses for this long is a stay, and no burst. */
    private static final long STAY_MILLIS = 25_000;

    /** Once the data has moved in spite of the damping, a stay must also be this much longer than the quick turns before it. */
    private static final double STAY_PER_TURN = 1.25;

    /** The target needs this many times the accesses of all other regions, however many runs have shown that. */
    private static final double MIN_ODDS = 1.5;

    /**
     * The odds rise by this number divided by the recent runs, because chance can give one region most of a few bursts. For two regions that send a burst every
     * few seconds, the target needs about four fifths, which is five standard deviations above an even share.
     */
    private static final double ODDS_OF_ONE_RUN = 30;

    /** Two bursts that overlap take many turns, and show no more than two that do not. A shorter run therefore counts only in part. */
    private static final double MIN_TURN_MILLIS = 500;

    /** Holds the faded accesses as of {@link #bookedMillis}. */
    private final Map<Region, Double> accesses = new TreeMap<>();

    /** The moves that have followed another one quickly, up to 2. The data is damped if there was one. */
    private int flaps;

    private long movedMillis = PlacementTime.NEVER;
    private long bookedMillis = PlacementTime.NEVER;

    /** The faded number of runs as of {@link #runStartMillis}. */
    private double runs;

    /** The time from the start of the previous run to that of the present one. */
    private long turnMillis;

    private long earlierTurnMillis;

    private @Nullable Region runRegion;
    private long runStartMillis = PlacementTime.NEVER;

    /** When the damping ends, by the planner's time, which is ahead of the accesses of a late log. */
    private long endMillis = PlacementTime.NEVER;

    /** Books a move to another region that has just ended. */
    void moved(long beginMillis, long nowMillis) {
        endIfDue(beginMillis);
        if (flaps > 0 || beginMillis - movedMillis < FLAP_MILLIS) {
            flaps = Math.min(2, flaps + 1);
        }
        movedMillis = nowMillis;
        endMillis = nowMillis + CALM_MILLIS;
    }

    /** Books accesses that are spread evenly over a time. */
    void book(Region region, long count, long fromMillis, long untilMillis, long nowMillis) {
        endIfDue(nowMillis);
        if (isIdle()) {
            return;
        }
        if (untilMillis > bookedMillis) {
            double kept = Math.exp(-decay(untilMillis - bookedMillis));
            accesses.replaceAll((any, weight) -> weight * kept);
            bookedMillis = untilMillis;
        }
        double spread = decay(untilMillis - fromMillis);
        accesses.merge(region, spread > 0 ? -count * Math.expm1(-spread) / spread : count, Double::sum);
        if (!region.equals(runRegion)) {
            earlierTurnMillis = turnMillis;
            turnMillis = Math.max(0, fromMillis - runStartMillis);
            runs = Math.min(1, turnMillis / MIN_TURN_MILLIS) + runs * Math.exp(-decay(turnMillis));
            runRegion = region;
            runStartMillis = Math.max(runStartMillis, fromMillis);
            endMillis = flaps > 0 ? Math.max(endMillis, nowMillis + CALM_MILLIS) : endMillis;
        }
    }

    /** Drops the accesses of a region, because they have turned out not to need the home. */
    void discount(Region region) {
        accesses.remove(region);
    }

    /** Returns why the data may not move there now, or empty if it may. */
    Optional<Obstacle> obstacle(Region target, long nowMillis) {
        long shorterTurnMillis = Math.min(turnMillis, earlierTurnMillis);
        boolean takesTurns = flaps > 1 && shorterTurnMillis < FLAP_MILLIS;
        double stayMillis = Math.max(STAY_MILLIS, takesTurns ? STAY_PER_TURN * shorterTurnMillis : 0);
        boolean stays = target.equals(runRegion) && bookedMillis - runStartMillis >= stayMillis;
        if (flaps == 0 || nowMillis >= endMillis || stays) {
            return Optional.empty();
        }
        double all = accesses.values().stream().mapToDouble(Double::doubleValue).sum();
        double share = all > 0 ? accesses.getOrDefault(target, 0.0) / all : 0;
        double odds = MIN_ODDS + ODDS_OF_ONE_RUN / Math.max(1, runs);
        double needed = odds / (1 + odds);
        if (share >= needed) {
            return Optional.empty();
        }
        String text = "several regions use it at once, and " + target + " has " + Math.round(100 * share)
                + " % of the recent accesses; it moves at " + Math.round(100 * needed)
                + " %, or when the other regions fall silent";
        return Optional.of(new Obstacle(PlacementExplanation.Cause.PATIENCE, "contention", text, endMillis));
    }

    /** Returns whether there is nothing to remember. */
    boolean isIdle() {
        return movedMillis == PlacementTime.NEVER;
    }

    private void endIfDue(long nowMillis) {
        if (!isIdle() && nowMillis >= endMillis) {
            accesses.clear();
            flaps = 0;
            runs = 0;
            runRegion = null;
            movedMillis = PlacementTime.NEVER;
            bookedMillis = PlacementTime.NEVER;
            runStartMillis = PlacementTime.NEVER;
            endMillis = PlacementTime.NEVER;
        }
    }

    private static double decay(long millis) {
        return Math.log(2) * millis / HALF_LIFE_MILLIS;
    }

    void writeTo(DataOutput out) throws IOException {
        out.writeByte(flaps);
        out.writeLong(movedMillis);
        out.writeLong(bookedMillis);
        out.writeDouble(runs);
        out.writeLong(turnMillis);
        out.writeLong(earlierTurnMillis);
        StateBytes.writeOptional(out, runRegion);
        out.writeLong(runStartMillis);
        out.writeLong(endMillis);
        out.writeShort(accesses.size());
        for (Map.Entry<Region, Double> region : accesses.entrySet()) {
            out.writeUTF(region.getKey().name());
            out.writeDouble(region.getValue());
        }
    }

    void readFrom(DataInput in) throws IOException {
        flaps = in.readUnsignedByte();
        movedMillis = in.readLong();
        bookedMillis = in.readLong();
        runs = in.readDouble();
        turnMillis = in.readLong();
        earlierTurnMillis = in.readLong();
        runRegion = StateBytes.readOptional(in);
        runStartMillis = in.readLong();
        endMillis = in.readLong();
        for (int left = in.readUnsignedShort(); left > 0; left--) {
            accesses.put(new Region(in.readUTF()), in.readDouble());
        }
    }
}
