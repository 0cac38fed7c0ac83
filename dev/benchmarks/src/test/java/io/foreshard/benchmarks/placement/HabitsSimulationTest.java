package io.foreshard.benchmarks.placement;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.benchmarks.placement.ServedArrivals.AheadCount;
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
import java.time.LocalDate;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.IntPredicate;
import java.util.function.IntToDoubleFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Analyzer and planner with the shipped defaults, on seven weeks of one customer with a habit. Missed arrivals are counted from the fourth week on, and moves
 * in vain over all weeks. Each limit names the days that nobody could foresee, and leaves one more for chance.
 */
class HabitsSimulationTest {

    private static final Region HOME = new Region("eu-west");
    private static final Region OFFICE = new Region("us-east");
    private static final Region THIRD = new Region("ap-south");
    private static final ItemId ITEM = new ItemId("ann", "data");
    private static final int DAYS = 49;
    private static final IntPredicate WORKING_DAYS = day -> day % 7 < 5;

    private final Random random = new Random(1);
    private final List<Access> accesses = new ArrayList<>();
    private ZonedDateTime monday = ZonedDateTime.parse("2026-05-04T00:00Z");

    private long at(int day, double hour) {
        return monday.plusDays(day).toInstant().toEpochMilli() + Math.round(hour * 3_600_000);
    }

    /** Four accesses per hour come at random. */
    private void stay(Region region, int day, double fromHour, double untilHour) {
        for (double hour = fromHour + random.nextExponential() / 4;
                hour < untilHour;
                hour += random.nextExponential() / 4) {
            accesses.add(new Access(at(day, hour), ITEM, region, false));
        }
    }

    /** The journeys take 45 minutes, and begin up to 15 minutes earlier or later than usual. */
    private void commute(IntPredicate works, IntToDoubleFunction usualHour) {
        for (int day = 0; day < DAYS; day++) {
            double usual = usualHour.applyAsDouble(day);
            double leaves = usual + random.nextDouble(-0.25, 0.25);
            double returns = usual + 9 + random.nextDouble(-0.25, 0.25);
            stay(HOME, day, usual - 2, leaves);
            stay(works.test(day) ? OFFICE : HOME, day, leaves + 0.75, returns);
            stay(HOME, day, returns + 0.75, usual + 14);
        }
    }

    private static List<StrategyCosts.Move> plan(AccessLog log) {
        Assumptions assumptions = new Assumptions(null, Duration.ofSeconds(2));
        return new StrategyCosts(log, RoundTrips.alike(log.regions()), 3, assumptions, line -> {})
                .plan("Foreshard", SettingRecords.defaults(PlacementSettings.class));
    }

    /** A move in vain and its way back are two moves more than following makes. */
    private void assertAtMost(int missedArrivals, long movesInVain) {
        AccessLog log = AccessLog.of(accesses);
        List<StrategyCosts.Move> moves = plan(log);
        ServedArrivals served = ServedArrivals.of(log, moves);
        String figures = served + " with " + moves.size() + " moves";
        assertTrue(served.fromFourthWeek().arrivals() - served.fromFourthWeek().ahead() <= missedArrivals + 1, figures);
        assertTrue(moves.size() <= served.all().arrivals() + 2 * (movesInVain + 1), figures);
    }

    /** The move in vain is that of the first Saturday, here and below. */
    @ParameterizedTest
    @CsvSource({"8.3", "23.6"})
    void aCommuterIsServedAheadByDayAndOverMidnight(double hour) {
        commute(WORKING_DAYS, day -> hour);
        assertAtMost(0, 1);
    }

    /** The job makes a patient rule the cheapest. The four weeks have 40 journeys, and all seven have 70. */
    @Test
    void aNightlyJobElsewhereDoesNotHideAHabit() {
        commute(WORKING_DAYS, day -> 8.3);
        for (int day = 1; day < DAYS; day++) {
            accesses.add(new Access(at(day, 3), ITEM, THIRD, false));
        }
        AccessLog log = AccessLog.of(accesses);

        List<StrategyCosts.Move> moves = plan(log);

        assertTrue(ServedArrivals.of(log, moves).fromFourthWeek().ahead() >= 36);
        assertTrue(moves.size() <= 80, moves.size() + " moves");
    }

    /** Four accesses are worth less than two moves of three each. */
    @Test
    void aHabitOfShortVisitsIsNotWorthMoving() {
        for (int day = 0; day < DAYS; day++) {
            stay(HOME, day, 0, 8);
            for (int hour = 12; hour < 16; hour++) {
                accesses.add(new Access(at(day, hour), ITEM, OFFICE, false));
            }
        }

        assertTrue(plan(AccessLog.of(accesses)).stream().noneMatch(move -> move.timeMillis() > at(14, 0)));
    }

    @Test
    void threeDaysPerWeekAreAHabit() {
        commute(day -> List.of(0, 2, 4).contains(day % 7), day -> 8.3);
        assertAtMost(0, 0);
    }

    /** Spring loses the two arrivals of a day or two. Autumn loses those of the day on which another continent's clock may be the right one. */
    @ParameterizedTest
    @CsvSource({
        "Europe/Dublin,2026-02-23,3",
        "America/New_York,2026-02-09,3",
        "Europe/Dublin,2026-09-28,0",
        "America/New_York,2026-09-28,3"
    })
    void aChangeOfClocksCostsNoMove(ZoneId zone, LocalDate firstDay, int missed) {
        monday = firstDay.atStartOfDay(zone);
        commute(WORKING_DAYS, day -> 8.3);
        assertAtMost(missed, 1);
    }

    @ParameterizedTest
    @CsvSource({"1", "7", "14", "100"})
    void anAbsenceCostsOneMoveAndOneArrivalHoweverLongItLasts(int days) {
        commute(WORKING_DAYS.and(day -> day < 22 || day >= 22 + days), day -> 8.3);
        assertAtMost(1, 2);
    }

    /** The new time is known after three days, and the old one can be too early on the first. */
    @ParameterizedTest
    @CsvSource({"6.8", "9.8"})
    void aHabitThatChangesItsTimeIsLearnedAgain(double newHour) {
        commute(WORKING_DAYS, day -> day < 28 ? 8.3 : newHour);
        assertAtMost(6, 3);
    }

    /** A tenth of the 84 arrivals may come before the move, since no journey lies between two shifts. */
    @Test
    void shiftsWithoutAGapAreServedAhead() {
        for (int day = 0; day < DAYS; day++) {
            stay(HOME, day, 0.4, 8.4);
            stay(OFFICE, day, 8.4, 16.4);
            stay(THIRD, day, 16.4, 24.4);
        }
        assertAtMost(7, 1);
    }

    /** Before the last trip, only one region has used the item for two weeks. */
    @Test
    void aWeeklyTripIsExpectedAfterACancelledOne() {
        for (int day = 0; day < 70; day++) {
            stay(day % 7 == 2 && day != 58 ? OFFICE : HOME, day, 9, 17);
        }
        AccessLog log = AccessLog.of(accesses);
        List<StrategyCosts.Move> moves = plan(log);
        assertEquals(new AheadCount(12, 12), ServedArrivals.of(log, moves).fromFourthWeek());
    }

    @Test
    void neitherAFollowingMoveNorDataThatNeverLeftIsAhead() {
        for (int week = 0; week < 5; week++) {
            accesses.add(new Access(at(7 * week, 9), ITEM, week % 2 == 0 ? HOME : OFFICE, false));
        }
        List<StrategyCosts.Move> moves =
                List.of(new StrategyCosts.Move(at(21, 8), ITEM, OFFICE), new StrategyCosts.Move(at(28, 9), ITEM, HOME));
        assertEquals(
                new ServedArrivals(new AheadCount(4, 1), new AheadCount(2, 1)),
                ServedArrivals.of(AccessLog.of(accesses), moves));
    }
}
