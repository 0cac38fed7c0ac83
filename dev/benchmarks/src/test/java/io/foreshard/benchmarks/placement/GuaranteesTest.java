package io.foreshard.benchmarks.placement;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.ItemId;
import io.foreshard.core.Region;
import io.foreshard.core.placement.prices.OfflineOptimum;
import io.foreshard.whatif.Access;
import io.foreshard.whatif.AccessLog;
import io.foreshard.whatif.Replay;
import io.foreshard.whatif.RoundTrips;
import io.foreshard.whatif.StrategyCosts;
import io.foreshard.whatif.Timeline;
import io.foreshard.whatif.WhatIfResult;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.IntBinaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Demand that nothing can be learnt from, or that makes a fool of whoever learns: hardly worse than the best fixed rule, once there was time to see it. */
class GuaranteesTest {

    private static final List<Region> REGIONS =
            List.of(new Region("ap"), new Region("eu"), new Region("sa"), new Region("us"));
    private static final int ITEMS = 100;
    private static final double MOVE = 2;
    private static final int ACCESSES = 100_000;
    private static final long START = 1_767_571_200_000L;
    private static final long HOUR = 3_600_000;
    /** Every item is accessed once in this time. */
    private static final long ROUND = HOUR / 2;

    /** Where an access comes from: item and round, to an index of a region. */
    private static double overBestRule(IntBinaryOperator from) {
        List<Access> accesses = new ArrayList<>();
        for (int i = 0; i < ACCESSES; i++) {
            int item = i % ITEMS;
            accesses.add(new Access(
                    START + i / ITEMS * ROUND + item * (ROUND / ITEMS),
                    new ItemId("c" + item, "doc"),
                    REGIONS.get(from.applyAsInt(item, i / ITEMS)),
                    false));
        }
        StrategyCosts strategies =
                new StrategyCosts(AccessLog.of(accesses), RoundTrips.alike(REGIONS), MOVE, line -> {});
        strategies.plan("Foreshard", PlacementBenchmark.settings(MOVE));
        double[] costs = strategies.result("generated", true).placements().stream()
                .mapToDouble(GuaranteesTest::inLastHalf)
                .toArray();
        return costs[0] / Arrays.stream(costs).skip(1).min().orElseThrow();
    }

    /** The first half is for learning. */
    private static double inLastHalf(WhatIfResult.Placement placement) {
        List<Timeline.Step> steps = placement.timeline();
        return placement.cost() - steps.get(steps.size() / 2 - 1).cost();
    }

    private static void assertHardlyWorse(double ratio) {
        assertTrue(ratio <= 1.05, () -> ratio + " times the best rule's cost");
    }

    @Test
    @Tag("release")
    void accessesFromAnywhere() {
        Random random = new Random(1);
        assertHardlyWorse(overBestRule((item, round) -> random.nextInt(REGIONS.size())));
    }

    @Test
    @Tag("release")
    void twoRegionsByTurns() {
        assertHardlyWorse(overBestRule((item, round) -> (item + round) % 2));
    }

    @Test
    @Tag("release")
    void aNewHabitAfterEveryLearntOne() {
        assertHardlyWorse(overBestRule((item, round) -> {
            int week = round / 336;
            int hour = round / 2 % 24;
            boolean away = (hour + 24 - (item + 7 * week) % 24) % 24 < 8;
            return (item + week + (away ? 1 + (item + week) % 3 : 0)) % REGIONS.size();
        }));
    }

    /** Always from elsewhere: {@code 2n - 1} for the work function, one access more a move, and twice that for the guard. */
    @Test
    void whoeverKnowsWhereAnItemIsAndAsksFromElsewhere() {
        int regions = 3;
        double bound = 2 * (2 * regions - 1) * (1 + 1 / MOVE);
        Map<ItemId, Region> homes = new HashMap<>();
        double[] moves = new double[1];
        Replay replay = new Replay(
                RoundTrips.alike(REGIONS.subList(0, regions)),
                PlacementBenchmark.settings(MOVE),
                forecast -> forecast,
                (now, item, target) -> {
                    homes.put(item, target);
                    moves[0]++;
                });
        ItemId item = new ItemId("c", "doc");
        homes.put(item, REGIONS.get(0));
        OfflineOptimum optimum = new OfflineOptimum(regions, 0, MOVE);
        Random random = new Random(2);
        int accesses = 20_000;
        for (int i = 0; i < accesses; i++) {
            int home = REGIONS.indexOf(homes.get(item));
            int from = i == 0 ? 0 : (home + 1 + random.nextInt(regions - 1)) % regions;
            double[] costs = new double[regions];
            for (int region = 0; region < regions; region++) {
                costs[region] = region == from ? 0 : 1;
            }
            optimum.serve(costs);
            replay.accept(new Access(START + i * (HOUR / 20), item, REGIONS.get(from), false));
        }
        double ratio = (accesses - 1 + MOVE * moves[0]) / optimum.cost();
        assertTrue(ratio <= bound, () -> ratio + " times the optimum, at most " + bound);
    }
}
