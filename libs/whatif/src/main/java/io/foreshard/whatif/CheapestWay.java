package io.foreshard.whatif;

import io.foreshard.core.Region;
import io.foreshard.core.placement.prices.OfflineOptimum;
import io.foreshard.core.placement.prices.RegionPrices;
import java.util.ArrayList;
import java.util.List;

/** Where an item is at each of its accesses under the {@link OfflineOptimum}. Stateless. */
public final class CheapestWay {

    private static final double TIE = 1e-9;

    private CheapestWay() {}

    /**
     * Goes back from the cheapest end.
     *
     * @param accesses of one item, at least one
     * @param regions in the order of the prices' topology
     */
    public static List<Region> of(List<Access> accesses, List<Region> regions, RegionPrices prices) {
        OfflineOptimum optimum = prices.optimumFrom(accesses.get(0).region());
        List<double[]> before = new ArrayList<>();
        for (Access access : accesses) {
            before.add(optimum.costs());
            prices.serve(optimum, access.region(), 1);
        }
        double[] after = optimum.costs();
        int place = cheapest(after);
        Region[] way = new Region[accesses.size()];
        for (int i = way.length - 1; i >= 0; i--) {
            double[] served = before.get(i).clone();
            for (int region = 0; region < served.length; region++) {
                served[region] += prices.access(accesses.get(i).region(), regions.get(region));
            }
            place = served[place] <= after[place] + TIE ? place : cheapest(served);
            way[i] = regions.get(place);
            after = before.get(i);
        }
        return List.of(way);
    }

    static int cheapest(double[] costs) {
        int cheapest = 0;
        for (int region = 1; region < costs.length; region++) {
            cheapest = costs[region] < costs[cheapest] ? region : cheapest;
        }
        return cheapest;
    }
}
