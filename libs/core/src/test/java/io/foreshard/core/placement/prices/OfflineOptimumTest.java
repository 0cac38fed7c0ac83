package io.foreshard.core.placement.prices;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.Random;
import org.junit.jupiter.api.Test;

class OfflineOptimumTest {

    private static final int REGIONS = 3;
    private static final int ACCESSES = 7;

    @Test
    void isTheCheapestOfAllPlansThereAre() {
        for (long seed = 1; seed <= 50; seed++) {
            Random random = new Random(seed);
            double move = random.nextInt(30) / 10.0;
            int start = random.nextInt(REGIONS);
            double[][] accesses = new double[ACCESSES][];
            OfflineOptimum optimum = new OfflineOptimum(REGIONS, start, move);
            for (int access = 0; access < ACCESSES; access++) {
                accesses[access] = accessFrom(random);
                optimum.serve(accesses[access]);
            }
            assertEquals(cheapestPlan(accesses, start, move), optimum.cost(), 1e-9, "seed " + seed);
        }
    }

    private static double[] accessFrom(Random random) {
        double[] costs = new double[REGIONS];
        int from = random.nextInt(REGIONS);
        for (int home = 0; home < REGIONS; home++) {
            costs[home] = home == from ? 0 : 0.5 + random.nextDouble();
        }
        return costs;
    }

    /** Tries every sequence of places. */
    private static double cheapestPlan(double[][] accesses, int start, double move) {
        double cheapest = Double.POSITIVE_INFINITY;
        for (int plan = 0; plan < Math.pow(REGIONS, ACCESSES); plan++) {
            double cost = 0;
            int place = start;
            int rest = plan;
            for (double[] access : accesses) {
                int next = rest % REGIONS;
                rest /= REGIONS;
                cost += (next == place ? 0 : move) + access[next];
                place = next;
            }
            cheapest = Math.min(cheapest, cost);
        }
        return cheapest;
    }

    @Test
    void manyAlikeAccessesAreThoseOneByOne() {
        double[] fromTheSecond = {1.25, 0, 0.5};
        OfflineOptimum one = new OfflineOptimum(REGIONS, 0, 4);
        OfflineOptimum all = new OfflineOptimum(REGIONS, 0, 4);
        for (int access = 0; access < 11; access++) {
            one.serve(fromTheSecond);
        }
        all.serve(fromTheSecond, 11);
        assertEquals(one.cost(), all.cost(), 0);
        all.serve(fromTheSecond, Long.MAX_VALUE);
        assertEquals(4, all.cost(), 0);
    }

    @Test
    void startsInARegionThatExists() {
        assertThrows(IllegalArgumentException.class, () -> new OfflineOptimum(2, 2, 1));
    }
}
