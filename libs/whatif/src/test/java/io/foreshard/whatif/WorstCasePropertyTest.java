package io.foreshard.whatif;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.configuration.document.SettingRecords;
import io.foreshard.core.ItemId;
import io.foreshard.core.Region;
import io.foreshard.core.Topology;
import io.foreshard.core.placement.PlacementSettings;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The bound of docs/design/placement.md holds for every item, with the shipped defaults, from a hundred accesses per second to one per week. The items of one seed
 * share a planner, so each is also misled by what the others have taught it. The optimum is computed here, apart from the product's.
 */
class WorstCasePropertyTest {

    private static final List<Region> REGIONS = List.of(new Region("a"), new Region("b"), new Region("c"));
    private static final Topology TOPOLOGY = RoundTrips.alike(REGIONS);
    private static final PlacementSettings DEFAULTS = SettingRecords.defaults(PlacementSettings.class);
    private static final double MOVE = DEFAULTS.moveCostRoundTrips();
    private static final long BEGIN_MILLIS = 1_767_571_200_000L;
    private static final long[] GAPS_MILLIS = {10, 1_000, 120_000, 3_600_000, 86_400_000, 604_800_000};
    private static final long MAX_SPAN_MILLIS = 400 * 86_400_000L;
    private static final long MINUTE_MILLIS = 60_000;
    private static final int MAX_ACCESSES = 3_000;
    private static final double EXTRA_MOVES = 15;

    static LongStream furtherSeeds() {
        return LongStream.rangeClosed(2, Math.max(2, Long.getLong("foreshard.seeds", 6)));
    }

    @Test
    void no_item_pays_more_than_the_bound() {
        assertBound(1);
    }

    @ParameterizedTest
    @MethodSource("furtherSeeds")
    @Tag("release")
    void no_item_pays_more_than_the_bound_with_further_seeds(long seed) {
        assertBound(seed);
    }

    private static void assertBound(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        Map<ItemId, List<Access>> items = new HashMap<>();
        for (long gap : GAPS_MILLIS) {
            for (int longestRun : new int[] {2, 12, 200, 5_000}) {
                ItemId item = new ItemId("gap" + gap, "run" + longestRun);
                items.put(item, traffic(item, gap, longestRun, random));
            }
        }
        AccessLog log =
                AccessLog.of(items.values().stream().flatMap(List::stream).toList());
        List<StrategyCosts.Move> moves = new StrategyCosts(log, TOPOLOGY, MOVE, line -> {}).plan("Foreshard", DEFAULTS);

        items.forEach((item, accesses) -> {
            double cost = cost(
                    accesses,
                    moves.stream().filter(move -> move.item().equals(item)).toList());
            double factor = 2 * (2 * REGIONS.size() - 1) * (1 + 1 / MOVE);
            double bound = factor * optimum(accesses) + EXTRA_MOVES * MOVE;
            assertTrue(cost <= bound, () -> "seed " + seed + ", " + item + ": " + cost + ", at most " + bound);
        });
    }

    /** Runs of random lengths. Now and then the item changes its habit, so that the rule which has led so far is the wrong one. */
    private static List<Access> traffic(ItemId item, long gapMillis, int longestRun, SplittableRandom random) {
        List<Access> accesses = new ArrayList<>();
        long now = BEGIN_MILLIS;
        int[] longest = {1, 1, 1};
        for (int run = 0; accesses.size() < MAX_ACCESSES && now < BEGIN_MILLIS + MAX_SPAN_MILLIS; run++) {
            if (run == 0 || random.nextInt(40) == 0) {
                Arrays.setAll(longest, region -> (int) Math.round(Math.pow(longestRun, random.nextDouble())));
            }
            int region = run == 0 ? 0 : random.nextInt(REGIONS.size());
            for (int left = run == 0 ? 1 : 1 + random.nextInt(longest[region]);
                    left > 0 && now < BEGIN_MILLIS + MAX_SPAN_MILLIS;
                    left--) {
                now += 1 + random.nextLong(2 * gapMillis);
                accesses.add(new Access(now, item, REGIONS.get(region), random.nextInt(5) == 0));
            }
        }
        return accesses;
    }

    /** The bound leaves out what is held back, here the accesses in the minute after two moves within a minute. {@link ContentionTest} limits that wait. */
    private static double cost(List<Access> accesses, List<StrategyCosts.Move> moves) {
        Region place = accesses.get(0).region();
        double cost = moves.size() * MOVE;
        int done = 0;
        for (Access access : accesses) {
            while (done < moves.size() && moves.get(done).timeMillis() < access.timestampMillis()) {
                place = moves.get(done++).target();
            }
            boolean damped = done >= 2
                    && moves.get(done - 1).timeMillis() - moves.get(done - 2).timeMillis() < MINUTE_MILLIS
                    && access.timestampMillis() - moves.get(done - 1).timeMillis() < MINUTE_MILLIS;
            cost += access.region().equals(place) || damped ? 0 : 1;
        }
        return cost;
    }

    /** The cheapest placement in hindsight, by dynamic programming over the place at each access. */
    private static double optimum(List<Access> accesses) {
        double[] costs = new double[REGIONS.size()];
        Arrays.setAll(costs, place -> REGIONS.get(place).equals(accesses.get(0).region()) ? 0 : MOVE);
        for (Access access : accesses) {
            double afterMove = Arrays.stream(costs).min().orElseThrow() + MOVE;
            Arrays.setAll(
                    costs,
                    place -> Math.min(costs[place], afterMove)
                            + (REGIONS.get(place).equals(access.region()) ? 0 : 1));
        }
        return Arrays.stream(costs).min().orElseThrow();
    }
}
