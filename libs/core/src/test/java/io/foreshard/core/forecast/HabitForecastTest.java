package io.foreshard.core.forecast;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.window.LocalSlots;
import io.foreshard.core.window.WindowSize;
import java.util.Arrays;
import java.util.Random;
import java.util.function.IntUnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Forecasts of two days for an item that is used in ten hours of a day. Day 0 is a Monday. */
class HabitForecastTest {

    private static final long MONDAY = 2900L * 168 + 4 * 24;
    private static final FitOptions NO_FITS = new FitOptions(FitOptions.DEFAULT.family(), Integer.MAX_VALUE, 168);

    private final DemandForecaster forecaster =
            new DemandForecaster(new ForecastOptions(24, 1008, 48, NO_FITS), LocalSlots.utc(WindowSize.HOURLY));

    @ParameterizedTest
    @ValueSource(ints = {28, 29, 30, 31, 32, 33, 34})
    void tenDaysAfterARelocationAtMostATenthIsForTheOldRegion(int moved) {
        double old =
                forecast(moved + 10, day -> day % 7 < 5 && day < moved ? 3 : 0).mean();
        double present =
                forecast(moved + 10, day -> day % 7 < 5 && day >= moved ? 3 : 0).mean();

        assertTrue(old <= 0.1 * (old + present), old + " and " + present);
    }

    @ParameterizedTest
    @CsvSource({"10, 30", "30, 10", "1, 50"})
    void aNewLevelIsForecastAfterAWeek(int before, int after) {
        assertEquals(20 * after, forecast(35, day -> day < 28 ? before : after).mean(), 3 * after);
    }

    @Test
    void aRiseToOneAccessPerDayIsNoNewLevelButAFallFromThereIs() {
        double[] rise = new double[42];
        Arrays.fill(rise, 0, 10, 1);
        double[] fall = Arrays.stream(rise).map(count -> 1 - count).toArray();

        assertEquals(LastingChange.NONE, LastingChange.in(rise));
        assertEquals(10, LastingChange.in(fall).days());
    }

    /** A day of the trip has 30 accesses. */
    @ParameterizedTest
    @CsvSource({"5, 2", "5, 5", "5, 10", "12, 3", "12, 10"})
    void aTripThatHasEndedIsNoNewLevel(int length, int daysSince) {
        double mean = forecast(28 + length + daysSince, day -> day >= 28 && day < 28 + length && day % 7 < 5 ? 3 : 0)
                .mean();

        assertTrue(mean < 30, "two days have " + mean);
    }

    /** The older weeks still outweigh the sale, whose two days had 600 accesses against the usual 60. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 5})
    void aSaleThatHasEndedIsNoNewLevel(int daysSince) {
        double mean =
                forecast(33 + daysSince, day -> day >= 28 && day < 33 ? 30 : 3).mean();

        assertTrue(mean < 240, "two days have " + mean);
    }

    /** The latest day comes first. Counted back from an afternoon, the five days of each episode touch six. */
    @Test
    void anEpisodeHasEndedWhateverTheHourFromWhichDaysAreCounted() {
        double[] trip = Arrays.copyOf(new double[] {0, 2, 24, 24, 24, 24, 22}, 41);
        double[] sale = Arrays.stream(trip).map(count -> 24 + 9 * count).toArray();

        assertEquals(LastingChange.NONE, LastingChange.in(trip));
        assertEquals(LastingChange.NONE, LastingChange.in(sale));
    }

    @Test
    void aWeeklyTripIsForeseenAfterACancelledOne() {
        assertTrue(forecast(38, day -> day % 7 == 3 && day != 31 ? 4 : 0).mean() > 12);
    }

    @Test
    void theFirstDayAfterAHolidayBringsTheHabitBack() {
        assertTrue(forecast(36, day -> day % 7 < 5 && day / 7 != 4 ? 3 : 0).mean() > 36);
    }

    @Test
    void theIntervalsHoldForDaysOffAndBusyDays() {
        Random random = new Random(1);
        int held = 0;
        for (int trial = 0; trial < 200; trial++) {
            int[] rates = random.ints(42, 0, 8).map(draw -> 10 * draw).toArray();
            IntUnaryOperator perHour = day -> day % 7 < 5 ? rates[day] : 0;
            int today = 28 + trial % 5;
            PredictiveDistribution sum = forecast(today, perHour);
            int came = 10 * (perHour.applyAsInt(today) + perHour.applyAsInt(today + 1));
            held += sum.quantile(0.025) <= came && came <= sum.quantile(0.975) ? 1 : 0;
        }
        assertTrue(held >= 180, held + " of 200");
    }

    @Test
    void aRegularItemKeepsANarrowInterval() {
        PredictiveDistribution sum = forecast(35, day -> 50);

        assertTrue(sum.quantile(0.025) > 800 && sum.quantile(0.975) < 1200, sum::toString);
    }

    private PredictiveDistribution forecast(int today, IntUnaryOperator perHour) {
        DemandSeries series = forecaster.start(MONDAY, Prior.VAGUE);
        for (int hour = 0; hour < 24 * today; hour++) {
            if (hour % 24 >= 8 && hour % 24 < 18 && perHour.applyAsInt(hour / 24) > 0) {
                series.add(MONDAY + hour, perHour.applyAsInt(hour / 24), 0);
            }
        }
        long now = MONDAY + 24L * today;
        forecaster.close(series, now, closed -> false);
        return forecaster.forecast(series, (double) now, MONDAY).sum();
    }
}
