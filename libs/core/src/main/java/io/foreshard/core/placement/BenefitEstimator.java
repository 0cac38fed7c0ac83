package io.foreshard.core.placement;

import io.foreshard.core.Region;
import io.foreshard.core.forecast.PredictiveDistribution;
import io.foreshard.core.placement.prices.AccessCosts;
import io.foreshard.core.placement.prices.HorizonPlan;
import io.foreshard.core.placement.rules.Rule;

/**
 * Estimates what a move saves over the stay that it is made for, less its price.
 *
 * <p>There are three sources, and each is blind to some demand. The forecast does not know a visit that has just begun. The lengths of earlier runs do not
 * know that a region is about to take over. Neither knows a new region whose accesses alternate with those of the home. So the highest estimate counts.
 *
 * <p>The forecast gives the accesses from the new region and the old one until the plan leaves again. The lengths of runs give the rest of the present run.
 * The third source expects once more what the move would have saved since the item last moved. The first two are multiplied by the share of their
 * predicted savings that earlier moves to the region have achieved ({@code BenefitCalibration}).
 *
 * @param confidence the probability with which the benefit is above the interval's lower end
 * @param population its ledger shows how far predictions can be trusted
 */
record BenefitEstimator(double confidence, Population population) {

    private static final double MIN_ACCESSES = 1e-6;

    /** @param basis where the estimate comes from, as the end of a sentence */
    record Estimate(ExpectedBenefit benefit, String basis) {}

    /** @param ahead whether the accesses that the move is for have not begun yet */
    Estimate of(ItemPlacement item, HorizonPlan plan, int target, boolean ahead, AccessCosts prices) {
        Estimate best = ofPlan(item, plan, target, prices);
        if (ahead) {
            return item.virtual.leader() == Rule.AHEAD_BY_HABIT ? higher(best, ofHabit(item, target, prices)) : best;
        }
        best = higher(best, ofRecentPast(item, target, prices));
        return item.run.comesFrom(target) ? higher(best, ofRun(item, target, item.run.length(), prices)) : best;
    }

    private static Estimate higher(Estimate one, Estimate other) {
        return other.benefit().meanMillis() > one.benefit().meanMillis() ? other : one;
    }

    /** The accesses that a run of this length is still expected to bring. */
    private Estimate ofRun(ItemPlacement item, int target, long length, AccessCosts prices) {
        boolean main = target == item.virtual.mainRegion();
        double each = prices.access(item.homeIndex(), target) * population.trust(item.regions.region(target));
        double mean = item.dwell.meanRemaining(main, length, population.dwell);
        double least = Math.min(mean, item.dwell.remaining(main, length, confidence, population.dwell));
        double seen = item.dwell.remaining(main, length, 1 - confidence, population.dwell);
        // Where the mean rests on runs that nobody has seen yet, the table has no upper end to offer.
        double most = seen > mean ? seen : 2 * mean;
        return new Estimate(
                benefit(mean * each, least * each, most * each, prices),
                "from " + Numbers.format(mean) + " more accesses that such a run brings");
    }

    /** The table of runs mixes all regions but the main one, so a nightly job's runs would hide the length of the habit's own visits. */
    private Estimate ofHabit(ItemPlacement item, int target, AccessCosts prices) {
        double accesses = item.learned.moveInputs.finishedRuns(target).typicalLength();
        double saved =
                accesses * prices.access(item.homeIndex(), target) * population.trust(item.regions.region(target));
        Estimate ofRegion = new Estimate(
                benefit(saved, 0, 2 * saved, prices),
                "from the " + Numbers.format(accesses) + " accesses of a usual visit from there");
        return higher(ofRun(item, target, 1, prices), ofRegion);
    }

    /** What has gone on for a while is expected to go on for as long again, but may also end now. */
    private static Estimate ofRecentPast(ItemPlacement item, int target, AccessCosts prices) {
        double missed = item.virtual.missedAt(target);
        return new Estimate(
                benefit(missed, 0, 2 * missed, prices),
                "from the " + Numbers.format(missed * prices.unitMillis())
                        + " ms that the move would have saved by now");
    }

    /** The costs of both places until the plan leaves the target. The interval combines those of both regions' counts (Zou and Donner 2008). */
    private Estimate ofPlan(ItemPlacement item, HorizonPlan plan, int target, AccessCosts prices) {
        int home = item.homeIndex();
        int hours = plan.stay(target);
        double trust = population.trust(item.regions.region(target));
        double saved = trust * (plan.costOfBeing(home, hours) - plan.costOfBeing(target, hours));
        PredictiveDistribution there = count(item, plan, target, hours);
        PredictiveDistribution here = count(item, plan, home, hours);
        double each = trust * prices.access(home, target);
        double below = each * Math.hypot(shortfall(there), excess(here));
        double above = each * Math.hypot(excess(there), shortfall(here));
        return new Estimate(
                benefit(saved, saved - below, saved + above, prices),
                "from a forecast of " + Numbers.format(plan.expected(target, hours)) + " accesses from there and "
                        + Numbers.format(plan.expected(home, hours)) + " from the home in " + hours + " h");
    }

    /** A count whose rate is uncertain itself has the variance {@code n + u n²}, where u is the forecast's uncertainty. */
    private static PredictiveDistribution count(ItemPlacement item, HorizonPlan plan, int index, int hours) {
        Region region = item.regions.region(index);
        double mean = Math.max(MIN_ACCESSES, plan.expected(index, hours));
        return PredictiveDistribution.ofCount(
                mean, mean + mean * mean * item.demand().uncertainty(region));
    }

    private double shortfall(PredictiveDistribution count) {
        return Math.max(0, count.mean() - count.quantile(1 - confidence));
    }

    private double excess(PredictiveDistribution count) {
        return Math.max(0, count.quantile(confidence) - count.mean());
    }

    private static ExpectedBenefit benefit(double mean, double lower, double upper, AccessCosts prices) {
        double unit = prices.unitMillis();
        double move = prices.move();
        return new ExpectedBenefit((mean - move) * unit, (lower - move) * unit, (upper - move) * unit);
    }
}
