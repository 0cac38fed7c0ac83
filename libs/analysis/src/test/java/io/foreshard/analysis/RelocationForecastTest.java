package io.foreshard.analysis;

import static io.foreshard.analysis.HabitTrace.DUBLIN;
import static io.foreshard.analysis.HabitTrace.NEW_YORK;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Where the shipped defaults expect a customer who works in Dublin or in New York. Day 0 is a Monday. */
class RelocationForecastTest {
    @ParameterizedTest(name = "used on weekdays {0}")
    @ValueSource(strings = {"01", "03", "14", "56", "024", "123", "01234"})
    void tenDaysAfterARelocationAtMostATenthIsForTheOldRegion(String weekdays) {
        for (int day = 28; day < 35; day++) {
            int moved = day;
            double share = trace(weekdays, moved + 10, later -> later >= moved).forecastShare(DUBLIN, moved + 10);
            assertTrue(share <= 0.1, "moved on day " + moved + ": " + share);
        }
    }

    @ParameterizedTest(name = "used on weekdays {0}")
    @ValueSource(strings = {"04", "024"})
    void afterATripOfOneWeekTheCustomerIsExpectedAtHome(String weekdays) {
        double share = trace(weekdays, 35, day -> day >= 28).forecastShare(DUBLIN, 35);
        assertTrue(share >= 0.5, "share " + share);
    }

    @Test
    void theFirstDayAtHomeEndsALongTrip() {
        double share = trace("03", 43, day -> day >= 28 && day < 42).forecastShare(DUBLIN, 45);
        assertTrue(share >= 0.4, "share " + share);
    }

    @Test
    void aFewLoginsDuringAHolidayAreNoRelocation() {
        HabitTrace trace =
                trace("03", 28, day -> false).steady(NEW_YORK, 30, 9, 10, 3).steady(NEW_YORK, 33, 9, 10, 3);
        assertTrue(trace.forecastShare(DUBLIN, 38) >= 0.8);
    }

    private static HabitTrace trace(String weekdays, int days, IntPredicate isAway) {
        HabitTrace trace = new HabitTrace(days);
        IntStream.range(0, days)
                .filter(day -> weekdays.contains(Integer.toString(day % 7)))
                .forEach(day -> trace.officeDay(isAway.test(day) ? NEW_YORK : DUBLIN, day));
        return trace;
    }
}
