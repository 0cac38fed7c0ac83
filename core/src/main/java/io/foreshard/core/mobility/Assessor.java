package io.foreshard.core.mobility;

import io.foreshard.core.Home;
import io.foreshard.core.Region;
import io.foreshard.core.Topology;
import io.foreshard.core.forecast.DemandForecast;
import io.foreshard.core.forecast.DemandSeries;
import io.foreshard.core.forecast.PredictiveDistribution;
import io.foreshard.core.forecast.RegionForecast;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Puts an item's forecasts, score and benefit together. Immutable. */
final class Assessor {

    private static final double HOUR_MILLIS = 3_600_000;

    private final AnalyzerOptions options;
    private final Forecasters forecasters;

    Assessor(AnalyzerOptions options, Forecasters forecasters) {
        this.options = options;
        this.forecasters = forecasters;
    }

    Outlook outlook(ItemState state, Home home, Topology topology, long asOfMillis) {
        Region homeRegion = homeRegion(home, topology);
        double asOfWindows = (double) asOfMillis / options.windowSize().millis();
        long knownSince = state.knownSince();
        double[] byWindow = new double[options.horizonWindows()];
        double demand = 0;
        List<RegionDemand> demands = new ArrayList<>(2);
        List<RegionForecast> means = new ArrayList<>(2);
        for (Map.Entry<Region, DemandSeries> entry : state.series.entrySet()) {
            Region region = entry.getKey();
            if (topology.contains(region)) {
                DemandSeries series = entry.getValue();
                double weight = weight(series);
                DemandForecast forecast = forecasters.of(region).forecast(series, asOfWindows, knownSince);
                double perHour = weight * forecast.addTo(byWindow, weight) / horizonHours();
                demands.add(new RegionDemand(region, forecast, weight));
                means.add(new RegionForecast(region, perHour, perHour, perHour, "", List.of(), weight));
                demand += perHour;
            }
        }
        MobilityScore score = Mobility.score(topology, homeRegion, means, options.demandFloorPerHour());
        Mobility.Best best = Mobility.best(topology, homeRegion, means, horizonHours(), options.moveCost());
        return new Outlook(
                asOfMillis, home, score.value(), demand, best.region(), windowsUntilAccess(byWindow), demands);
    }

    private static int windowsUntilAccess(double[] means) {
        double expected = 0;
        for (int i = 0; i < means.length; i++) {
            expected += means[i];
            if (expected >= 1) {
                return i + 1;
            }
        }
        return means.length;
    }

    private static Region homeRegion(Home home, Topology topology) {
        return topology.regionOf(home.partition())
                .orElseThrow(() -> new IllegalArgumentException(
                        "home " + home.partition() + " is not a partition of the topology"));
    }

    Assessment assess(ItemState state, Outlook outlook, Topology topology, ScoreTrigger trigger) {
        Region homeRegion = homeRegion(outlook.home(), topology);
        List<RegionForecast> forecasts =
                outlook.demands().stream().map(this::regionForecast).toList();
        double demand = 0;
        double most = -1;
        String model = "none";
        for (RegionForecast forecast : forecasts) {
            demand += forecast.mean();
            if (forecast.mean() > most) {
                most = forecast.mean();
                model = forecast.model();
            }
        }
        Mobility.Best best = Mobility.best(topology, homeRegion, forecasts, horizonHours(), options.moveCost());
        return new Assessment(
                outlook.asOfMillis(),
                trigger,
                outlook.home(),
                homeRegion,
                Mobility.score(topology, homeRegion, forecasts, options.demandFloorPerHour()),
                options.horizonWindows() * options.windowSize().millis(),
                demand,
                forecasts,
                options.windowSize().millis(),
                best.region(),
                best.benefit(),
                model,
                state.accesses);
    }

    private double horizonHours() {
        return options.horizonWindows() * options.windowSize().millis() / HOUR_MILLIS;
    }

    private double weight(DemandSeries series) {
        if (options.readWeight() == options.writeWeight()) {
            return options.readWeight();
        }
        double writeShare = series.history().writeShare();
        return options.readWeight() * (1 - writeShare) + options.writeWeight() * writeShare;
    }

    private RegionForecast regionForecast(RegionDemand demand) {
        double weight = demand.weight();
        double perHour = weight / horizonHours();
        PredictiveDistribution sum = demand.forecast().sum();
        double[] means = demand.forecast().means();
        List<Float> weighted = new ArrayList<>(means.length);
        for (double mean : means) {
            weighted.add((float) (weight * mean));
        }
        return new RegionForecast(
                demand.region(),
                perHour * sum.mean(),
                perHour * sum.quantile(0.025),
                perHour * sum.quantile(0.975),
                demand.forecast().model(),
                weighted,
                weight);
    }
}
