package io.foreshard.core.mobility;

import io.foreshard.core.Home;
import io.foreshard.core.Region;
import io.foreshard.core.Topology;
import io.foreshard.core.anomaly.Anomaly;
import io.foreshard.core.anomaly.FollowedAnomaly;
import io.foreshard.core.anomaly.ItemAlarms;
import io.foreshard.core.anomaly.Outliers;
import io.foreshard.core.forecast.CountedSeries;
import io.foreshard.core.forecast.DemandForecast;
import io.foreshard.core.forecast.DemandForecaster;
import io.foreshard.core.forecast.DemandSeries;
import io.foreshard.core.forecast.ForecastOptions;
import io.foreshard.core.forecast.OpenCounts;
import io.foreshard.core.forecast.PredictiveDistribution;
import io.foreshard.core.forecast.RegionForecast;
import io.foreshard.core.mobility.Outlook.RegionDemand;
import io.foreshard.core.window.LocalSlots;
import io.foreshard.core.window.RegionHistory;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Turns the accesses of items into runs, anomalies and scores. One analyzer serves all items, each of which has its own {@link ItemState}. It is immutable,
 * and thread-safe as long as no state is shared.
 *
 * <p>For each access, call {@link #closeWindows} up to the window of the watermark, and then {@link #onAccess}. Call {@link #assess} when the returned facts
 * require it, and when windows end. Windows may be closed as late as the next access, because any number of empty ones is cheap. An access in a closed window
 * corrects that window. Accesses may come in any order: all count as demand, and {@link RunTracker} says which of them form runs.
 */
public final class ItemAnalyzer {

    private static final double HOUR_MILLIS = 3_600_000;

    private final AnalyzerOptions options;
    private final ItemAlarms alarms;
    private final Outliers outliers;

    /** Each region is forecast by the wall clock of its time zone. UTC serves where none is known, or where a day has no whole number of windows. */
    private final Map<Region, DemandForecaster> forecasters = new HashMap<>();

    private final DemandForecaster utcForecaster;

    /** Creates an analyzer for regions that all keep UTC. */
    public ItemAnalyzer(AnalyzerOptions options) {
        this(options, Map.of());
    }

    /** @param zones the time zones of the regions that do not keep UTC */
    public ItemAnalyzer(AnalyzerOptions options, Map<Region, ZoneId> zones) {
        this.options = options;
        ForecastOptions forecast = options.forecast();
        this.utcForecaster = new DemandForecaster(forecast, LocalSlots.utc(options.windowSize()));
        if (forecast.slotsPerDay() > 0) {
            zones.forEach((region, zone) -> forecasters.put(
                    region, new DemandForecaster(forecast, new LocalSlots(zone, options.windowSize()))));
        }
        this.alarms = new ItemAlarms(options.windowSize(), options.falseAlarmsPerDay(), options.newRegionThreshold());
        this.outliers = new Outliers(options.windowSize(), options.falseAlarmsPerDay());
    }

    public AnalyzerOptions options() {
        return options;
    }

    /**
     * Counts accesses of one item from one region, all at one time.
     *
     * @param reads at least 0
     * @param writes at least 0; not both 0
     * @param population the profile of the region, for the item's first accesses from there
     */
    public AccessFacts onAccess(
            ItemState state, Region region, long eventTimeMillis, int reads, int writes, PopulationProfile population) {
        return onAccesses(state, new Accesses(region, eventTimeMillis, eventTimeMillis, reads, writes), population);
    }

    /**
     * Counts accesses that followed each other in one window.
     *
     * @param population the profile of the region, for the item's first accesses from there
     * @throws IllegalArgumentException if they lie in several windows
     */
    public AccessFacts onAccesses(ItemState state, Accesses accesses, PopulationProfile population) {
        Region region = accesses.region();
        long window = options.windowSize().indexOf(accesses.lastMillis());
        if (options.windowSize().indexOf(accesses.firstMillis()) != window) {
            throw new IllegalArgumentException("accesses from " + accesses.firstMillis() + " to "
                    + accesses.lastMillis() + ": expected one window");
        }
        CountedSeries series = seriesToCount(state, region, window, population);
        if (series.add(window, accesses.reads(), accesses.writes()) == RegionHistory.Added.TOO_LATE) {
            return AccessFacts.TOO_LATE;
        }
        boolean newItem = state.accesses == 0;
        List<RunChange> runs = state.runs.add(accesses);
        List<Anomaly> anomalies = alarms.access(
                subject(state, region, population),
                new ItemAlarms.Accesses(
                        region,
                        accesses.firstMillis(),
                        accesses.lastMillis(),
                        accesses.count(),
                        state.accesses,
                        series.total(window),
                        window == series.nextWindow()));
        state.accesses += accesses.count();
        return new AccessFacts(newItem, /* tooLate= */ false, runs, anomalies);
    }

    /**
     * Returns the counts to which an access is added. Detached models are loaded for a new region, for a closed window, and for one so far ahead that open
     * windows would leave the history.
     */
    private CountedSeries seriesToCount(ItemState state, Region region, long window, PopulationProfile population) {
        OpenCounts open = state.series.standIn(region);
        if (open != null && window >= open.nextWindow() && window < open.nextWindow() + options.historyWindows()) {
            return open;
        }
        DemandSeries series = state.series.whole().get(region);
        if (series == null) {
            series = forecaster(region).start(window, population.prior());
            state.begin(region, series);
        }
        closeWhatWouldBeDropped(region, series, window);
        return series;
    }

    /**
     * Returns what is to be published about the accesses that were waiting for another region's log, and need not wait beyond this event time. Later accesses
     * release them too, so this only matters to an item that has fallen silent. Call it when a window ends.
     */
    public List<RunChange> releaseRuns(ItemState state, long eventTimeMillis) {
        return state.runs.release(eventTimeMillis);
    }

    /**
     * Returns the item's run if it is to be published although it has reached no new milestone; {@link RunChange} says when that is.
     *
     * @param accesses those that were counted last
     * @param remote whether they came from another region than the home's
     */
    public Optional<RunChange> progress(ItemState state, Accesses accesses, boolean remote) {
        Run run = state.currentRun().orElseThrow();
        if (!run.region().equals(accesses.region()) || accesses.lastMillis() > run.lastMillis()) {
            return Optional.empty(); // they were late, or are waiting for another region's log
        }
        Run previous = state.runs.previous().orElse(null);
        if (!remote && (previous == null || accesses.lastMillis() - previous.lastMillis() > RunChange.SHARED_MILLIS)) {
            return Optional.empty();
        }
        long window = options.windowSize().indexOf(accesses.lastMillis());
        long count = state.series.counted(accesses.region()).total(window);
        long before = count - accesses.count();
        long milestone = Run.milestoneOf(count);
        return before <= 0 || (remote && milestone > before)
                ? Optional.of(new RunChange(run, Optional.ofNullable(previous), "at" + window + "." + milestone))
                : Optional.empty();
    }

    /** Returns the least score that the item's present run gives it; 0 if the run is at home or older than the horizon. */
    public double scoreOfRun(ItemState state, Region home, Topology topology, long asOfMillis) {
        Run run = state.currentRun().orElse(null);
        boolean counts = run != null
                && topology.contains(run.region())
                && asOfMillis - run.lastMillis() < horizonHours() * HOUR_MILLIS;
        return run != null && counts ? MobilityScore.ofRun(topology.remoteness(home, run.region()), run.length()) : 0;
    }

    /**
     * Closes all windows before {@code upToWindow}, at which the watermark stands, and judges them. Those of a region whose log is late close that much later.
     *
     * @param populations learn from what the windows held
     */
    public List<Anomaly> closeWindows(ItemState state, long upToWindow, PopulationProfiles populations) {
        if (upToWindow <= state.closedBefore || !state.series.reach(upToWindow)) {
            return List.of();
        }
        List<Anomaly> anomalies = new ArrayList<>();
        long maxClosed = 0;
        for (Map.Entry<Region, DemandSeries> entry : state.series.whole().entrySet()) {
            Region region = entry.getKey();
            DemandSeries series = entry.getValue();
            long open = series.nextWindow();
            close(state, region, series, upToWindow, populations.of(region), anomalies);
            maxClosed = Math.max(maxClosed, series.nextWindow() - open);
        }
        state.closedBefore = upToWindow;
        if (maxClosed > 0) {
            alarms.expect(
                    state.watch,
                    maxClosed,
                    region -> outlook(state, region),
                    populations.of(state.series.whole().firstKey()).alarms());
        }
        return List.copyOf(anomalies);
    }

    private void close(
            ItemState state,
            Region region,
            DemandSeries series,
            long upToWindow,
            PopulationProfile population,
            List<Anomaly> anomalies) {
        long begin = series.nextWindow() - series.closedWindows();
        JudgedRegion subject = subject(state, region, population);
        forecaster(region).closeReported(series, upToWindow, closed -> {
            for (int i = closed.windows() - 1; i >= 0; i--) {
                population.observe(closed.window() - i - begin, closed.observed());
            }
            alarms.close(subject, closed, anomalies);
            return outliers.contain(closed);
        });
    }

    /** Returns the view through which an anomaly of one region is followed. */
    public FollowedAnomaly.Demand demand(ItemState state, Region region) {
        return new FollowedRegion(state, region, forecaster(region));
    }

    private JudgedRegion subject(ItemState state, Region region, PopulationProfile population) {
        return new JudgedRegion(state, region, forecaster(region), population.alarms());
    }

    private ItemAlarms.Outlook outlook(ItemState state, Region region) {
        DemandSeries series = state.series.whole(region);
        return new ItemAlarms.Outlook(forecaster(region).next(series), series.closedWindows());
    }

    /**
     * Forecasts all regions of an item and estimates the benefit of a move.
     *
     * @param asOfMillis event time up to which accesses were counted
     * @throws IllegalArgumentException if the home's partition is not in the topology
     */
    public Assessment assess(ItemState state, Home home, Topology topology, long asOfMillis, ScoreTrigger trigger) {
        return assess(state, outlook(state, home, topology, asOfMillis), topology, trigger);
    }

    /** Adds intervals to the present outlook of an item. */
    public Assessment assess(ItemState state, Outlook outlook, Topology topology, ScoreTrigger trigger) {
        Region homeRegion = homeRegion(outlook.home(), topology);
        List<RegionForecast> forecasts =
                outlook.demands().stream().map(this::regionForecast).toList();
        double demand = 0;
        double most = Double.NEGATIVE_INFINITY;
        String model = "none";
        for (RegionForecast forecast : forecasts) {
            demand += forecast.mean();
            if (forecast.mean() > most) {
                most = forecast.mean();
                model = forecast.model();
            }
        }
        Mobility.Best best =
                Mobility.best(topology, homeRegion, forecasts, roundTripsPerRate(state), options.moveCost());
        return new Assessment(
                outlook.asOfMillis(),
                trigger,
                outlook.home(),
                homeRegion,
                Mobility.score(topology, homeRegion, forecasts, options.demandFloorPerHour())
                        .atLeast(scoreOfRun(state, homeRegion, topology, outlook.asOfMillis())),
                options.horizonWindows() * options.windowSize().millis(),
                demand,
                forecasts,
                options.windowSize().millis(),
                best.region(),
                best.benefit(),
                model,
                state.accesses);
    }

    /**
     * Forecasts all regions of an item, without intervals, which cost most.
     *
     * @param asOfMillis event time up to which accesses were counted
     * @throws IllegalArgumentException if the home's partition is not in the topology
     */
    public Outlook outlook(ItemState state, Home home, Topology topology, long asOfMillis) {
        Region homeRegion = homeRegion(home, topology);
        double asOfWindows = (double) asOfMillis / options.windowSize().millis();
        long knownSince = state.settledSince((long) asOfWindows, options.windowSize());
        double[] byWindow = new double[options.horizonWindows()];
        double demand = 0;
        List<RegionDemand> demands = new ArrayList<>(2);
        List<RegionForecast> means = new ArrayList<>(2);
        for (Map.Entry<Region, DemandSeries> entry : state.series.whole().entrySet()) {
            Region region = entry.getKey();
            if (topology.contains(region)) {
                DemandSeries series = entry.getValue();
                double weight = weight(series);
                DemandForecast forecast = forecaster(region).forecast(series, asOfWindows, knownSince);
                double perHour = weight * forecast.addTo(byWindow, weight) / horizonHours();
                demands.add(new RegionDemand(region, forecast, weight));
                means.add(new RegionForecast(region, perHour, perHour, perHour, "", List.of(), weight));
                demand += perHour;
            }
        }
        MobilityScore score = Mobility.score(topology, homeRegion, means, options.demandFloorPerHour())
                .atLeast(scoreOfRun(state, homeRegion, topology, asOfMillis));
        Mobility.Best best = Mobility.best(topology, homeRegion, means, roundTripsPerRate(state), options.moveCost());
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

    /** Returns how many round trips one remote access per hour takes over the horizon. */
    private double roundTripsPerRate(ItemState state) {
        return horizonHours() * state.roundTripsPerAccess();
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
        return new RegionForecast(
                demand.region(),
                perHour * sum.mean(),
                perHour * sum.quantile(0.025),
                perHour * sum.quantile(0.975),
                demand.forecast().model(),
                weighted(demand.forecast().means(), weight),
                weight,
                weighted(demand.forecast().alignedMeans(), weight));
    }

    private static List<Float> weighted(double[] means, double weight) {
        List<Float> weighted = new ArrayList<>(means.length);
        for (double mean : means) {
            weighted.add((float) (weight * mean));
        }
        return weighted;
    }

    private DemandForecaster forecaster(Region region) {
        return forecasters.getOrDefault(region, utcForecaster);
    }

    private void closeWhatWouldBeDropped(Region region, DemandSeries series, long window) {
        long oldest = window - options.historyWindows() + 1;
        if (series.nextWindow() < oldest) {
            forecaster(region).close(series, oldest, closed -> false);
        }
    }
}
