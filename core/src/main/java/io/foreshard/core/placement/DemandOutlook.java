package io.foreshard.core.placement;

import io.foreshard.core.forecast.ExpectedDemand;
import org.apache.commons.math3.stat.StatUtils;

/** Expected accesses of one item in the coming hours, by region index, and the plan over them. Immutable. */
final class DemandOutlook {

    /** Hours planned ahead. */
    private static final int SLOTS = 48;

    private static final long HOUR_MILLIS = 3_600_000L;

    private final long startMillis;
    /** A row of slots for each region. */
    private final double[] demand;

    private final HorizonPlan plan;

    /** Demand over {@value #SLOTS} hours, including the rest of the one under way at the given event time. */
    DemandOutlook(ExpectedDemand expected, RegionTable regions, AccessCosts prices, long startMillis) {
        this.startMillis = startMillis;
        this.demand = new double[prices.regions() * SLOTS];
        for (int region = 0; region < prices.regions(); region++) {
            for (int slot = 0; slot < SLOTS; slot++) {
                demand[region * SLOTS + slot] =
                        expected.between(regions.region(region), slotStart(slot), slotStart(slot + 1));
            }
        }
        this.plan = new HorizonPlan(demand, prices);
    }

    HorizonPlan plan() {
        return plan;
    }

    /** The first slot in which at least half an access, or the most that any slot has, is expected from a region. */
    int arrivalSlot(int region) {
        double most = StatUtils.max(demand, region * SLOTS, SLOTS);
        double enough = Math.min(0.5, most);
        for (int slot = 0; slot < SLOTS; slot++) {
            if (demand[region * SLOTS + slot] >= enough && most > 0) {
                return slot;
            }
        }
        return SLOTS - 1;
    }

    /** Event time at which a slot begins. */
    long slotStart(int slot) {
        return slot == 0 ? startMillis : (Math.floorDiv(startMillis, HOUR_MILLIS) + slot) * HOUR_MILLIS;
    }

    /** Accesses expected from a region in the first slots. */
    double expected(int region, int slots) {
        return StatUtils.sum(demand, region * SLOTS, slots);
    }
}
