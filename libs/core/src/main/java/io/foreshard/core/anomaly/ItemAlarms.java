package io.foreshard.core.anomaly;

import io.foreshard.core.Region;
import io.foreshard.core.forecast.ClosedWindow;
import io.foreshard.core.forecast.PredictiveDistribution;
import io.foreshard.core.window.PackedOutput;
import io.foreshard.core.window.WindowSize;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Reports the accesses of one item that its forecasts cannot explain, at a configured rate of false alarms. Holds no item's state.
 * Immutable and thread-safe as long as no {@link ItemWatch} and no {@link AlarmCalibrator} is shared.
 *
 * <p>Three sums of log-likelihood ratios run for each region, each from zero upwards ({@link Excursion}): for counts of windows above
 * and below the prediction ({@link RateRatio}), and, access by access, for "nine of ten accesses come from here now" against the
 * region's share ({@link ItemWatch}). Each reports an excursion once, above a threshold that {@link AlarmCalibrator} has learnt for the
 * {@link AlarmBudget}. A spike is reported in the open window, as soon as the count suffices. A new region is reported when new regions of so
 * old items are rare enough.
 *
 * <p>The cost is O(regions) additions per access and O(regions) thresholds per window. {@code n} accesses together lead to the same alarms as {@code n} single ones.
 */
public final class ItemAlarms {

    /** The severity of what the model calls impossible. */
    public static final double MAX_SEVERITY = 300;

    private static final int MAX_WINDOWS_COUNTED = 48;

    private final WindowSize windows;
    private final AlarmBudget budget;
    private final double minNewRegion;

    /**
     * @param falseAlarmsPerDay expected false alarms per item and day, all kinds and regions together, above 0 and at most 1
     * @param newRegionThreshold probability of a new region, by Ewens' formula, from which on none is an alarm
     */
    public ItemAlarms(WindowSize windows, double falseAlarmsPerDay, double newRegionThreshold) {
        this.windows = windows;
        this.budget = AlarmBudget.of(falseAlarmsPerDay, windows);
        this.minNewRegion = -Math.log(Math.max(Double.MIN_NORMAL, newRegionThreshold));
    }

    /** Judges a window of one region that was closed, or several empty ones. */
    public void close(
            ItemWatch item, Region region, ClosedWindow closed, AlarmCalibrator calibrator, List<Anomaly> alarms) {
        RegionWatch watch = item.watch(region);
        Trial spikes = spikes(item, watch);
        if (reports(spikes, watch, watch.rise, rise(watch, closed), closed.windows(), calibrator)) {
            alarms.add(alarm(spikes, region, watch.rise, closed, calibrator));
        }
        Trial drops = new Trial(AnomalyKind.DROP, spikes.stratum(), spikes.perWindow());
        if (reports(drops, watch, watch.fall, fall(watch, closed), closed.windows(), calibrator)) {
            alarms.add(alarm(drops, region, watch.fall, closed, calibrator));
        }
        if (watch.isTested() && item.isExpecting()) {
            calibrator.expose(shifts(item, watch), closed.windows());
        }
        watch.weight = item.fading(closed.windows()) * watch.weight + closed.observed();
    }

    /** A count that is no more than predicted speaks against a rise; where nothing speaks for one, that changes nothing. */
    private static double rise(RegionWatch watch, ClosedWindow closed) {
        return watch.rise.value() == 0
                        && closed.observed() <= closed.predicted().mean()
                ? 0
                : watch.riseOver(closed.predicted()).of(closed.observed());
    }

    private static double fall(RegionWatch watch, ClosedWindow closed) {
        if (closed.observed() == 0) {
            return RateRatio.fallOfNone(closed.predicted());
        }
        return watch.fall.value() == 0
                        && closed.observed() >= closed.predicted().mean()
                ? 0
                : RateRatio.fall(closed.predicted()).of(closed.observed());
    }

    /** Adds the evidence of so many windows; whether the excursion is to be reported. */
    private static boolean reports(
            Trial trial, RegionWatch watch, Excursion excursion, double nats, int windows, AlarmCalibrator calibrator) {
        calibrator.expose(trial, windows);
        if (nats == 0 && excursion.isOver()) {
            return false;
        }
        int before = excursion.level();
        excursion.add(windows * nats);
        if (excursion.level() > before) {
            calibrator.reach(trial.kind(), trial.stratum(), before, excursion.level());
            watch.reached(trial.kind(), before, excursion.level());
        }
        return trial.reports(excursion, before, calibrator);
    }

    private Anomaly alarm(
            Trial trial, Region region, Excursion excursion, ClosedWindow closed, AlarmCalibrator calibrator) {
        long end = windows.endOf(closed.window());
        return new Evidence(region, end - windows.millis(), end, end, closed.observed(), closed.predicted())
                .anomaly(trial.kind(), trial.tail(excursion.value(), calibrator));
    }

    private Trial spikes(ItemWatch item, RegionWatch watch) {
        return new Trial(AnomalyKind.SPIKE, watch.countStratum(), budget.count(item.regions(), item.tested()));
    }

    private Trial shifts(ItemWatch item, RegionWatch watch) {
        int stratum = watch.shiftStratum(item.totalMean());
        return new Trial(AnomalyKind.REGION_SHIFT, stratum, budget.shift(Math.max(1, item.tested())));
    }

    /** What is known of a region's demand when its open window begins. Immutable. */
    public record Outlook(PredictiveDistribution next, long closedWindows) {}

    /**
     * Gets ready for the accesses of the open window, after all regions' windows were closed.
     *
     * @param windowsClosed how many
     */
    public void expect(
            ItemWatch item, long windowsClosed, Function<Region, Outlook> outlooks, AlarmCalibrator calibrator) {
        countNewRegions(item, windowsClosed, calibrator);
        for (RegionWatch watch : item.all()) {
            Outlook outlook = outlooks.apply(watch.region);
            watch.expect(outlook.next(), Math.max(0, outlook.closedWindows() - windowsClosed), outlook.closedWindows());
            watch.weight = PackedOutput.rounded24(watch.weight);
        }
        item.balance();
    }

    private void countNewRegions(ItemWatch item, long windowsClosed, AlarmCalibrator calibrator) {
        calibrator.expose(AnomalyKind.NEW_REGION, 0, (int) Math.min(MAX_WINDOWS_COUNTED, windowsClosed));
        calibrator.reach(AnomalyKind.NEW_REGION, 0, 0, item.takeAppeared());
        double learnt = calibrator.newRegionThreshold(budget.newRegion());
        item.setNewRegionThreshold(Math.max(minNewRegion, learnt));
    }

    /**
     * Accesses of one region, counted together. Immutable.
     *
     * @param millis event time of the latest
     * @param count at least 1
     * @param accessesBefore of the item from everywhere
     * @param total of their window and region, with them
     * @param isOpen whether their window is the first that is not closed
     */
    public record Accesses(Region region, long millis, long count, long accessesBefore, int total, boolean isOpen) {}

    /** Judges accesses; {@code next}, the prediction for the open window, is asked only when there is something to report. */
    public List<Anomaly> access(
            ItemWatch item, Accesses accesses, AlarmCalibrator calibrator, Supplier<PredictiveDistribution> next) {
        RegionWatch known = item.find(accesses.region());
        RegionWatch watch = known != null ? known : item.start(accesses.region());
        int before = watch.shift.level();
        item.accessed(watch, accesses.count());
        List<Anomaly> alarms = known == null ? newRegion(item, accesses, next) : List.of();
        if (accesses.isOpen() && watch.maySpike(accesses.total())) {
            alarms = spike(item, watch, accesses, calibrator, next, alarms);
        }
        if (!item.isExpecting()) {
            return alarms;
        }
        Trial trial = shifts(item, watch);
        if (known == null) {
            calibrator.expose(trial, 1);
        }
        calibrator.reach(trial.kind(), trial.stratum(), before, watch.shift.level());
        watch.reached(trial.kind(), before, watch.shift.level());
        // One access of a region that was never seen is reported as that.
        if ((known != null || accesses.count() > 1) && trial.reports(watch.shift, before, calibrator)) {
            double tail = trial.tail(watch.shift.value(), calibrator);
            return with(alarms, evidence(accesses, accesses.total(), next).anomaly(AnomalyKind.REGION_SHIFT, tail));
        }
        return alarms;
    }

    private List<Anomaly> newRegion(ItemWatch item, Accesses accesses, Supplier<PredictiveDistribution> next) {
        double probability = 1.0 / (1 + accesses.accessesBefore());
        double nats = -Math.log(probability);
        if (accesses.accessesBefore() > 0) {
            item.appear((int) Math.min(TailCounts.LEVELS, nats));
        }
        return nats > item.newRegionThreshold(minNewRegion)
                ? List.of(evidence(accesses, 1, next).anomaly(AnomalyKind.NEW_REGION, probability))
                : List.of();
    }

    private List<Anomaly> spike(
            ItemWatch item,
            RegionWatch watch,
            Accesses accesses,
            AlarmCalibrator calibrator,
            Supplier<PredictiveDistribution> next,
            List<Anomaly> alarms) {
        double nats = watch.rise.value() + watch.riseOver(next.get()).of(accesses.total());
        Trial trial = spikes(item, watch);
        if (nats < trial.threshold(calibrator)) {
            return alarms;
        }
        watch.rise.report();
        calibrator.reported(AnomalyKind.SPIKE);
        return with(
                alarms,
                evidence(accesses, accesses.total(), next).anomaly(AnomalyKind.SPIKE, trial.tail(nats, calibrator)));
    }

    private Evidence evidence(Accesses accesses, double observed, Supplier<PredictiveDistribution> next) {
        long end = windows.endOf(windows.indexOf(accesses.millis()));
        return new Evidence(accesses.region(), end - windows.millis(), accesses.millis(), end, observed, next.get());
    }

    private static List<Anomaly> with(List<Anomaly> alarms, Anomaly alarm) {
        List<Anomaly> more = new ArrayList<>(alarms);
        more.add(alarm);
        return more;
    }
}
