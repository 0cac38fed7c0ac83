package io.foreshard.core.forecast;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.foreshard.core.window.LocalSlots;
import io.foreshard.core.window.PackedInput;
import io.foreshard.core.window.PackedOutput;
import io.foreshard.core.window.WindowSize;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class LogDelayTest {

    private static final int START = 480_000;

    private final DemandForecaster forecaster =
            new DemandForecaster(ForecastOptions.hourly(), LocalSlots.utc(WindowSize.HOURLY));

    private static int accessesIn(int hour) {
        return hour % 24 < 10 ? 6 : 0;
    }

    private static DemandSeries restored(DemandSeries series) {
        PackedOutput out = new PackedOutput();
        series.writeTo(out);
        return DemandSeries.readFrom(new PackedInput(out.toByteArray()));
    }

    /** Three days, in which the accesses of each hour arrive so many hours later. */
    private DemandSeries deliver(int delay, List<Integer> judged) {
        DemandSeries series = forecaster.start(START, new Prior(3, 6));
        for (int hour = 0; hour <= 72; hour++) {
            forecaster.closeReported(series, START + hour + delay, closed -> {
                if (closed.window() >= START + 24) {
                    judged.add(closed.observed());
                }
                return false;
            });
            if (accessesIn(hour) > 0) {
                var _ = series.add(START + hour, accessesIn(hour), 0);
            }
            series = restored(series);
        }
        return series;
    }

    @Test
    void theModelsLearnTheSameFromALogThatIsAlwaysLate() {
        List<Integer> judgedOnTime = new ArrayList<>();
        List<Integer> judgedLate = new ArrayList<>();
        DemandForecast punctual = forecaster.forecast(deliver(0, judgedOnTime), START + 73, START);
        DemandForecast late = forecaster.forecast(deliver(1, judgedLate), START + 73, START);

        assertEquals(judgedOnTime, judgedLate);
        assertEquals("profile", late.model());
        assertArrayEquals(punctual.means(), late.means(), 0.1);
    }

    @Test
    void windowsCloseOnTimeAgainWhenTheLogIsPunctualAgain() {
        DemandSeries series = deliver(2, new ArrayList<>());
        for (int hour = 75; hour <= 96; hour++) {
            forecaster.closeReported(series, START + hour, closed -> false);
            var _ = series.add(START + hour, 1, 0);
        }
        assertEquals(START + 96, series.nextWindow());
    }

    @Test
    void oldLogsKeepNoWindowOpen() {
        DemandSeries series = deliver(0, new ArrayList<>());
        var _ = series.add(START + 50, 1, 0);
        forecaster.closeReported(series, START + 73, closed -> false);
        assertEquals(START + 73, series.nextWindow());
    }
}
