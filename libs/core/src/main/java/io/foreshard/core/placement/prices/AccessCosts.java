package io.foreshard.core.placement.prices;

/**
 * The prices of one item, by the indexes of its regions. The unit is one remote access over a mean distance. Immutable.
 *
 * @param moveMillis event time from the decision to move until the move has happened
 * @param unitMillis how long a client waits for one unit
 */
@SuppressWarnings("ArrayRecordComponent")
public // never compared
record AccessCosts(double[][] accesses, double move, long moveMillis, double unitMillis) {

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

    public int regions() {
        return accesses.length;
    }
}
