package io.foreshard.core.placement.rules;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.Region;
import io.foreshard.core.Topology;
import io.foreshard.core.placement.Fixture;
import io.foreshard.core.placement.prices.AccessCosts;
import io.foreshard.core.placement.prices.RegionPrices;
import io.foreshard.core.placement.prices.RegionTable;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class CostGuardTest {

    private static final double MOVE = 5;
    private static final long MINUTE = 60_000;

    private static final AccessCosts PRICES = prices();

    private static AccessCosts prices() {
        Region eu = new Region("eu");
        Region us = new Region("us");
        Topology topology = new Topology(
                List.of(eu, us), Map.of(eu, Map.of(us, Duration.ofMillis(80))), Map.of(Fixture.partition(eu), eu));
        RegionTable table = new RegionTable();
        table.put(0, eu, 0);
        table.put(1, us, 0);
        return AccessCosts.of(table, new RegionPrices(topology, MOVE), 0);
    }

    /** All other items have fared so much better by following every access that no election would find another rule. */
    private static RuleStatistics followers() {
        double[] paid = new double[Rule.ALL.length];
        Arrays.fill(paid, 1e12);
        paid[Rule.FOLLOW_LAST.index()] = 0;
        RuleStatistics shared = new RuleStatistics();
        shared.book(true, paid);
        return shared;
    }

    @Test
    void anItemUnlikeAllOthersIsNotLedAstrayByThem() {
        VirtualPlacements virtual = new VirtualPlacements();
        RuleStatistics shared = followers();
        double own = 0;
        double safe = 0;
        int place = 0;
        int alternations = 5_000;
        for (int i = 0; i < alternations; i++) {
            int from = i % 2;
            int safePlace = virtual.track(Rule.WORK_FUNCTION).place();
            long now = (i + 1) * MINUTE;
            virtual.book(new RunIncrement(from, 0, 1, now, now), PRICES, shared);
            int next = virtual.track(virtual.leader()).place();
            virtual.moved(next, now, PRICES);
            own += PRICES.access(place, from) + (next == place ? 0 : MOVE);
            safe += PRICES.access(safePlace, from)
                    + (virtual.track(Rule.WORK_FUNCTION).place() == safePlace ? 0 : MOVE);
            place = next;
        }
        double bound = CostGuard.FACTOR * safe + (CostGuard.SLACK_MOVES + 2) * MOVE;
        assertTrue(own <= bound, own + ", at most " + bound);
        assertTrue(bound < alternations * MOVE / 2, "what following would cost is far above the bound " + bound);
    }

    /** While old logs are read there are no forecasts. The rules that go by the plan would only wait, and look bad beside the others. */
    @Test
    void withoutForecastsThePlanGetsNoReputation() {
        VirtualPlacements virtual = new VirtualPlacements();
        RuleStatistics shared = new RuleStatistics();
        for (int i = 0; i < 1_000; i++) {
            long now = (i + 1) * MINUTE;
            virtual.book(new RunIncrement(i / 10 % 2, i % 10, i % 10 + 1, now, now), PRICES, shared);
        }
        assertEquals(shared.costPerChange(Rule.LEARNED, MOVE), shared.costPerChange(Rule.PLAN_OR_5, MOVE));
    }

    @Test
    void itIsUpFromTheSlackOnUntilAllIsMadeGood() {
        CostGuard guard = new CostGuard();
        guard.book(CostGuard.SLACK_MOVES * MOVE, 0, PRICES);
        assertFalse(guard.isUp());
        guard.book(1, 0, PRICES);
        assertTrue(guard.isUp());
        guard.book(0, CostGuard.SLACK_MOVES * MOVE / CostGuard.FACTOR, PRICES);
        assertTrue(guard.isUp());
        guard.book(0, 1, PRICES);
        assertFalse(guard.isUp());
    }

    @Test
    void whatWasSavedLongAgoDoesNotCount() {
        CostGuard guard = new CostGuard();
        guard.book(0, 1e6, PRICES);
        guard.book(CostGuard.SLACK_MOVES * MOVE + 1, 0, PRICES);
        assertTrue(guard.isUp());
        assertEquals(MOVE, PRICES.move());
    }
}
