package io.foreshard.core.placement.prices;

import io.foreshard.core.Region;
import io.foreshard.core.Topology;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * What accesses and moves cost between the regions of a topology, in mean round trips between two different regions. A region that the topology does not know is one
 * of them away from all. Immutable and thread-safe.
 */
public final class RegionPrices {

    private static final int UNKNOWN = -1;

    private final Map<Region, Integer> indexes;
    private final double[][] accesses;
    private final double move;
    private final double meanRoundTripMillis;
    private final double roundTripsPerAccess;

    /** @param move cost of a move, in mean round trips */
    public RegionPrices(Topology topology, double move) {
        List<Region> regions = topology.regions();
        this.indexes = new HashMap<>();
        this.move = move;
        this.roundTripsPerAccess = 1;
        this.meanRoundTripMillis = topology.meanRoundTripMillis();
        this.accesses = new double[regions.size()][regions.size()];
        for (int from = 0; from < regions.size(); from++) {
            indexes.put(regions.get(from), from);
            for (int home = 0; home < regions.size(); home++) {
                double millis = home == from ? 0 : topology.roundTripMillis(regions.get(home), regions.get(from));
                accesses[from][home] = millis / meanRoundTripMillis;
            }
        }
    }

    private RegionPrices(RegionPrices configured, double move, double roundTripsPerAccess) {
        this.indexes = configured.indexes;
        this.accesses = configured.accesses;
        this.meanRoundTripMillis = configured.meanRoundTripMillis;
        this.move = move;
        this.roundTripsPerAccess = roundTripsPerAccess;
    }

    /**
     * Returns the prices of one item. Their unit is one of its remote accesses, so the more round trips these take, the cheaper a move is.
     *
     * @param moreRoundTrips what its move costs beyond the configured price
     */
    RegionPrices forItem(double itemRoundTripsPerAccess, double moreRoundTrips) {
        return new RegionPrices(this, (move + moreRoundTrips) / itemRoundTripsPerAccess, itemRoundTripsPerAccess);
    }

    /** Returns whether both come from the same table of distances. */
    @SuppressWarnings("ReferenceEquality") // the prices are shared, and never copied
    boolean sharesDistancesWith(RegionPrices other) {
        return accesses == other.accesses;
    }

    /** Price of an access from one region to an item in another one. */
    public double access(Region from, Region home) {
        int row = indexOf(from);
        int column = indexOf(home);
        if (row != UNKNOWN && column != UNKNOWN) {
            return accesses[row][column];
        }
        return from.equals(home) ? 0 : 1;
    }

    public double move() {
        return move;
    }

    /** Returns how long a client waits for one unit of these prices. */
    public double unitMillis() {
        return meanRoundTripMillis * roundTripsPerAccess;
    }

    public double meanRoundTripMillis() {
        return meanRoundTripMillis;
    }

    /** The best in hindsight for an item that starts in a region; one that is not known counts as the first. */
    public OfflineOptimum optimumFrom(Region start) {
        return new OfflineOptimum(accesses.length, Math.max(0, indexOf(start)), move);
    }

    /** Lets it serve accesses from a region; those from one that is not known cost the same wherever the item is, and are left out. */
    public void serve(OfflineOptimum optimum, Region from, long count) {
        int row = indexOf(from);
        if (row != UNKNOWN) {
            optimum.serve(accesses[row], count);
        }
    }

    /** Continues from {@link OfflineOptimum#costs}, or starts over if the number of regions has changed. */
    public OfflineOptimum resume(double[] costs, Region start) {
        return costs.length == accesses.length ? OfflineOptimum.resume(costs, move) : optimumFrom(start);
    }

    private int indexOf(Region region) {
        return indexes.getOrDefault(region, UNKNOWN);
    }

    @Override
    public String toString() {
        return indexes.keySet() + " " + Arrays.deepToString(accesses) + ", a move " + move;
    }
}
