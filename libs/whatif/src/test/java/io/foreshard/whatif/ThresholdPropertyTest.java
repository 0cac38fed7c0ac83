package io.foreshard.whatif;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.configuration.document.SettingRecords;
import io.foreshard.core.ItemId;
import io.foreshard.core.Region;
import io.foreshard.core.placement.PlacementSettings;
import io.foreshard.whatif.StrategyCosts.Move;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** With the real analyzer and the shipped defaults, the policy threshold does not flap, and still follows a user who has moved. */
class ThresholdPropertyTest {

    private static final Region HOME = new Region("a");
    private static final Region FAR = new Region("b");
    private static final ItemId ITEM = new ItemId("alice", "cart");
    private static final long BEGIN_MILLIS = 1_767_571_200_000L;
    private static final long MINUTE = 60_000;
    private static final long[] GAPS_MILLIS = {10, 1_000, MINUTE, 5 * MINUTE};

    static LongStream seeds() {
        return LongStream.rangeClosed(1, Long.getLong("foreshard.seeds", 3));
    }

    /** Pages come at random times, and each makes some accesses from one region. */
    private static final class Traffic {
        private final List<Access> accesses = new ArrayList<>();
        private final SplittableRandom random;
        private final long meanGapMillis;
        private long now = BEGIN_MILLIS;

        Traffic(long seed, long meanGapMillis) {
            this.random = new SplittableRandom(seed * 31 + meanGapMillis);
            this.meanGapMillis = meanGapMillis;
        }

        Traffic pages(int count, int accessesPerPage, double farShare) {
            for (int page = 0; page < count; page++) {
                now += (long) (meanGapMillis * random.nextExponential());
                Region region = random.nextDouble() < farShare ? FAR : HOME;
                for (int i = 0; i < accessesPerPage; i++) {
                    accesses.add(new Access(++now, ITEM, region, random.nextInt(4) == 0));
                }
            }
            return this;
        }

        List<Move> moves() {
            return new StrategyCosts(AccessLog.of(accesses), RoundTrips.alike(List.of(HOME, FAR)), 3, line -> {})
                    .plan(
                            WhatIfResult.THRESHOLD,
                            SettingRecords.defaults(PlacementSettings.class)
                                    .withRules(PlacementSettings.Rules.THRESHOLD));
        }

        List<Region> targets() {
            return moves().stream().map(Move::target).toList();
        }
    }

    @Test
    void aNewItemGoesToItsUserByTheForecastAtAnyTimeOfTheHour() {
        for (long offset = 0; offset < 60 * MINUTE; offset += 5_000) {
            Traffic traffic = new Traffic(offset, 100);
            traffic.now += offset;
            traffic.pages(1, 1, 0).now += 9_000;
            assertEquals(List.of(FAR), traffic.pages(14, 1, 1).targets(), "offset " + offset);
        }
    }

    /** Following would move about 500 times. The first few accesses, or one long run, may take the item there and back by chance. */
    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void anItemThatTwoRegionsShareDoesNotCommute(long seed) {
        for (long gap : GAPS_MILLIS) {
            for (double share : new double[] {0.1, 0.35, 0.5, 0.65, 0.9}) {
                List<Region> targets =
                        new Traffic(seed, gap).pages(1_000, 1, share).targets();
                assertTrue(targets.size() <= 2, "gap " + gap + ", share " + share + ": " + targets);
            }
        }
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void theLongRunsOfAlternatingPagesAreNoVisits(long seed) {
        List<Region> targets = new Traffic(seed, 10_000).pages(300, 25, 0.5).targets();
        assertTrue(targets.size() <= 1, targets::toString);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void aGlanceMovesNothing(long seed) {
        for (long gap : GAPS_MILLIS) {
            Traffic traffic =
                    new Traffic(seed, gap).pages(300, 1, 0).pages(1, 1, 1).pages(300, 1, 0);
            assertEquals(List.of(), traffic.targets(), "gap " + gap);
        }
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void aTravelerHasTheItemAfterFourteenAccessesAndKeepsItAlthoughTheOldHomeLooksIn(long seed) {
        for (long gap : GAPS_MILLIS) {
            Traffic traffic = new Traffic(seed, gap).pages(500, 1, 0);
            traffic.now += 10 * MINUTE;
            long fourteenth = traffic.pages(14, 1, 1).now;

            List<Move> moves = traffic.pages(50, 1, 0.8).moves();

            assertEquals(List.of(FAR), moves.stream().map(Move::target).toList(), "gap " + gap);
            assertTrue(moves.get(0).timeMillis() <= fourteenth, "gap " + gap);
        }
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void theForecastBringsAnItemToItsMainUserIfTheHomeNeverFallsSilent(long seed) {
        Traffic traffic = new Traffic(seed, 5_000).pages(1_000, 1, 0).pages(10_000, 1, 0.8);
        assertEquals(List.of(FAR), traffic.targets());
    }
}
