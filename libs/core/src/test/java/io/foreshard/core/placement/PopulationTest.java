package io.foreshard.core.placement;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.foreshard.core.placement.rules.Rule;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class PopulationTest {

    private static Population taught(int hintsThatCameTrue) {
        Population population = new Population();
        for (int hint = 0; hint < 10; hint++) {
            population.hints.book(0, hint < hintsThatCameTrue);
        }
        double[] paid = new double[Rule.ALL.length];
        Arrays.fill(paid, 3);
        population.statisticsOf(0).book(true, paid);
        population.statisticsOf(0).bookMove(800);
        population.dwell.add(true, 5, Population.RUN_FADE);
        return population;
    }

    @Test
    void eachInstanceGetsAnEqualShareOfAllOutcomes() {
        Population shared = Population.shareOf(List.of(taught(1), taught(2), taught(9)), 2);
        // It has 6 of 15 hints, and the prior counts as one more.
        assertEquals(6.0 / 16, shared.hints.probability(0, 0));
    }

    @Test
    void scalingOutAndBackChangesNothing() {
        Population half = Population.shareOf(List.of(taught(3)), 2);
        assertArrayEquals(
                taught(3).toBytes(), Population.shareOf(List.of(half, half), 1).toBytes());
    }

    @Test
    void aShareOfOneMoveStillKnowsHowLongItTook() {
        assertEquals(
                800, Population.shareOf(List.of(taught(3)), 8).statisticsOf(0).moveMillis());
    }
}
