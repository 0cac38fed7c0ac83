package io.foreshard.whatif;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.configuration.document.SettingRecords;
import io.foreshard.core.ItemId;
import io.foreshard.core.Region;
import io.foreshard.core.placement.PlacementSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tenants of several shapes, in a new deployment with the shipped defaults. All keys start in Europe, a move takes two seconds, and times are seconds. For
 * comparison, the same log is replayed with a customer for each key, so that every key decides alone.
 */
class TenantMovesTest {

    private static final Region EU = new Region("eu");
    private static final Region AP = new Region("ap");
    private static final long BEGIN_MILLIS = 1_767_571_200_000L;
    private static final double HOUR = 3_600;
    private static final double DAY = 24 * HOUR;

    private final List<Access> log = new ArrayList<>();

    @ParameterizedTest
    @CsvSource({"20,0.5,2", "100,0.5,2", "100,0.5,50", "1000,0.5,2", "100,20,2"})
    void aTenantThatTravelsArrivesWithinTwentyPages(int users, double gap, int roundsAtHome) {
        double departure = work(EU, 0, 0.05, roundsAtHome * users, page -> user(page % users));
        work(AP, departure, gap, 200, page -> user(page % users));

        assertAtMost(20, together().waits(AP, 0));
    }

    @Test
    void itComesBackAsOne() {
        work(EU, 0, 0.05, 200, page -> user(page % 100));
        work(AP, HOUR, 0.5, 100, page -> user(page % 50));
        work(EU, 2 * HOUR, 0.5, 200, page -> user(99 - page % 100));

        assertAtMost(20, together().waits(EU, 0));
    }

    @Test
    void aJobThatStaysBehindKeepsItsKeyAndHoldsNobodyBack() {
        work(EU, 0, 0.1, 3_000, page -> "heartbeat");
        work(EU, 0, 0.05, 200, page -> user(page % 100));
        work(AP, 100, 0.5, 200, page -> user(page % 100));

        Outcome outcome = together();

        assertAtMost(20, outcome.waits(AP, 0));
        assertEquals(0, outcome.waits(EU, 120));
    }

    @Test
    void aTenantFollowsAlthoughBothRegionsOverlapAtFirst() {
        work(EU, 0, 0.05, 2_000, page -> user(page % 500));
        work(AP, 95, 0.5, 200, page -> user(page % 500));

        assertAtMost(40, together().waits(AP, 0));
    }

    /** After a long time at home, the runs of Europe's keys are published too rarely to show that it is still at work. */
    @ParameterizedTest
    @CsvSource({"0.3,1", "0.3,150", "0.01,150", "10,150"})
    void twoOfficesAtWorkWaitNoMoreThanIfEachKeyDecidesAlone(double gap, int roundsAtHome) {
        SplittableRandom random = new SplittableRandom(1);
        work(EU, 0, 0.01, 100, TenantMovesTest::user);
        double opening = work(EU, 1, gap, 50 * roundsAtHome, page -> user(page % 50));
        work(EU, opening, gap, 1_000, page -> user(random.nextInt(50)));
        work(AP, opening + gap / 2, gap, 1_000, page -> user(50 + random.nextInt(50)));

        Outcome outcome = together();

        assertEquals(0, outcome.waits(EU, 0));
        assertAtMost(alone().waits(AP, 0), outcome.waits(AP, 0));
    }

    @Test
    void twoOfficesThatTakeTurnsKeepTheirKeysFromTheThirdDayOn() {
        work(EU, 0, 0.01, 110, TenantMovesTest::user);
        for (int day = 0; day < 5; day++) {
            for (int office = 0; office < 2; office++) {
                int first = 50 * office;
                Region region = office == 0 ? EU : AP;
                double morning = day * DAY + HOUR + office * DAY / 2;
                work(region, morning, 1, 100, page -> "shared:" + page % 10);
                work(region, morning + 20, 1, 500, page -> user(first + page % 50));
            }
        }

        List<StrategyCosts.Move> late = together().moves.stream()
                .filter(move -> move.timeMillis() > millis(2 * DAY)
                        && move.item().itemId().startsWith("user"))
                .toList();

        assertEquals(List.of(), late);
    }

    @ParameterizedTest
    @ValueSource(doubles = {2.5, 10, 20})
    void aTenantThatTwoRegionsUseInTurnsDoesNotCommute(double turn) {
        work(EU, 0, 0.01, 1, page -> "archive");
        for (int n = 0; n * turn < 300; n++) {
            int first = 20 * n;
            work(n % 2 == 0 ? EU : AP, n * turn, turn / 20, 20, page -> "order:" + (first + page));
        }

        assertAtMost(3, together().movesOf("archive").size());
    }

    @Test
    void visitorsWhoTakeTurnsSoonMoveTheTenantNoMore() {
        work(EU, 0, 1, 1, page -> "archive");
        for (int visit = 0; visit < 20; visit++) {
            work(visit % 2 == 0 ? EU : AP, visit * 600, 1, 30, page -> "picture:" + page);
        }

        assertAtMost(3, together().movesOf("archive").size());
    }

    @Test
    void aTenantWithAHabitArrivesBeforeItsUsers() {
        work(EU, 0, 1, 1, page -> "archive");
        for (int day = 0; day < 10; day++) {
            work(EU, day * DAY + HOUR, 30, 480, page -> user(page % 12));
            work(AP, day * DAY + 13 * HOUR, 30, 480, page -> user(page % 12));
        }

        Outcome outcome = together();

        assertTrue(outcome.movesOf("archive").getLast().isAhead());
        assertEquals(0, outcome.waits(AP, 8 * DAY) + outcome.waits(EU, 8 * DAY));
    }

    @Test
    void aFewCommutersDoNotTakeTheTenantAlong() {
        for (int day = 0; day < 10; day++) {
            work(EU, day * DAY + HOUR, 30, 480, page -> user(page % 12));
            work(AP, day * DAY + 13 * HOUR, 30, 480, page -> user(page % 12));
            work(EU, day * DAY, 30, 2_880, page -> user(12 + page % 30));
        }

        assertEquals(List.of(), together().movesOf(user(20)));
    }

    private static void assertAtMost(long limit, long actual) {
        assertTrue(actual <= limit, actual + ", at most " + limit);
    }

    private static String user(int number) {
        return "user:" + number;
    }

    private static long millis(double time) {
        return BEGIN_MILLIS + Math.round(1000 * time);
    }

    /** Adds pages that write one key each, and returns when they are over. */
    private double work(Region region, double from, double gap, int pages, IntFunction<String> keyOfPage) {
        for (int page = 0; page < pages; page++) {
            log.add(new Access(millis(from + page * gap), new ItemId("tenant", keyOfPage.apply(page)), region, true));
        }
        return from + pages * gap;
    }

    private Outcome together() {
        return new Outcome(AccessLog.of(log));
    }

    private Outcome alone() {
        return new Outcome(AccessLog.of(log.stream()
                .map(access -> new Access(
                        access.timestampMillis(),
                        new ItemId(access.item().itemId().replace(':', '-'), "key"),
                        access.region(),
                        true))
                .toList()));
    }

    private static final class Outcome {

        private final List<StrategyCosts.Move> moves;
        private final List<Access> remote = new ArrayList<>();

        Outcome(AccessLog log) {
            PlacementSettings shipped = SettingRecords.defaults(PlacementSettings.class);
            moves = new StrategyCosts(
                            log,
                            RoundTrips.alike(List.of(EU, AP)),
                            shipped.moveCostRoundTrips(),
                            new Assumptions(EU, Duration.ofSeconds(2)),
                            line -> {})
                    .plan("Foreshard", shipped);
            Map<ItemId, Region> homes = new HashMap<>();
            int done = 0;
            for (Access access : log.accesses()) {
                for (; done < moves.size() && moves.get(done).timeMillis() < access.timestampMillis(); done++) {
                    homes.put(moves.get(done).item(), moves.get(done).target());
                }
                if (!homes.getOrDefault(access.item(), EU).equals(access.region())) {
                    remote.add(access);
                }
            }
        }

        long waits(Region region, double since) {
            return remote.stream()
                    .filter(access -> access.region().equals(region) && access.timestampMillis() >= millis(since))
                    .count();
        }

        List<StrategyCosts.Move> movesOf(String itemId) {
            return moves.stream()
                    .filter(move -> move.item().itemId().equals(itemId))
                    .toList();
        }
    }
}
