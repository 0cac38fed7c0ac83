package io.foreshard.core.placement.prices;

import io.foreshard.core.forecast.ExpectedDemand;
import org.apache.commons.math3.stat.StatUtils;

/**
 * The expected accesses of one item in each of the coming hours, and the cheapest way to be placed over them: backward dynamic
 * programming over (slot, home). Costs in mean round trips. Immutable once made.
 *
 * <p>Time O(slots × regions²).
 */
public final class HorizonPlan {

    /** Share of a move's price that it must save, as far as the plan sees, for the item to be looked at. */
    private static final double WORTH_A_LOOK = 0.25;

    /** Hours planned ahead. */
    private static final int SLOTS = 48;

    private static final long HOUR_MILLIS = 3_600_000L;

    /** Expected accesses, a row of slots for each region. */
    private final double[] demand;

    /** By slot, one more than there are, and home: {@link #at}. */
    private final double[] remaining;

    /** A row of slots for each home. */
    private final double[] slotCosts;

    private final double moveCost;
    private final int regions;
    private final long startMillis;

    /** A plan over {@value #SLOTS} hours, including the rest of the one under way at the given event time. */
    public HorizonPlan(ExpectedDemand expected, RegionTable table, AccessCosts prices, long startMillis) {
        this.regions = prices.regions();
        this.moveCost = prices.move();
        this.startMillis = startMillis;
        this.demand = new double[regions * SLOTS];
        for (int region = 0; region < regions; region++) {
            for (int slot = 0; slot < SLOTS; slot++) {
                demand[region * SLOTS + slot] =
                        expected.between(table.region(region), slotStart(slot), slotStart(slot + 1));
            }
        }
        this.slotCosts = slotCosts(prices);
        this.remaining = new double[demand.length + regions];
        solve();
    }

    private void solve() {
        double least = 0;
        for (int slot = SLOTS - 1; slot >= 0; slot--) {
            double jump = least + moveCost;
            least = Double.POSITIVE_INFINITY;
            int at = at(slot, 0);
            for (int cost = slot; cost < slotCosts.length; cost += SLOTS) {
                remaining[at] = slotCosts[cost] + Math.min(remaining[at + regions], jump);
                least = Math.min(least, remaining[at]);
                at++;
            }
        }
    }

    private int at(int slot, int home) {
        return slot * regions + home;
    }

    /** Event time at which a slot begins. */
    public long slotStart(int slot) {
        return slot == 0 ? startMillis : (hourOf(startMillis) + slot) * HOUR_MILLIS;
    }

    public static long hourOf(long millis) {
        return Math.floorDiv(millis, HOUR_MILLIS);
    }

    public static long endOfHour(long millis) {
        return (hourOf(millis) + 1) * HOUR_MILLIS;
    }

    /** The first slot in which at least half an access, or the most that any slot has, is expected from a region. */
    public int arrivalSlot(int region) {
        double most = StatUtils.max(demand, region * SLOTS, SLOTS);
        double enough = Math.min(0.5, most);
        for (int slot = 0; slot < SLOTS; slot++) {
            if (demand[region * SLOTS + slot] >= enough && most > 0) {
                return slot;
            }
        }
        return SLOTS - 1;
    }

    /** Accesses expected from a region in the first slots. */
    public double expected(int region, int slots) {
        return StatUtils.sum(demand, region * SLOTS, slots);
    }

    /** Returns which share of the accesses of the first slot is expected from a region; 0 if none are expected at all. */
    public double shareOfFirstHour(int region) {
        double all = 0;
        for (int each = 0; each < regions; each++) {
            all += demand[each * SLOTS];
        }
        return all > 0 ? demand[region * SLOTS] / all : 0;
    }

    /** Where being from the first slot on is cheapest. */
    public int cheapest() {
        return cheapest(0);
    }

    /** What a move now is expected to save over staying for this slot and continuing at the lowest cost from there. */
    public double advantage(int home, int target) {
        return remaining[home] - remaining[target] - moveCost;
    }

    /**
     * Slots from now on in which no move from any of the given places comes near to paying; at most half of all,
     * since the last ones have too little future in them.
     */
    public int quietSlots(boolean[] occupied) {
        int slot = 1;
        while (slot < SLOTS / 2 && isQuiet(slot, occupied)) {
            slot++;
        }
        return slot;
    }

    private boolean isQuiet(int slot, boolean[] occupied) {
        double bound = least(slot) + WORTH_A_LOOK * moveCost;
        for (int place = 0; place < regions; place++) {
            if (occupied[place] && remaining[at(slot, place)] > bound) {
                return false;
            }
        }
        return true;
    }

    /** Slots that the cheapest way stays at the target, counted from the first. */
    public int stay(int target) {
        for (int slot = 1; slot < SLOTS; slot++) {
            if (least(slot) + moveCost < remaining[at(slot, target)] - 1e-9) {
                return slot;
            }
        }
        return SLOTS;
    }

    /** Expected cost of being at one place for the first slots. */
    public double costOfBeing(int home, int firstSlots) {
        return StatUtils.sum(slotCosts, home * SLOTS, firstSlots);
    }

    private double[] slotCosts(AccessCosts prices) {
        double[] sums = new double[demand.length];
        for (int home = 0; home < regions; home++) {
            for (int from = 0; from < regions; from++) {
                double price = prices.access(home, from);
                if (price == 0) {
                    continue;
                }
                int offset = (from - home) * SLOTS;
                for (int at = home * SLOTS; at < (home + 1) * SLOTS; at++) {
                    sums[at] += demand[at + offset] * price;
                }
            }
        }
        return sums;
    }

    private double least(int slot) {
        return remaining[at(slot, cheapest(slot))];
    }

    private int cheapest(int slot) {
        int first = at(slot, 0);
        int best = 0;
        for (int home = 1; home < regions; home++) {
            if (remaining[first + home] < remaining[first + best]) {
                best = home;
            }
        }
        return best;
    }
}
