package io.foreshard.core.anomaly;

import io.foreshard.core.Region;
import io.foreshard.core.anomaly.AlarmEvidence.Occasion;
import io.foreshard.core.anomaly.Excursion.Hold;
import io.foreshard.core.forecast.ClosedWindow;
import io.foreshard.core.forecast.CountMoments;
import io.foreshard.core.forecast.PredictiveDistribution;
import io.foreshard.core.window.PackedOutput;
import io.foreshard.core.window.WindowSize;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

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
 * <p>An alarm waits until its figures ({@link CountSum}, {@link ShareSum}) lie outside their interval, and for as long as {@link WeeklyHabits} explain it.
 *
 * <p>The cost is O(regions) additions per access and O(regions) thresholds per window. {@code n} accesses together lead to the same alarms as {@code n} single ones,
 * except that a spike beyond a habit may show a little sooner.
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

    /** The region of an item that is judged. Its forecast and its habits are asked for only when an alarm is near. */
    public interface Subject {
        ItemWatch item();

        Region region();

        AlarmCalibrator calibrator();

        /** Returns the prediction for the open window. */
        PredictiveDistribution next();

        /** Returns the moments of that prediction, which may be known without the models. */
        CountMoments nextMoments();

        WeeklyHabits habits();

        /** Whether a window follows a silence so long that its end was not judged. */
        boolean followsLongSilence(long window);
    }

    /** Judges a window of one region that was closed, or several empty ones. */
    public void close(Subject subject, ClosedWindow closed, List<Anomaly> alarms) {
        ItemWatch item = subject.item();
        RegionDetectorState watch = item.watch(subject.region());
        Trial spikes = spikes(item, watch);
        if (addEvidence(spikes, watch, rise(watch, closed), closed, subject.calibrator())) {
            judgeClosed(subject, spikes, watch, closed).ifPresent(alarms::add);
        }
        Trial drops = new Trial(AnomalyKind.DROP, spikes.stratum(), spikes.perWindow());
        if (addEvidence(drops, watch, fall(watch, closed), closed, subject.calibrator())) {
            judgeClosed(subject, drops, watch, closed).ifPresent(alarms::add);
        }
        if (watch.isTested() && item.isExpecting()) {
            subject.calibrator().expose(shifts(item, watch), closed.windows());
        }
        watch.weight = item.fading(closed.windows()) * watch.weight + closed.observed();
    }

    /** A count that is no more than predicted speaks against a rise; where nothing speaks for one, that changes nothing. */
    private static double rise(RegionDetectorState watch, ClosedWindow closed) {
        return watch.rise.value() == 0
                        && closed.observed() <= closed.predicted().mean()
                ? 0
                : watch.riseOver(closed.predicted()).of(closed.observed());
    }

    private static double fall(RegionDetectorState watch, ClosedWindow closed) {
        if (closed.observed() == 0) {
            return RateRatio.fallOfNone(closed.predicted());
        }
        return watch.fall.value() == 0
                        && closed.observed() >= closed.predicted().mean()
                ? 0
                : RateRatio.fall(closed.predicted()).of(closed.observed());
    }

    /** Adds so many nats for each of the windows, and returns whether an alarm is due. */
    private static boolean addEvidence(
            Trial trial, RegionDetectorState watch, double nats, ClosedWindow closed, AlarmCalibrator calibrator) {
        AnomalyKind kind = trial.kind();
        Excursion excursion = watch.excursion(kind);
        calibrator.expose(trial, closed.windows());
        if (nats == 0 && excursion.isOver()) {
            return false;
        }
        int before = excursion.level();
        excursion.add(closed.windows() * nats);
        watch.keep(kind, excursion.isPending() ? watch.sum(kind).plus(closed) : CountSum.EMPTY);
        if (excursion.level() > before) {
            calibrator.reach(kind, trial.stratum(), before, excursion.level());
            watch.reached(kind, before, excursion.level());
        }
        return trial.isDue(excursion, before, calibrator);
    }

    private Optional<Anomaly> judgeClosed(
            Subject subject, Trial trial, RegionDetectorState watch, ClosedWindow closed) {
        AnomalyKind kind = trial.kind();
        Excursion excursion = watch.excursion(kind);
        List<CountSum> periods = periodsThatShow(kind, watch.sum(kind), closed);
        if (periods.isEmpty()) {
            excursion.holdFor(Hold.FIGURES);
            return Optional.empty();
        }
        watch.keep(kind, CountSum.EMPTY);
        if (periods.stream().anyMatch(subject.habits()::explains)) {
            excursion.excuse();
            return Optional.empty();
        }
        trial.report(excursion, subject.calibrator());
        long end = windows.endOf(closed.window());
        double tail = trial.tail(excursion.value(), subject.calibrator());
        return Optional.of(periods.get(0).evidence(windows).anomaly(kind, new Occasion(watch.region, end, end), tail));
    }

    /** The whole excursion comes first. Its busy hours may drown what a quiet one shows, so the latest window is tried alone too. */
    private List<CountSum> periodsThatShow(AnomalyKind kind, CountSum whole, ClosedWindow latest) {
        return Stream.of(whole, CountSum.EMPTY.plus(latest))
                .distinct()
                .filter(sum -> sum.evidence(windows).shows(kind))
                .toList();
    }

    private Trial spikes(ItemWatch item, RegionDetectorState watch) {
        return new Trial(AnomalyKind.SPIKE, watch.countStratum(), budget.count(item.regions(), item.tested()));
    }

    private Trial shifts(ItemWatch item, RegionDetectorState watch) {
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
        for (RegionDetectorState watch : item.all()) {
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
     * @param firstMillis event time of the earliest
     * @param millis event time of the latest
     * @param count at least 1
     * @param accessesBefore of the item from everywhere
     * @param total of their window and region, with them
     * @param isOpen whether their window is the first that is not closed
     */
    public record Accesses(
            Region region, long firstMillis, long millis, long count, long accessesBefore, int total, boolean isOpen) {

        boolean areFirstOfWindow() {
            return total <= count;
        }
    }

    /** Judges accesses from the subject's region. */
    public List<Anomaly> access(Subject subject, Accesses accesses) {
        ItemWatch item = subject.item();
        RegionDetectorState known = item.find(accesses.region());
        RegionDetectorState watch = known != null ? known : item.start(accesses.region());
        int before = watch.shift.level();
        item.accessed(accesses);
        List<Anomaly> alarms = known == null ? newRegion(item, accesses) : List.of();
        endOldSpike(subject, watch, accesses);
        if (accesses.isOpen() && watch.maySpike(accesses.total())) {
            alarms = joined(alarms, spike(subject, watch, accesses));
        }
        if (!item.isExpecting()) {
            return alarms;
        }
        Trial trial = shifts(item, watch);
        AlarmCalibrator calibrator = subject.calibrator();
        if (known == null) {
            calibrator.expose(trial, 1);
        }
        calibrator.reach(trial.kind(), trial.stratum(), before, watch.shift.level());
        watch.reached(trial.kind(), before, watch.shift.level());
        // One access of a region that was never seen is reported as that.
        boolean isFirst = known == null && accesses.count() == 1;
        return !isFirst && !isExcused(watch, accesses) && trial.isDue(watch.shift, before, calibrator)
                ? joined(alarms, shift(subject, trial, watch, accesses))
                : alarms;
    }

    /** Windows that are not judged take no evidence away. Without this, one reported spike of a rarely used region would hide all later ones. */
    private void endOldSpike(Subject subject, RegionDetectorState watch, Accesses accesses) {
        if (watch.rise.isReported()
                && accesses.areFirstOfWindow()
                && subject.followsLongSilence(windows.indexOf(accesses.millis()))) {
            watch.rise.add(-Excursion.MAX);
        }
    }

    /** A visit may outlast its habit, so the first accesses of each window are judged again. */
    private static boolean isExcused(RegionDetectorState watch, Accesses accesses) {
        return watch.shift.hold() == Hold.HABIT && !accesses.areFirstOfWindow();
    }

    private List<Anomaly> shift(Subject subject, Trial trial, RegionDetectorState watch, Accesses accesses) {
        AlarmEvidence evidence = watch.shifted().evidence();
        if (!evidence.shows(trial.kind())) {
            watch.shift.holdFor(Hold.FIGURES);
            return List.of();
        }
        if (subject.habits().isVisit(windows.indexOf(accesses.millis()))) {
            watch.shift.holdFor(Hold.HABIT);
            return List.of();
        }
        trial.report(watch.shift, subject.calibrator());
        double tail = trial.tail(watch.shift.value(), subject.calibrator());
        return List.of(evidence.anomaly(trial.kind(), occasion(accesses), tail));
    }

    private List<Anomaly> newRegion(ItemWatch item, Accesses accesses) {
        double probability = 1.0 / (1 + accesses.accessesBefore());
        double nats = -Math.log(probability);
        if (accesses.accessesBefore() > 0) {
            item.appear((int) Math.min(TailCounts.LEVELS, nats));
        }
        // The first access must lie outside its interval alone, however many were counted with it.
        double share = item.countedShare(0, (double) accesses.accessesBefore());
        if (nats <= item.newRegionThreshold(minNewRegion) || share >= AlarmEvidence.LOWER_PROBABILITY) {
            return List.of();
        }
        ShareSum sum = ShareSum.EMPTY.plus(accesses.firstMillis(), accesses.count(), accesses.count(), share);
        return List.of(sum.evidence().anomaly(AnomalyKind.NEW_REGION, occasion(accesses), probability));
    }

    /** The count of the open window can only grow, so it is compared with the forecast of the whole window. */
    private List<Anomaly> spike(Subject subject, RegionDetectorState watch, Accesses accesses) {
        double nats = watch.rise.value() + RateRatio.rise(subject.nextMoments()).of(accesses.total());
        Trial trial = spikes(subject.item(), watch);
        if (nats < trial.threshold(subject.calibrator())) {
            return List.of();
        }
        ClosedWindow soFar = new ClosedWindow(windows.indexOf(accesses.millis()), 1, accesses.total(), subject.next());
        List<CountSum> periods =
                periodsThatShow(trial.kind(), watch.sum(trial.kind()).plus(soFar), soFar);
        if (periods.isEmpty()) {
            return List.of();
        }
        if (periods.stream().anyMatch(subject.habits()::explains)) {
            watch.postponeSpike(accesses.total());
            return List.of();
        }
        trial.report(watch.rise, subject.calibrator());
        double tail = trial.tail(nats, subject.calibrator());
        return List.of(periods.get(0).evidence(windows).anomaly(trial.kind(), occasion(accesses), tail));
    }

    private Occasion occasion(Accesses accesses) {
        return new Occasion(accesses.region(), accesses.millis(), windows.endOf(windows.indexOf(accesses.millis())));
    }

    private static List<Anomaly> joined(List<Anomaly> first, List<Anomaly> second) {
        return first.isEmpty()
                ? second
                : Stream.concat(first.stream(), second.stream()).toList();
    }
}
