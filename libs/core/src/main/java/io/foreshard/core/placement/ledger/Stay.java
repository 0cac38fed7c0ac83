package io.foreshard.core.placement.ledger;

import io.foreshard.core.Region;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * What a stay of an item at one home has brought, or one part of a long stay. Times are event time, costs are round trips in ms. Immutable.
 *
 * @param home where it was
 * @param previousOrNull where it had been moved from; absent if it never was
 * @param accesses in that time, from all regions
 * @param remote those that came from elsewhere
 * @param expectedOrNull accesses that the forecast at the move expected from the home's region in that time; absent in later parts and without a forecast
 * @param moved whether the time began with the move, whose cost it bears
 * @param predictedMillis what the move was expected to save, less its cost; 0 in later parts and without a prediction
 * @param savedMillis what being here saved beside being where it came from, less the move if the time began with it; 0 without a move
 * @param costMillis round trips that were paid, and the move
 * @param minMillis what they would have cost with perfect foresight, at most {@code costMillis}
 * @param returned whether it goes back to where it came from, and its move has not paid
 */
public record Stay(
        Region home,
        @Nullable Region previousOrNull,
        Instant begin,
        Instant end,
        long accesses,
        long remote,
        @Nullable Double expectedOrNull,
        boolean moved,
        double predictedMillis,
        double savedMillis,
        double costMillis,
        double minMillis,
        boolean returned) {

    /** The region that the item was moved from; empty if it never was. */
    public Optional<Region> previous() {
        return Optional.ofNullable(previousOrNull);
    }

    /** Accesses expected from the home's region, to be compared with {@link #local}. */
    public Optional<Double> expected() {
        return Optional.ofNullable(expectedOrNull);
    }

    /** Accesses from the home's region. */
    public long local() {
        return accesses - remote;
    }

    Stay costing(double cost, double saved) {
        return new Stay(
                home,
                previousOrNull,
                begin,
                end,
                accesses,
                remote,
                expectedOrNull,
                moved,
                predictedMillis,
                saved,
                cost,
                Math.min(minMillis, cost),
                returned);
    }
}
