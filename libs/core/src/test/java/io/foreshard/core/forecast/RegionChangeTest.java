package io.foreshard.core.forecast;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.foreshard.core.window.LocalSlots;
import io.foreshard.core.window.WindowSize;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** These windows leave no weekly pattern, so only the models forecast. */
class RegionChangeTest {
    private static final int MOVED = 28;

    @ParameterizedTest(name = "windows of {0} minutes, used every {1} days")
    @CsvSource({"50, 1", "1440, 1", "1440, 7"})
    void tenDaysAfterARelocationNothingIsExpectedFromTheOldRegion(int minutes, int daysApart) {
        WindowSize windows = new WindowSize(Duration.ofMinutes(minutes).toMillis());
        DemandForecaster forecaster =
                new DemandForecaster(new ForecastOptions(0, 2000, 2, FitOptions.DEFAULT), LocalSlots.utc(windows));
        DemandSeries old = forecaster.start(0, Prior.VAGUE);
        DemandSeries present = forecaster.start(windowOf(MOVED, windows), Prior.VAGUE);
        for (int day = 0; day < MOVED + 7; day += daysApart) {
            (day < MOVED ? old : present).add(windowOf(day, windows), 30, 0);
        }
        long now = windowOf(MOVED + 10, windows);
        forecaster.close(old, now, closed -> false);
        forecaster.close(present, now, closed -> false);

        long since = RegionChange.firstWindowAfter(List.of(old.history(), present.history()), 0, now, windows)
                .orElse(0);

        assertEquals(0, forecaster.forecast(old, (double) now, since).sum().mean(), 0.001);
    }

    private static long windowOf(int day, WindowSize windows) {
        return windows.indexOf(Duration.ofDays(day).toMillis());
    }
}
