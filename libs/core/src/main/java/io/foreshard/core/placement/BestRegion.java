package io.foreshard.core.placement;

import io.foreshard.core.Region;
import io.foreshard.core.Topology;
import io.foreshard.core.forecast.ExpectedDemand;
import java.time.Duration;

/**
 * Where the policy {@code threshold} wants an item. The score cannot say that: an item that two regions share has a high score in both. Immutable.
 *
 * @param region the region of the item's home if no other one is clearly better
 * @param evidence the figures behind the choice, as a clause
 */
record BestRegion(Region region, Basis basis, String evidence) {

    /** The analyzer reports a run at this length. If two regions share an item evenly, one run in 4,096 gets so long by chance. */
    static final int VISIT_ACCESSES = 13;

    /** One page can make a long run, so a visit also needs the other regions to be silent for this long. */
    static final Duration VISIT_SILENCE = Duration.ofMinutes(10);

    /** The ratio of two forecasts has to change by the square of this factor before a move is undone. */
    private static final double MIN_DEMAND_RATIO = 2;

    enum Basis {
        VISIT,
        FORECAST
    }

    /** A visit goes first, because a forecast over days takes hours to notice it. */
    static BestRegion of(ItemPlacement item, Topology topology) {
        if (!isVisited(item)) {
            return byForecast(item, topology);
        }
        Region visitor = item.regions.region(item.run.region());
        return new BestRegion(
                visitor, Basis.VISIT, "a run of " + item.run.length() + " from " + visitor + " is a visit");
    }

    /** A move counts as a use of the new home, so visits cannot move an item twice within the silence. Staying needs no silence. */
    private static boolean isVisited(ItemPlacement item) {
        if (item.run.length() < VISIT_ACCESSES) {
            return false;
        }
        long silentFrom = item.run.lastMillis() - VISIT_SILENCE.toMillis();
        return item.run.comesFrom(item.homeIndex()) || item.regions.usedSince(silentFrom + 1) == 1;
    }

    private static BestRegion byForecast(ItemPlacement item, Topology topology) {
        ExpectedDemand demand = item.demand();
        Region home = item.homeRegion();
        Region best = withLeastWaiting(demand, home, topology);
        if (best.equals(home)) {
            return new BestRegion(home, Basis.FORECAST, "the forecast favors no region over its home");
        }
        double there = demand.perHour(best);
        double here = demand.perHour(home);
        String figures = "the forecast is " + Numbers.format(there) + " per hour from " + best + " and "
                + Numbers.format(here) + " from " + home;
        return there >= MIN_DEMAND_RATIO * here
                ? new BestRegion(best, Basis.FORECAST, figures)
                : new BestRegion(home, Basis.FORECAST, figures + ", which is not twice as much");
    }

    /** The home wins a tie, and no region can beat one that has all of the demand. */
    private static Region withLeastWaiting(ExpectedDemand demand, Region home, Topology topology) {
        Region best = home;
        double least = waiting(demand, home, topology);
        for (Region region : topology.regions()) {
            if (least > 0 && !region.equals(home) && topology.hasPartitionIn(region)) {
                double there = waiting(demand, region, topology);
                best = there < least ? region : best;
                least = Math.min(least, there);
            }
        }
        return best;
    }

    /** Returns the numerator of the mobility score that the item would have in a region. */
    private static double waiting(ExpectedDemand demand, Region place, Topology topology) {
        return demand.regions().stream()
                .filter(topology::contains)
                .mapToDouble(from -> demand.perHour(from) * topology.remoteness(place, from))
                .sum();
    }
}
