package io.foreshard.whatif.analyze;

import io.foreshard.analysis.AnalyzerRecords;
import io.foreshard.analysis.AnalyzerSettings;
import io.foreshard.core.Region;
import io.foreshard.core.forecast.AccessForecast;
import io.foreshard.core.forecast.ExpectedDemand;
import io.foreshard.core.forecast.ModelNames;
import io.foreshard.core.window.WindowSize;
import io.foreshard.schemas.MobilityScore;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * All that is printed and plotted of one item.
 *
 * @param startMillis the start of the first window that is plotted
 */
record ItemChart(ScoreRow score, long startMillis, List<RegionCurve> regions, List<AnomalyRow> anomalies) {

    /**
     * @param model the short name of the forecast's model
     * @param observed the accesses in each window up to the end of the log
     * @param lower with {@code upper}, the 95 % interval of each window of the forecast
     */
    record RegionCurve(
            ForecastRow forecast, String model, List<Integer> observed, List<Double> lower, List<Double> upper) {}

    /** Plots as many windows as the analyzer remembers. */
    static ItemChart of(
            MobilityScore score, ObservedCounts observed, List<AnomalyRow> anomalies, AnalyzerSettings settings) {
        WindowSize size = settings.windowSize();
        long last = size.indexOf(score.getWindowEnd());
        int windows =
                (int) Math.min(settings.analyzer().historyWindows(), last - size.indexOf(observed.firstMillis()) + 1);
        long start = size.startOf(last - windows + 1);
        Map<Region, int[]> counts = observed.perWindow(start, size, windows);
        return new ItemChart(
                ScoreRow.of(score),
                start,
                ForecastRow.of(score).stream()
                        .map(forecast -> curve(
                                score, forecast, counts.getOrDefault(new Region(forecast.region()), new int[windows])))
                        .toList(),
                anomalies.stream()
                        .filter(anomaly -> anomaly.customerId().equals(score.getCustomerId())
                                && anomaly.itemId().equals(score.getItemId()))
                        .toList());
    }

    /** A score has only the interval of the whole horizon. Those of its windows are derived from it as the planner derives them. */
    private static RegionCurve curve(MobilityScore score, ForecastRow forecast, int[] counts) {
        ExpectedDemand demand =
                ExpectedDemand.of(score.getWindowEnd(), score.getWindowMillis(), AnalyzerRecords.forecastsOf(score));
        List<Double> lower = new ArrayList<>();
        List<Double> upper = new ArrayList<>();
        for (int window = 0; window < forecast.perWindow().size(); window++) {
            long from = score.getWindowEnd() + window * score.getWindowMillis();
            Optional<AccessForecast> accesses =
                    demand.accesses(new Region(forecast.region()), from, from + score.getWindowMillis());
            lower.add(accesses.map(AccessForecast::lower).orElse(0.0));
            upper.add(accesses.map(AccessForecast::upper).orElse(0.0));
        }
        return new RegionCurve(
                forecast,
                ModelNames.shortName(forecast.model()),
                Arrays.stream(counts).boxed().toList(),
                lower,
                upper);
    }
}
