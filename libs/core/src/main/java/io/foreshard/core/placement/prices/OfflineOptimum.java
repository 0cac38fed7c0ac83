package io.foreshard.core.placement.prices;

import java.util.Arrays;

/**
 * The least that serving one item's accesses can have cost, all of them known from the beginning: for each region the cheapest way
 * to have served them and be there now, by dynamic programming. An access is paid by where the item is when it comes; a move may lie
 * between any two accesses. State is one number a region. Not thread-safe.
 */
public final class OfflineOptimum {

    private final double move;
    private final double[] costs;

    /**
     * @param regions how many there are, at least 1
     * @param start the region that the item is in before the first access, free of charge
     * @param move cost of a move, at least 0, in the unit of the accesses
     */
    public OfflineOptimum(int regions, int start, double move) {
        if (start < 0 || start >= regions || !(move >= 0)) {
            throw new IllegalArgumentException(
                    "start " + start + " of " + regions + " regions and a move of " + move + ": no such thing");
        }
        this.move = move;
        this.costs = new double[regions];
        Arrays.fill(costs, move);
        costs[start] = 0;
    }

    /**
     * Takes the next access.
     *
     * @param accessCosts what it costs with the item in each region, each at least 0
     */
    public void serve(double[] accessCosts) {
        double least = Double.POSITIVE_INFINITY;
        for (int region = 0; region < costs.length; region++) {
            costs[region] += accessCosts[region];
            least = Math.min(least, costs[region]);
        }
        for (int region = 0; region < costs.length; region++) {
            costs[region] = Math.min(costs[region], least + move);
        }
    }

    /** Takes that many alike accesses; takes no longer for a million than for those that change anything. */
    public void serve(double[] accessCosts, long accesses) {
        double[] before = costs.clone();
        for (long access = 0; access < accesses; access++) {
            serve(accessCosts);
            if (Arrays.equals(before, costs)) {
                return;
            }
            System.arraycopy(costs, 0, before, 0, costs.length);
        }
    }

    /** The least cost so far of being in each region now. */
    public double[] costs() {
        return costs.clone();
    }

    /** Goes on from {@link #costs}. */
    static OfflineOptimum resume(double[] costs, double move) {
        OfflineOptimum resumed = new OfflineOptimum(costs.length, 0, move);
        System.arraycopy(costs, 0, resumed.costs, 0, costs.length);
        return resumed;
    }

    /** The least cost of all accesses so far, moves included. */
    public double cost() {
        return Arrays.stream(costs).min().orElseThrow();
    }
}
