package io.foreshard.core.placement.rules;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.PartitionId;
import io.foreshard.core.Region;
import io.foreshard.core.Topology;
import io.foreshard.core.placement.prices.AccessCosts;
import io.foreshard.core.placement.prices.RegionPrices;
import io.foreshard.core.placement.prices.RegionTable;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class MoveCounterfactualTest {

    private static final Region A = new Region("a");
    private static final Region B = new Region("b");
    private static final double MOVE = 2;

    private final AccessCosts prices = prices();

    private static AccessCosts prices() {
        Topology topology = new Topology(
                List.of(A, B),
                Map.of(A, Map.of(B, Duration.ofMillis(100))),
                Map.of(new PartitionId("a-1"), A, new PartitionId("b-1"), B));
        RegionTable regions = new RegionTable();
        regions.put(0, A, 0);
        regions.put(1, B, 0);
        return AccessCosts.of(regions, new RegionPrices(topology, MOVE), 0);
    }

    private static MoveCounterfactual moveFromAToB() {
        return new MoveCounterfactual(new float[MoveInputs.COUNT], 1, 0, MOVE);
    }

    @Test
    void whoWasMovedInVainGoesBackOnceItHasCostAnotherMove() {
        MoveCounterfactual counterfactual = moveFromAToB();
        counterfactual.serve(new RunIncrement(0, 0, 2, 1, 10), prices);
        assertFalse(counterfactual.isOver());
        counterfactual.serve(new RunIncrement(0, 2, 100, 10, 1000), prices);
        assertTrue(counterfactual.isOver());
        assertEquals(MOVE + 3 + MOVE, counterfactual.difference(), 1e-9);
    }

    @Test
    void whoStayedThoughMuchWasAskedForElsewhereFollows() {
        MoveCounterfactual counterfactual = moveFromAToB();
        counterfactual.serve(new RunIncrement(1, 0, 100, 1, 1000), prices);
        assertTrue(counterfactual.isOver());
        assertEquals(MOVE - 5 - MOVE, counterfactual.difference(), 1e-9);
    }
}
