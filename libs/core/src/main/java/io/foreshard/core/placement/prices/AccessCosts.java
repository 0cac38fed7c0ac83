package io.foreshard.core.placement.prices;

import java.util.Arrays;
import java.util.function.IntPredicate;

/**
 * The prices of one item, by the indexes of its regions. The unit is one remote access over a mean distance. Immutable.
 *
 * @param moveMillis event time from the decision to move until the move has happened
 * @param unitMillis how long a client waits for one unit
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record AccessCosts(double[][] accesses, double move, long moveMillis, double unitMillis) {

    public static AccessCosts of(RegionTable regions, RegionPrices prices, long moveMillis) {
        return new AccessCosts(regions.remoteness(prices), prices.move(), moveMillis, prices.unitMillis());
    }

    /** Returns the price of one access, by the item's home and the region that the access comes from. */
    public double access(int home, int from) {
        return accesses[home][from];
    }

    /** Returns the same prices for a move that begins so much later than the access that causes it. */
    public AccessCosts delayedBy(long millis) {
        return new AccessCosts(accesses, move, moveMillis + millis, unitMillis);
    }

    /** Returns the same prices, except that the accesses from some regions cost nothing. */
    @SuppressWarnings("ReferenceEquality") // this only saves a copy
    public AccessCosts freeFrom(IntPredicate isFree) {
        double[][] prices = accesses;
        for (int from = 0; from < regions(); from++) {
            if (isFree.test(from)) {
                prices = Arrays.stream(prices).map(double[]::clone).toArray(double[][]::new);
                for (double[] atHome : prices) {
                    atHome[from] = 0;
                }
            }
        }
        return prices == accesses ? this : new AccessCosts(prices, move, moveMillis, unitMillis);
    }

    public int regions() {
        return accesses.length;
    }
}
