package io.foreshard.core.mobility;

import io.foreshard.core.Region;
import io.foreshard.core.Topology;
import io.foreshard.core.forecast.RegionForecast;
import java.util.List;

/**
 * The mobility score and the benefit of a move, from the forecasts of all regions. Pure functions.
 *
 * <p>Score: {@code S = Σ w_r f_r / Σ f_r}, {@code w_r} the remoteness of region {@code r} from the home and {@code f_r}
 * its predicted weighted accesses per hour. For its interval, each region in turn is set to the ends of its own, skewed
 * interval, and the changes of the score in each direction add as independent errors do.
 *
 * <p>Benefit of moving from {@code h} to {@code t}: {@code Σ n_r (rtt(r,h) − rtt(r,t)) − cost}, {@code n_r} the accesses
 * of region {@code r} over the horizon; its interval recovers variances from the regions' own, skewed intervals (MOVER:
 * Zou and Donner 2008).
 */
final class Mobility {

    /** A smaller remainder of the total demand is a rounding error. */
    private static final double MIN_SHARE = 1e-9;

    private Mobility() {}

    /** The best place for the home and what moving there saves. */
    record Best(Region region, MoveBenefit benefit) {}

    /** @param floorPerHour total demand below which the score is 0 */
    static MobilityScore score(Topology topology, Region home, List<RegionForecast> forecasts, double floorPerHour) {
        double total = 0;
        double weighted = 0;
        for (RegionForecast forecast : forecasts) {
            total += forecast.mean();
            weighted += topology.remoteness(home, forecast.region()) * forecast.mean();
        }
        if (total < floorPerHour || total <= 0) {
            return MobilityScore.ZERO;
        }
        double score = Math.min(1, Math.max(0, weighted / total));
        double below = 0;
        double above = 0;
        for (RegionForecast forecast : forecasts) {
            double pull = topology.remoteness(home, forecast.region()) - score;
            double atLower = pull * shareOfChange(forecast.lower() - forecast.mean(), total);
            double atUpper = pull * shareOfChange(forecast.upper() - forecast.mean(), total);
            below += square(Math.min(0, Math.min(atLower, atUpper)));
            above += square(Math.max(0, Math.max(atLower, atUpper)));
        }
        return new MobilityScore(score, Math.max(0, score - Math.sqrt(below)), Math.min(1, score + Math.sqrt(above)));
    }

    /**
     * Returns the region with a partition that saves most, or the home's if none saves anything.
     *
     * @param roundTripsPerRate how many round trips one remote access per hour takes over the horizon
     */
    static Best best(
            Topology topology, Region home, List<RegionForecast> forecasts, double roundTripsPerRate, MoveCost cost) {
        Best best = new Best(home, MoveBenefit.NONE);
        for (Region target : topology.regions()) {
            if (target.equals(home) || !topology.hasPartitionIn(target)) {
                continue;
            }
            MoveBenefit benefit = benefit(topology, home, target, forecasts, roundTripsPerRate, cost);
            if (benefit.meanMillis() > best.benefit().meanMillis()) {
                best = new Best(target, benefit);
            }
        }
        return best;
    }

    static MoveBenefit benefit(
            Topology topology,
            Region home,
            Region target,
            List<RegionForecast> forecasts,
            double roundTripsPerRate,
            MoveCost cost) {
        double mean = -cost.millis(topology);
        double below = 0;
        double above = 0;
        for (RegionForecast forecast : forecasts) {
            double saved = roundTripsPerRate * savedMillis(topology, forecast.region(), home, target);
            double atLower = saved * forecast.lower();
            double atUpper = saved * forecast.upper();
            double expected = saved * forecast.mean();
            mean += expected;
            below += square(expected - Math.min(atLower, atUpper));
            above += square(Math.max(atLower, atUpper) - expected);
        }
        return new MoveBenefit(mean, mean - Math.sqrt(below), mean + Math.sqrt(above));
    }

    private static double savedMillis(Topology topology, Region from, Region home, Region target) {
        return topology.roundTripMillis(from, home) - topology.roundTripMillis(from, target);
    }

    /** Returns a change of demand as a share of the total after it, or 0 if no demand is left. */
    private static double shareOfChange(double change, double total) {
        return total + change > MIN_SHARE * total ? change / (total + change) : 0;
    }

    private static double square(double value) {
        return value * value;
    }
}
