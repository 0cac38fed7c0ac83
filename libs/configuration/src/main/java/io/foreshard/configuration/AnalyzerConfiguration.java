package io.foreshard.configuration;

import io.foreshard.core.Setting;
import io.foreshard.core.forecast.series.SeriesFamily;
import java.io.Serializable;
import java.time.Duration;

/** The AccessPatternAnalyzer. Durations are event time unless they say clock time. Immutable. */
public record AnalyzerConfiguration(
        @Setting(value = "1h", range = "1s..7d", text = "Length of a counting window")
        Duration window,

        @Setting(
                value = "48h",
                range = "1s..90d",
                text =
                        "How far ahead demand is forecast: a multiple of the window. More than 1,000 windows are shortened to that, with a warning")
        Duration horizon,

        @Setting(
                value = "5m",
                range = "0s..7d",
                text = "How long after the end of a window its accesses are waited for; later ones correct the window")
        Duration lateness,

        @Setting(
                value = "10s",
                range = "100ms..1h",
                text =
                        "Clock time after which a silent Kafka partition no longer holds event time back; ten times as long"
                                + " while other partitions catch up")
        Duration idleTimeout,

        @Setting(
                value = "2h",
                range = "1s..30d",
                text =
                        "While event time lags the clock by more than this, the jobs learn but publish no scores and no moves")
        Duration catchUpBound,

        @Setting(value = "1", range = "0..1000", text = "Weight of a read in an item's demand")
        double readWeight,

        @Setting(value = "2", range = "0..1000", text = "Weight of a write in an item's demand")
        double writeWeight,

        @Setting(
                value = "0.005",
                range = "0..1000000",
                text = "Weighted accesses per hour below which an item's mobility score is 0")
        double demandFloor,

        @Setting(
                key = "anomalyRate",
                value = "0.05",
                range = "0..1000",
                effectiveRange = "0.000001..1",
                text = "Accepted false anomalies per item per day")
        double anomaliesPerItemDay,

        @Setting(
                value = "1008",
                range = "8..100000",
                effectiveRange = "8..4096",
                text = "Windows of history kept per item and region")
        int historyWindows,

        @Setting(
                value = "10000",
                range = "1..10000000",
                text = "Items tracked per customer; beyond that, the least recently used ones are evicted")
        int maximumItemsPerCustomer,

        @Setting(
                value = "auto",
                text =
                        "Models fitted to busy items: auto (all cheap ones, combined), arima (at least ten times the CPU time),"
                                + " harmonic (trend and harmonics), fast (regressions on lags), or count (smoothing, profile,"
                                + " intermittent demand)")
        SeriesFamily forecastFamily,

        @Setting(
                value = "best",
                text =
                        "Which model forecasts: best (the models compete for each series), or arima or harmonic (like Prophet) for"
                                + " every series of at least 72 windows, 10 of them with accesses. These two override forecastFamily")
        ForecastModel forecastModel,

        @Setting(value = "45d", range = "1h..3650d", text = "How long an item is remembered after its last access")
        Duration stateTimeToLive,

        @Setting(
                value = "false",
                text =
                        "Whether scores, anomalies and the events of migrations also go to topics in plain JSON, which foreshard init then creates")
        boolean jsonTopics,

        @Setting(value = "1", range = "1..1024", text = "Parallel instances of the analyzer job")
        int parallelism,

        @Setting(value = "10s", range = "100ms..1h", text = "Clock time between checkpoints of the analyzer job")
        Duration checkpointInterval)
        implements Serializable {

    /** A forecast of more steps is not calibrated. */
    public static final int MAX_HORIZON_WINDOWS = 1000;

    public AnalyzerConfiguration {
        Duration longest = window.multipliedBy(MAX_HORIZON_WINDOWS);
        horizon = horizon.compareTo(longest) > 0 ? longest : horizon;
    }

    /** Returns the same options with another family of fitted models. */
    public AnalyzerConfiguration withForecastFamily(SeriesFamily family) {
        return withModels(family, forecastModel);
    }

    /** Returns the same options with another choice of the model that forecasts. */
    public AnalyzerConfiguration withForecastModel(ForecastModel model) {
        return withModels(forecastFamily, model);
    }

    private AnalyzerConfiguration withModels(SeriesFamily family, ForecastModel model) {
        return new AnalyzerConfiguration(
                window,
                horizon,
                lateness,
                idleTimeout,
                catchUpBound,
                readWeight,
                writeWeight,
                demandFloor,
                anomaliesPerItemDay,
                historyWindows,
                maximumItemsPerCustomer,
                family,
                model,
                stateTimeToLive,
                jsonTopics,
                parallelism,
                checkpointInterval);
    }
}
