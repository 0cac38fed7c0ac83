package io.foreshard.core.placement.ledger;

import io.foreshard.core.Region;
import io.foreshard.core.forecast.AccessForecast;
import io.foreshard.core.forecast.ExpectedDemand;
import io.foreshard.core.placement.PlacementTime;
import io.foreshard.core.placement.StateBytes;
import io.foreshard.core.placement.observations.RunObservation;
import io.foreshard.core.placement.prices.OfflineOptimum;
import io.foreshard.core.placement.prices.RegionPrices;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Books what the accesses of one item cost where it is, what they would have cost where it came from, and the best cost in hindsight. A stay ends when the
 * item moves; a long one is reported in parts of at least a day. Accesses come from records of runs, each counted once however often a record arrives. About 120 bytes and
 * 8 for each region of the topology. Not thread-safe.
 */
public final class StayCosts {

    private static final long PART_MILLIS = Duration.ofDays(1).toMillis();

    private Region home;
    private @Nullable Region previous;
    private double savedBefore;

    private long beginMillis;
    private boolean moved;
    private double predictedMillis;
    /** At the latest move, of the home's region. */
    private ExpectedDemand forecast = ExpectedDemand.NONE;

    private long accesses;
    private long remote;
    private double paid;
    private double unmoved;
    /** {@link OfflineOptimum#costs}; empty before the first access. */
    private double[] optimum = {};

    private long runStartMillis = PlacementTime.NEVER;
    private long runLength;

    /** The book of an item that has not moved yet. */
    public StayCosts(Region home, Instant now) {
        this.home = home;
        this.beginMillis = now.toEpochMilli();
    }

    /** Where the item is. */
    public Region home() {
        return home;
    }

    /** Books a run; returns the part of the stay that was over before, if a day has passed. */
    public Optional<Stay> observe(RunObservation run, RegionPrices prices, Instant now) {
        Optional<Stay> part = Optional.empty();
        if (now.toEpochMilli() - beginMillis >= PART_MILLIS) {
            part = Optional.of(close(prices, now, home));
        }
        run.previous()
                .filter(ended -> ended.start().toEpochMilli() == runStartMillis)
                .ifPresent(ended -> grow(ended.region(), ended.length(), prices));
        long start = run.start().toEpochMilli();
        if (start > runStartMillis) {
            runStartMillis = start;
            runLength = 0;
        }
        if (start == runStartMillis) {
            grow(run.region(), run.length(), prices);
        }
        return part;
    }

    /** Notes a run without booking it, so that only its later accesses count. */
    public void skip(RunObservation run) {
        long start = run.start().toEpochMilli();
        if (start >= runStartMillis) {
            runLength = start == runStartMillis ? Math.max(runLength, run.length()) : run.length();
            runStartMillis = start;
        }
    }

    /** The current run has got that long. */
    private void grow(Region from, long length, RegionPrices prices) {
        long count = length - runLength;
        if (count > 0) {
            runLength = length;
            accesses += count;
            remote += from.equals(home) ? 0 : count;
            paid += count * prices.access(from, home);
            unmoved += previous == null ? 0 : count * prices.access(from, previous);
            OfflineOptimum best = prices.resume(optimum, home);
            prices.serve(best, from, count);
            optimum = best.costs();
        }
    }

    /**
     * The item has been moved to another region.
     *
     * @param predicted saving that the move was decided for, less its cost, in ms; 0 without a prediction
     * @param demand the forecast of that time
     * @return the stay that is over, or its last part
     */
    public Stay move(Region target, double predicted, ExpectedDemand demand, RegionPrices prices, Instant now) {
        Stay over = close(prices, now, target);
        previous = home;
        home = target;
        savedBefore = 0;
        moved = true;
        predictedMillis = predicted;
        forecast = demand.from(target);
        return over;
    }

    /**
     * The item turns out to be in another region, without a move.
     *
     * @return the stay that is over, or its last part
     */
    public Stay restart(Region actual, RegionPrices prices, Instant now) {
        Stay over = close(prices, now, actual);
        previous = null;
        home = actual;
        savedBefore = 0;
        return over;
    }

    /** Returns whether the present stay began with a move. */
    public boolean hasMoved() {
        return previous != null;
    }

    /** The present stay began with a move after all. The accesses that are booked already count as having saved nothing. */
    public void cameFrom(Region origin) {
        previous = origin;
        moved = true;
        unmoved = paid;
    }

    /** Ends what is booked; the next part begins here, and for one that begins with a move the best in hindsight starts here, too. */
    private Stay close(RegionPrices prices, Instant now, Region next) {
        savedBefore += saved(prices);
        Stay stay = figures(prices, now, next.equals(previous) && savedBefore < 0);
        beginMillis = now.toEpochMilli();
        moved = false;
        predictedMillis = 0;
        forecast = ExpectedDemand.NONE;
        accesses = 0;
        remote = 0;
        paid = 0;
        unmoved = 0;
        optimum = new double[0];
        return stay;
    }

    /** Returns how many accesses were booked since the last move, or since the last part ended. */
    public long accesses() {
        return accesses;
    }

    /** Returns the figures of what is booked so far. The stay goes on. */
    public Stay open(RegionPrices prices, Instant now) {
        return figures(prices, now, false);
    }

    private Stay figures(RegionPrices prices, Instant now, boolean returned) {
        double unit = prices.unitMillis();
        return new Stay(
                home,
                previous,
                Instant.ofEpochMilli(beginMillis),
                now,
                accesses,
                remote,
                forecast.accesses(home, beginMillis, now.toEpochMilli())
                        .map(AccessForecast::mean)
                        .orElse(null),
                moved,
                predictedMillis,
                saved(prices) * unit,
                (paid + moveCost(prices)) * unit,
                optimum.length == 0 ? 0 : prices.resume(optimum, home).cost() * unit,
                returned);
    }

    private double saved(RegionPrices prices) {
        return previous == null ? 0 : unmoved - paid - moveCost(prices);
    }

    private double moveCost(RegionPrices prices) {
        return moved ? prices.move() : 0;
    }

    /** What {@link #readFrom} continues from. */
    public void writeTo(DataOutput out) throws IOException {
        out.writeUTF(home.name());
        StateBytes.writeOptional(out, previous);
        out.writeDouble(savedBefore);
        out.writeLong(beginMillis);
        out.writeBoolean(moved);
        out.writeDouble(predictedMillis);
        out.writeLong(accesses);
        out.writeLong(remote);
        out.writeDouble(paid);
        out.writeDouble(unmoved);
        out.writeLong(runStartMillis);
        out.writeLong(runLength);
        out.writeShort(optimum.length);
        StateBytes.write(out, optimum);
        forecast.writeTo(out);
    }

    /** A book as it was written. */
    public static StayCosts readFrom(DataInput in) throws IOException {
        StayCosts book = new StayCosts(new Region(in.readUTF()), Instant.EPOCH);
        book.previous = StateBytes.readOptional(in);
        book.savedBefore = in.readDouble();
        book.beginMillis = in.readLong();
        book.moved = in.readBoolean();
        book.predictedMillis = in.readDouble();
        book.accesses = in.readLong();
        book.remote = in.readLong();
        book.paid = in.readDouble();
        book.unmoved = in.readDouble();
        book.runStartMillis = in.readLong();
        book.runLength = in.readLong();
        book.optimum = StateBytes.read(in, new double[in.readUnsignedShort()]);
        book.forecast = ExpectedDemand.readFrom(in);
        return book;
    }
}
