package io.foreshard.configuration;

import io.foreshard.core.forecast.FitOptions;
import io.foreshard.core.forecast.FitUse;
import io.foreshard.core.forecast.series.SeriesFamily;
import io.foreshard.core.mobility.AnalyzerOptions;
import io.foreshard.core.mobility.MoveCost;
import io.foreshard.core.window.WindowSize;
import java.time.Duration;

/**
 * Derives what the core's analyzer needs from the configured options. The Flink job and replays both use it, so that a
 * replay forecasts exactly as the job would. Stateless.
 */
public final class AnalyzerModel {

    private static final int MIN_ACTIVE_WINDOWS = 10;
    private static final Duration REFIT_INTERVAL = Duration.ofDays(7);
    private static final double NEW_REGION_THRESHOLD = 0.1;

    /** A score is published this often per horizon even if nothing has changed. */
    private static final int REFRESHES_PER_HORIZON = 2;

    private AnalyzerModel() {}

    /** @param parameters take precedence over the same options of the analyzer, since operators change them at run time */
    public static AnalyzerOptions options(
            AnalyzerConfiguration analyzer, LiveParameters parameters, double moveCostRoundTrips) {
        return new AnalyzerOptions(
                new WindowSize(analyzer.window().toMillis()),
                analyzer.historyWindows(),
                horizonWindows(analyzer),
                fit(analyzer),
                parameters.readWeight(),
                parameters.writeWeight(),
                parameters.demandFloor(),
                analyzer.anomaliesPerItemDay(),
                NEW_REGION_THRESHOLD,
                new MoveCost(moveCostRoundTrips));
    }

    /** Returns after how many windows, at least one, a score is published again even if nothing has changed. */
    public static int refreshWindows(AnalyzerConfiguration analyzer) {
        return Math.max(1, horizonWindows(analyzer) / REFRESHES_PER_HORIZON);
    }

    public static int horizonWindows(AnalyzerConfiguration analyzer) {
        return Math.toIntExact(analyzer.horizon().toMillis() / analyzer.window().toMillis());
    }

    private static FitOptions fit(AnalyzerConfiguration analyzer) {
        int interval =
                (int) Math.max(1, REFIT_INTERVAL.toMillis() / analyzer.window().toMillis());
        int activeWindows = Math.min(FitOptions.DEFAULT.minActiveWindows(), analyzer.historyWindows() / 2);
        return switch (analyzer.forecastModel()) {
            case BEST ->
                new FitOptions(analyzer.forecastFamily(), Math.max(MIN_ACTIVE_WINDOWS, activeWindows), interval);
            case ARIMA -> new FitOptions(SeriesFamily.ARIMA, MIN_ACTIVE_WINDOWS, interval, FitUse.ALWAYS);
            case HARMONIC -> new FitOptions(SeriesFamily.HARMONIC, MIN_ACTIVE_WINDOWS, interval, FitUse.ALWAYS);
        };
    }
}
