package io.foreshard.core.placement;

import org.apache.commons.math3.stat.StatUtils;

/**
 * The cheapest way to be placed over the coming hours, given the expected accesses in each slot: backward dynamic
 * programming over (slot, home). Costs in mean round trips. Immutable once made.
 *
 * <p>Time O(slots × regions²).
 */
final class HorizonPlan {

    /** Share of a move's price that it must save, as far as the plan sees, for the item to be looked at. */
    private static final double WORTH_A_LOOK = 0.25;

    /** By slot, one more than there are, and home: {@link #at}. */
    private final double[] remaining;

    /** A row of slots for each home. */
    private final double[] slotCosts;

    private final double moveCost;
    private final int regions;
    private final int slots;

    /**
     * @param demand expected accesses, a row of slots for each region
     * @param prices of accesses and moves
     */
    HorizonPlan(double[] demand, AccessCosts prices) {
        this.regions = prices.regions();
        this.moveCost = prices.move();
        this.slots = demand.length / regions;
        this.slotCosts = slotCosts(demand, prices);
        this.remaining = new double[demand.length + regions];
        double least = 0;
        for (int slot = slots - 1; slot >= 0; slot--) {
            double jump = least + moveCost;
            least = Double.POSITIVE_INFINITY;
            int at = at(slot, 0);
            for (int cost = slot; cost < slotCosts.length; cost += slots) {
                remaining[at] = slotCosts[cost] + Math.min(remaining[at + regions], jump);
                least = Math.min(least, remaining[at]);
                at++;
            }
        }
    }

    private int at(int slot, int home) {
        return slot * regions + home;
    }

    /** Where to be from the first slot on, given where one is: a move only if it beats deciding a slot later. */
    int choose(int home) {
        int best = cheapest();
        return remaining[best] + moveCost < remaining[home] - 1e-9 ? best : home;
    }

    /** Where being from the first slot on is cheapest. */
    int cheapest() {
        return cheapest(0);
    }

    /** What a move now is expected to save over staying for this slot and continuing at the lowest cost from there. */
    double advantage(int home, int target) {
        return remaining[home] - remaining[target] - moveCost;
    }

    /**
     * Slots from now on in which no move from any of the given places comes near to paying; at most half of all,
     * since the last ones have too little future in them.
     */
    int quietSlots(boolean[] occupied) {
        int slot = 1;
        while (slot < slots / 2 && isQuiet(slot, occupied)) {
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
    int stay(int target) {
        for (int slot = 1; slot < slots; slot++) {
            if (least(slot) + moveCost < remaining[at(slot, target)] - 1e-9) {
                return slot;
            }
        }
        return slots;
    }

    /** Expected cost of being at one place for the first slots. */
    double costOfBeing(int home, int firstSlots) {
        return StatUtils.sum(slotCosts, home * slots, firstSlots);
    }

    private double[] slotCosts(double[] demand, AccessCosts prices) {
        double[] sums = new double[demand.length];
        for (int home = 0; home < regions; home++) {
            for (int from = 0; from < regions; from++) {
                double price = prices.access(home, from);
                if (price == 0) {
                    continue;
                }
                int offset = (from - home) * slots;
                for (int at = home * slots; at < (home + 1) * slots; at++) {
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
