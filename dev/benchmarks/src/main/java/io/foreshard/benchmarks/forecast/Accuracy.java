package io.foreshard.benchmarks.forecast;

import io.foreshard.core.forecast.series.SeriesForecast;
import java.util.DoubleSummaryStatistics;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * Compares forecasts with the values that followed. Not thread-safe.
 *
 * <p>The mean absolute scaled error (MASE) of a series is its mean absolute error over the horizon, divided by the mean of {@code |x[t] - x[t - season]|}
 * over its training values. A series for which that is 0 has no MASE, and counts only for the coverage of the intervals.
 */
final class Accuracy {

    private final int season;
    private final DoubleSummaryStatistics scaledErrors = new DoubleSummaryStatistics();
    private final DoubleSummaryStatistics covered = new DoubleSummaryStatistics();

    Accuracy(int season) {
        this.season = season;
    }

    void add(double[] known, double[] later, SeriesForecast forecast) {
        double[] means = forecast.means();
        double[] lows = forecast.lows();
        double[] highs = forecast.highs();
        DoubleSummaryStatistics errors = new DoubleSummaryStatistics();
        for (int step = 0; step < Math.min(means.length, later.length); step++) {
            errors.accept(Math.abs(later[step] - means[step]));
            covered.accept(lows[step] <= later[step] && later[step] <= highs[step] ? 1 : 0);
        }
        double scale = seasonalError(known);
        if (scale > 0 && errors.getCount() > 0) {
            scaledErrors.accept(errors.getAverage() / scale);
        }
    }

    private double seasonalError(double[] known) {
        return IntStream.range(season, known.length)
                .mapToDouble(t -> Math.abs(known[t] - known[t - season]))
                .average()
                .orElse(0);
    }

    /** Leaves out a figure that no series has, since an error of 0 would look perfect. */
    Map<String, Object> report() {
        Map<String, Object> report = new LinkedHashMap<>();
        report.put("series_with_mase", scaledErrors.getCount());
        if (scaledErrors.getCount() > 0) {
            report.put("mase", scaledErrors.getAverage());
        }
        if (covered.getCount() > 0) {
            report.put("coverage", covered.getAverage());
        }
        return report;
    }
}
