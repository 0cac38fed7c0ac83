package io.foreshard.core.placement.rules;

import io.foreshard.core.placement.PlacementTime;
import io.foreshard.core.placement.prices.AccessCosts;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;

/**
 * Where one item is under one rule. A virtual move takes as long as a real one, and the accesses during it are served at the old place. Places are indexes of
 * the item's {@code RegionTable}; every track begins at index 0, the item's first home. Not thread-safe.
 */
public final class PlacementTrack {

    private int place;
    private int before;

    /** Accesses from this event time on are served at {@link #place}, and earlier ones at {@link #before}. */
    private long arrivalMillis = PlacementTime.NEVER;

    /** How many accesses of the present run the track has served from afar at its present place. */
    private long waited;

    private boolean ahead;

    /** The price of moves ahead of accesses. It is paid with the first access after them, when the rules that only follow pay theirs. */
    private float unpaid;

    /** Returns where the track is, or where it is moving. */
    public int place() {
        return place;
    }

    /** Returns whether the track went to its place ahead of accesses, and none has come from there since. */
    public boolean isAhead() {
        return ahead;
    }

    /** Returns whether the track has moved ahead to another place than this. Unlike {@link #isAhead}, that still holds after the real item has followed it. */
    boolean awaitsAccessElsewhere(int region) {
        return place != region && (ahead || unpaid > 0);
    }

    boolean hasPaidToBeAt(int region) {
        return place == region && unpaid == 0;
    }

    /** Returns how many of these accesses come after the track has arrived at its place. */
    long servedAtPlace(RunIncrement increment) {
        return increment.count() - Math.round(increment.count() * increment.shareBefore(arrivalMillis));
    }

    /**
     * Serves accesses, and follows them once {@code patience} of them have been served from afar.
     *
     * @return what the accesses and the move have cost
     */
    double serve(RunIncrement increment, long patience, AccessCosts prices) {
        int region = increment.region();
        waited = increment.before() == 0 ? 0 : waited;
        long rest = servedAtPlace(increment);
        double cost = (increment.count() - rest) * prices.access(before, region);
        if (rest > 0) {
            cost += unpaid;
            unpaid = 0;
        }
        if (place == region) {
            ahead &= rest == 0;
            return cost;
        }
        long untilMove = Math.max(1, patience - waited);
        if (rest < untilMove) {
            waited += rest;
            return cost + rest * prices.access(place, region);
        }
        long trigger = increment.after() - rest + untilMove;
        cost += untilMove * prices.access(place, region) + prices.move();
        move(region, increment.upTo(trigger).untilMillis() + prices.moveMillis(), Long.MAX_VALUE);
        RunIncrement after = increment.from(trigger);
        return cost + (after.count() - servedAtPlace(after)) * prices.access(before, region);
    }

    /**
     * Moves the track to another place.
     *
     * @param bookedMillis the time up to which accesses are known. If the previous move ended after that, accesses from before it may still be reported, so
     *     the track remembers that move in place of this one.
     */
    void move(int target, long newArrivalMillis, long bookedMillis) {
        if (arrivalMillis <= bookedMillis) {
            before = place;
            arrivalMillis = newArrivalMillis;
        }
        place = target;
        waited = 0;
        ahead = false;
    }

    /** Moves the track ahead of accesses; see {@link #move}. */
    void moveAhead(int target, long nowMillis, long bookedMillis, AccessCosts prices) {
        move(target, nowMillis + prices.moveMillis(), bookedMillis);
        ahead = true;
        unpaid += (float) prices.move();
    }

    /** The real item no longer has to follow the track's last move ahead. */
    void dropAhead() {
        ahead = false;
    }

    /** An index is given to another region, so a track that was there is taken to be at the replacement. */
    void forget(int region, int replacement) {
        place = place == region ? replacement : place;
        before = before == region ? replacement : before;
    }

    void writeTo(DataOutput out) throws IOException {
        out.writeByte(place);
        out.writeByte(before);
        out.writeLong(arrivalMillis);
        out.writeLong(waited);
        out.writeBoolean(ahead);
        out.writeFloat(unpaid);
    }

    void readFrom(DataInput in) throws IOException {
        place = in.readUnsignedByte();
        before = in.readUnsignedByte();
        arrivalMillis = in.readLong();
        waited = in.readLong();
        ahead = in.readBoolean();
        unpaid = in.readFloat();
    }
}
