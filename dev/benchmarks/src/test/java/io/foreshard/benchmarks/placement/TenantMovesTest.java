package io.foreshard.benchmarks.placement;

import static io.foreshard.benchmarks.placement.TenantLog.AP;
import static io.foreshard.benchmarks.placement.TenantLog.EU;
import static io.foreshard.benchmarks.placement.TenantLog.millis;
import static io.foreshard.benchmarks.placement.TenantLog.user;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.configuration.document.SettingRecords;
import io.foreshard.core.ItemId;
import io.foreshard.core.Region;
import io.foreshard.core.placement.PlacementSettings;
import io.foreshard.whatif.Access;
import io.foreshard.whatif.AccessLog;
import io.foreshard.whatif.Assumptions;
import io.foreshard.whatif.RoundTrips;
import io.foreshard.whatif.StrategyCosts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tenants of several shapes, in a new deployment with the shipped defaults. All keys start in Europe, a move takes two seconds, and times are seconds. For
 * comparison, the same log is replayed with a customer for each key, so that every key decides alone.
 */
class TenantMovesTest {

    private static final double HOUR = 3_600;
    private static final double DAY = 24 * HOUR;

    private final TenantLog tenant = new TenantLog();

    @ParameterizedTest
    @CsvSource({"20,0.5,2", "100,0.5,2", "100,0.5,50", "1000,0.5,2", "100,20,2"})
    void aTenantThatTravelsArrivesWithinTwentyPages(int users, double gap, int roundsAtHome) {
        double departure = tenant.work(EU, 0, 0.05, roundsAtHome * users, page -> user(page % users));
        tenant.work(AP, departure, gap, 200, page -> user(page % users));

        assertAtMost(20, together().waits(AP, 0));
    }

    @Test
    void itComesBackAsOne() {
        tenant.work(EU, 0, 0.05, 200, page -> user(page % 100));
        tenant.work(AP, HOUR, 0.5, 100, page -> user(page % 50));
        tenant.work(EU, 2 * HOUR, 0.5, 200, page -> user(99 - page % 100));

        assertAtMost(20, together().waits(EU, 0));
    }

    @Test
    void aJobThatStaysBehindKeepsItsKeyAndHoldsNobodyBack() {
        tenant.work(EU, 0, 0.1, 3_000, page -> "heartbeat");
        tenant.work(EU, 0, 0.05, 200, page -> user(page % 100));
        tenant.work(AP, 100, 0.5, 200, page -> user(page % 100));

        Outcome outcome = together();

        assertAtMost(20, outcome.waits(AP, 0));
        assertEquals(0, outcome.waits(EU, 120));
    }

    @Test
    void aTenantFollowsAlthoughBothRegionsOverlapAtFirst() {
        tenant.work(EU, 0, 0.05, 2_000, page -> user(page % 500));
        tenant.work(AP, 95, 0.5, 200, page -> user(page % 500));

        assertAtMost(40, together().waits(AP, 0));
    }

    /** After a long time at home, the runs of Europe's keys are published too rarely to show that it is still at work. */
    @ParameterizedTest
    @CsvSource({"0.3,1", "0.3,150", "0.01,150", "10,150"})
    void twoOfficesAtWorkWaitNoMoreThanIfEachKeyDecidesAlone(double gap, int roundsAtHome) {
        SplittableRandom random = new SplittableRandom(1);
        tenant.work(EU, 0, 0.01, 100, TenantLog::user);
        double opening = tenant.work(EU, 1, gap, 50 * roundsAtHome, page -> user(page % 50));
        tenant.work(EU, opening, gap, 1_000, page -> user(random.nextInt(50)));
        tenant.work(AP, opening + gap / 2, gap, 1_000, page -> user(50 + random.nextInt(50)));

        Outcome outcome = together();

        assertEquals(0, outcome.waits(EU, 0));
        assertAtMost(alone().waits(AP, 0), outcome.waits(AP, 0));
    }

    @Test
    void twoOfficesThatTakeTurnsKeepTheirKeysFromTheThirdDayOn() {
        tenant.work(EU, 0, 0.01, 110, TenantLog::user);
        for (int day = 0; day < 5; day++) {
            for (int office = 0; office < 2; office++) {
                int first = 50 * office;
                Region region = office == 0 ? EU : AP;
                double morning = day * DAY + HOUR + office * DAY / 2;
                tenant.work(region, morning, 1, 100, page -> "shared:" + page % 10);
                tenant.work(region, morning + 20, 1, 500, page -> user(first + page % 50));
            }
        }

        List<StrategyCosts.Move> late = together().moves.stream()
                .filter(move -> move.timeMillis() > millis(2 * DAY)
                        && move.item().itemId().startsWith("user"))
                .toList();

        assertEquals(List.of(), late);
    }

    /** With few rounds, the first day of the second office looks like a journey. The first office then gets its keys back together. */
    @ParameterizedTest
    @CsvSource({"2,60", "2,43200", "4,60", "10,60", "10,43200"})
    void twoOfficesThatTakeTurnsWaitNoMoreThanIfEachKeyDecidesAlone(int rounds, double pause) {
        tenant.work(EU, 0, 0.01, 100, TenantLog::user);
        takeTurns(rounds, pause);

        Outcome together = together();
        Outcome alone = alone();

        assertAtMost(alone.waits(EU, 0) + alone.waits(AP, 0), together.waits(EU, 0) + together.waits(AP, 0));
    }

    /** Its keys are new, as a travelling tenant's may be. After a short pause, the first office's runs simply go on. */
    @ParameterizedTest
    @ValueSource(doubles = {60, 43_200})
    void anOfficeThatWasTakenAlongGetsItsKeysBackTogether(double pause) {
        takeTurns(10, pause);

        Outcome outcome = together();

        assertEquals(
                List.of(AP, EU),
                outcome.movesOf(user(49)).stream()
                        .map(StrategyCosts.Move::target)
                        .toList());
        assertEquals(
                List.of(AP),
                outcome.movesOf(user(99)).stream()
                        .map(StrategyCosts.Move::target)
                        .toList());
        assertAtMost(20, outcome.waits(EU, 0));
    }

    @ParameterizedTest
    @ValueSource(ints = {10, 50})
    void anOfficeGetsItsKeysBackWhileTheOtherOneStillWorks(int otherUsers) {
        double opening = 60 + tenant.work(EU, 0, 0.1, 1_000, page -> user(page % 100));
        tenant.work(AP, opening, 0.5, 2_000, page -> user(100 + page % otherUsers));
        tenant.work(EU, opening + 600, 0.5, 300, page -> user(page % 100));

        assertAtMost(20, together().waits(EU, 0));
    }

    @Test
    void aJobThatStaysBehindBringsNoKeysOfATravellingTenantBack() {
        double departure = tenant.work(EU, 0, 0.05, 2_000, page -> user(page % 500));
        tenant.work(AP, departure, 0.5, 1_000, page -> user(page % 100));
        tenant.work(EU, departure + 200, 1, 12, page -> user(400 + page));

        assertEquals(1, together().movesOf(user(300)).size());
    }

    @Test
    void theNewKeysOfASmallBranchDoNotTakeTheTenantAwayAtNight() {
        tenant.work(EU, 0, 0.1, 2_000, page -> user(page % 200));
        tenant.work(AP, 0, 1, 200, page -> user(200 + page % 20));
        tenant.work(AP, DAY / 2, 0.5, 300, page -> "order:" + page / 3);

        assertEquals(List.of(), together().movesOf(user(0)));
    }

    private void takeTurns(int rounds, double pause) {
        double time = 10;
        for (int turn = 0; turn < 6; turn++) {
            int first = 50 * (turn % 2);
            time = pause + tenant.work(first == 0 ? EU : AP, time, 0.5, 50 * rounds, page -> user(first + page % 50));
        }
    }

    @ParameterizedTest
    @ValueSource(doubles = {2.5, 10, 20})
    void aTenantThatTwoRegionsUseInTurnsDoesNotCommute(double turn) {
        tenant.work(EU, 0, 0.01, 1, page -> "archive");
        for (int n = 0; n * turn < 300; n++) {
            int first = 20 * n;
            tenant.work(n % 2 == 0 ? EU : AP, n * turn, turn / 20, 20, page -> "order:" + (first + page));
        }

        assertAtMost(3, together().movesOf("archive").size());
    }

    @Test
    void visitorsWhoTakeTurnsSoonMoveTheTenantNoMore() {
        tenant.work(EU, 0, 1, 1, page -> "archive");
        for (int visit = 0; visit < 20; visit++) {
            tenant.work(visit % 2 == 0 ? EU : AP, visit * 600, 1, 30, page -> "picture:" + page);
        }

        assertAtMost(3, together().movesOf("archive").size());
    }

    @Test
    void aTenantWithAHabitArrivesBeforeItsUsers() {
        tenant.work(EU, 0, 1, 1, page -> "archive");
        for (int day = 0; day < 10; day++) {
            tenant.work(EU, day * DAY + HOUR, 30, 480, page -> user(page % 12));
            tenant.work(AP, day * DAY + 13 * HOUR, 30, 480, page -> user(page % 12));
        }

        Outcome outcome = together();

        assertTrue(outcome.movesOf("archive").getLast().isAhead());
        assertEquals(0, outcome.waits(AP, 8 * DAY) + outcome.waits(EU, 8 * DAY));
    }

    @Test
    void aFewCommutersDoNotTakeTheTenantAlong() {
        for (int day = 0; day < 10; day++) {
            tenant.work(EU, day * DAY + HOUR, 30, 480, page -> user(page % 12));
            tenant.work(AP, day * DAY + 13 * HOUR, 30, 480, page -> user(page % 12));
            tenant.work(EU, day * DAY, 30, 2_880, page -> user(12 + page % 30));
        }

        assertEquals(List.of(), together().movesOf(user(20)));
    }

    private static void assertAtMost(long limit, long actual) {
        assertTrue(actual <= limit, actual + ", at most " + limit);
    }

    private Outcome together() {
        return new Outcome(tenant.log());
    }

    private Outcome alone() {
        return new Outcome(AccessLog.of(tenant.log().accesses().stream()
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
