package io.foreshard.analysis;

import static io.foreshard.analysis.HabitTrace.DUBLIN;
import static io.foreshard.analysis.HabitTrace.NEW_YORK;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.Region;
import java.util.Arrays;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Where the shipped defaults expect a customer who works in Dublin or in New York. Day 0 is a Monday. */
class RelocationForecastTest {

    /** An office day has eight sessions of four requests. */
    private static final double ACCESSES_PER_DAY = 32;

    private static final int SEEDS = 6;

    @ParameterizedTest(name = "used on weekdays {0}")
    @ValueSource(strings = {"0", "2", "6", "01", "03", "14", "56", "024", "123", "01234"})
    void tenDaysAfterARelocationAtMostATenthIsForTheOldRegion(String weekdays) {
        for (int day = 28; day < 35; day++) {
            int moved = day;
            double share = trace(weekdays, moved + 10, later -> later >= moved).forecastShare(DUBLIN, moved + 10);
            assertTrue(share <= 0.1, "moved on day " + moved + ": " + share);
        }
    }

    /** Four accesses per day of use are so few that chance can leave the new region with a single one. */
    @ParameterizedTest(name = "used on weekdays {0}, seed {1}")
    @CsvSource({"0, 233, 33", "6, 30, 30", "01, 130, 30", "56, 129, 29"})
    void aRelocationOfAThinUseIsFollowedToo(String weekdays, int seed, int moved) {
        HabitTrace trace = new HabitTrace(seed);
        daysOfUse(weekdays, moved + 10).forEach(day -> trace.steady(day >= moved ? NEW_YORK : DUBLIN, day, 9, 17, 0.5));

        double share = trace.forecastShare(DUBLIN, moved + 10);
        assertTrue(share <= 0.1, "share " + share);
    }

    @ParameterizedTest(name = "used on weekdays {0}")
    @ValueSource(strings = {"04", "024", "01234"})
    void afterATripOfOneWeekTheCustomerIsExpectedAtHome(String weekdays) {
        double share = trace(weekdays, 35, day -> day >= 28).forecastShare(DUBLIN, 35);
        assertTrue(share >= 0.5, "share " + share);
    }

    @ParameterizedTest(name = "seed {0}")
    @ValueSource(ints = {0, 1, 2, 3, 4, 5})
    void aWorkingWeekAwayLeavesMoreThanHalfOfTheForecastAtHome(int seed) {
        double mean =
                trace(seed, "01234", 35, day -> day >= 28).forecast(DUBLIN, 35).mean();
        assertTrue(mean > ACCESSES_PER_DAY, "two days have " + mean);
    }

    @ParameterizedTest(name = "used on weekdays {0}")
    @ValueSource(strings = {"2", "23", "02"})
    void aUseOnFewWeekdaysIsForecastInFullAndOnlyForThose(String weekdays) {
        double usual = ACCESSES_PER_DAY * weekdays.replace("0", "").length();
        assertEquals(usual, meanOfSeeds(seed -> trace(seed, weekdays, 37, day -> false), DUBLIN, 37), 0.2 * usual);
        assertEquals(0, meanOfSeeds(seed -> trace(seed, weekdays, 39, day -> false), DUBLIN, 39), 0.1 * usual);
    }

    @Test
    void aWeeklyTripIsForecastInFullAndMostlyAfterACancelledOne() {
        double regular = meanOfSeeds(seed -> trace(seed, "01234", 37, day -> day % 7 == 2), NEW_YORK, 37);
        double cancelled =
                meanOfSeeds(seed -> trace(seed, "01234", 37, day -> day % 7 == 2 && day != 30), NEW_YORK, 37);

        assertEquals(ACCESSES_PER_DAY, regular, 0.2 * ACCESSES_PER_DAY);
        assertTrue(cancelled > ACCESSES_PER_DAY / 2, "two days have " + cancelled);
    }

    @Test
    void theIntervalAfterAFewIdleDaysIsNotWiderThanThreeTimesTheUse() {
        for (int seed = 0; seed < SEEDS; seed++) {
            double upper =
                    trace(seed, "23", 9, day -> false).forecast(DUBLIN, 9).upper();
            assertTrue(upper < 3 * 2 * ACCESSES_PER_DAY, "seed " + seed + ": " + upper);
        }
    }

    /** The second burst comes at the same time of the week. */
    @ParameterizedTest(name = "bursts on days {0}")
    @ValueSource(strings = {"0", "1", "1 36"})
    void aBurstInTheFirstDaysIsNoWeeklyHabit(String days) {
        int[] bursts =
                Arrays.stream(days.split(" ", -1)).mapToInt(Integer::parseInt).toArray();
        HabitTrace trace = trace(1, "01234", 42, day -> false);
        Arrays.stream(bursts).forEach(day -> trace.steady(DUBLIN, day, 11, 12, 1500));

        assertEquals(2 * ACCESSES_PER_DAY, trace.forecast(DUBLIN, 14).mean(), ACCESSES_PER_DAY);
        assertEquals(2 * ACCESSES_PER_DAY, trace.forecast(DUBLIN, 42).mean(), ACCESSES_PER_DAY);
    }

    @Test
    void theIntervalOfARegularTripEndsBelowThreeTimesItsUse() {
        for (int seed = 0; seed < SEEDS; seed++) {
            double upper = trace(seed, "01234", 37, day -> day % 7 == 2)
                    .forecast(NEW_YORK, 37)
                    .upper();
            assertTrue(upper < 3 * ACCESSES_PER_DAY, "seed " + seed + ": " + upper);
        }
    }

    @Test
    void theFirstDayAtHomeEndsALongTrip() {
        IntFunction<HabitTrace> traces = seed -> trace(seed, "03", 43, day -> day >= 28 && day < 42);
        double home = meanOfSeeds(traces, DUBLIN, 45);
        double share = home / (home + meanOfSeeds(traces, NEW_YORK, 45));
        assertTrue(share >= 0.4, "share " + share);
    }

    @Test
    void aFewLoginsDuringAHolidayAreNoRelocation() {
        HabitTrace trace =
                trace("03", 28, day -> false).steady(NEW_YORK, 30, 9, 10, 3).steady(NEW_YORK, 33, 9, 10, 3);
        assertTrue(trace.forecastShare(DUBLIN, 38) >= 0.8);
    }

    private static double meanOfSeeds(IntFunction<HabitTrace> traces, Region region, int day) {
        return IntStream.range(0, SEEDS)
                .mapToDouble(seed -> traces.apply(seed).forecast(region, day).mean())
                .average()
                .orElseThrow();
    }

    private static HabitTrace trace(String weekdays, int days, IntPredicate isAway) {
        return trace(days, weekdays, days, isAway);
    }

    private static HabitTrace trace(int seed, String weekdays, int days, IntPredicate isAway) {
        HabitTrace trace = new HabitTrace(seed);
        daysOfUse(weekdays, days).forEach(day -> trace.officeDay(isAway.test(day) ? NEW_YORK : DUBLIN, day));
        return trace;
    }

    private static IntStream daysOfUse(String weekdays, int days) {
        return IntStream.range(0, days).filter(day -> weekdays.contains(Integer.toString(day % 7)));
    }
}
