package io.foreshard.core.forecast;

import io.foreshard.core.forecast.series.SeriesForecaster;
import io.foreshard.core.window.LocalSlots;
import java.util.Arrays;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Forecasts demand series: closes their windows, keeps the models' scores, and picks the model that has predicted the
 * series best, one step ahead, so far. Immutable and thread-safe; the series are not.
 *
 * <p>The hierarchy never fails: the prior of the population serves before the first window is closed, then the levels,
 * the slot profile once a slot was seen before, and fitted models once enough windows held accesses.
 *
 * <p>Each model gets a log score for every window ({@link ModelTrack}), and replaces the chosen one when it leads by {@value #HYSTERESIS} nats. Counts are
 * taken to be negative binomial, and the sum of a horizon varies at least by its {@link HorizonSpread}. Further ahead, the forecast blends into the {@link WeekProfile}.
 * A model that the configuration forces is not blended, and only the accesses of the open window correct it.
 *
 * <p>An empty window counts as zero, but the windows before a region's first access count as unknown. When summer time begins, the missing hour is filled
 * in, and when it ends, the doubled hour is counted once. Once a series is two days old, an outlier is clipped to the 99.9 % quantile of its forecast
 * before the models see it.
 */
public final class DemandForecaster {

    /** Empty windows in a row that are scored; the rest only ages the state. */
    public static final int SCORED_EMPTY_WINDOWS = 48;

    /** So many outliers in a row are a new level, not an anomaly. */
    private static final int MAX_OUTLIERS_IN_ROW = 3;

    /** Nats by which a model must lead to replace the chosen one. */
    private static final double HYSTERESIS = 0.7;

    /** In which the difference between the chosen model and the profile of the week halves. */
    private static final double HALF_LIFE_HOURS = 2;

    private static final double CLIP_PROBABILITY = 0.999;
    private static final double MIN_MEAN = 1e-6;

    private final ForecastOptions options;
    private final LocalSlots clock;
    private final FitUpkeep fits;
    private final SlotProfile days;
    private final WeeklyPeaks peaks;

    /** Null where windows do not divide a day. */
    private final @Nullable WeekProfile weeks;

    /** @param clock of the region whose demand it is */
    public DemandForecaster(ForecastOptions options, LocalSlots clock) {
        this.options = options;
        this.clock = clock;
        this.fits = new FitUpkeep(options, clock);
        this.days = new SlotProfile(options.slotsPerDay(), clock);
        this.peaks = new WeeklyPeaks(options.slotsPerDay());
        this.weeks = options.slotsPerDay() == 0
                ? null
                : new WeekProfile(options.slotsPerDay(), options.historyWindows(), clock);
    }

    /** Returns the wall clock of the region whose demand it forecasts. */
    public LocalSlots clock() {
        return clock;
    }

    /** A series that begins with this window. */
    public DemandSeries start(long firstWindow, Prior prior) {
        return new DemandSeries(options.historyWindows(), firstWindow, prior);
    }

    /** Closes the windows that have ended when event time is in the given one, except those that a {@linkplain LogDelay late log} is still to fill. */
    public void closeReported(DemandSeries series, long present, WindowJudge judge) {
        series.present = present;
        close(series, present - series.delay.windows(), judge);
    }

    /** Closes all windows before {@code upTo}; any number of empty ones costs no more than two days of them, and some milliseconds at most where models are fitted. */
    public void close(DemandSeries series, long upTo, WindowJudge judge) {
        long lastActive = series.history.lastActiveBefore(series.next);
        long nextActive = series.history.nextActive(series.next);
        EmptyWindowStretches emptyStretches = new EmptyWindowStretches(series, clock, options.slotsPerDay());
        while (series.next < upTo) {
            series.advanceTo(series.next - 1);
            long closedBefore = series.closedWindows;
            long empty = Math.min(upTo, nextActive) - series.next;
            if (empty == 0) {
                lastActive = series.next;
                closeOne(series, series.history.total(series.next), judge);
                series.delay.onActiveWindowClosed();
                nextActive = series.history.nextActive(series.next);
            } else if (series.next > lastActive + SCORED_EMPTY_WINDOWS) {
                skipSilence(series, empty);
            } else if (fits.isIdle(series)) {
                int age = (int) (series.next - lastActive - 1);
                closeEmpty(series, emptyStretches.stretch(age, Math.min(empty, SCORED_EMPTY_WINDOWS - age)), judge);
            } else {
                closeOne(series, 0, judge);
            }
            if (!options.fit().alwaysForecasts()) {
                peaks.reviewFirstDays(series, closedBefore);
            }
        }
        series.history.advanceTo(upTo - 1);
    }

    /** What the chosen model predicts for the first window that is not closed. */
    public PredictiveDistribution next(DemandSeries series) {
        if (series.predicted == null) {
            series.predicted = next(series, series.chosen, 1);
        }
        return series.predicted;
    }

    /**
     * Forecasts the windows from a time on. Counts of windows that are still open enter with the share of them that has
     * passed.
     *
     * <p>The next windows are what the chosen model expects; that fades into the profile of the week.
     *
     * @param asOfWindows the time, in windows since the epoch, fractions included; not before the first open window
     * @param knownSince the first window of which anything is known of the item, from whatever region, or the first after its {@link RegionChange}
     */
    public DemandForecast forecast(DemandSeries series, double asOfWindows, long knownSince) {
        return new OpenForecast(series, options, this, asOfWindows, knownSince).forecast();
    }

    /** Returns the weekly pattern of some windows as it stood before the first of them; empty if the item was not known for a day by then. */
    public Optional<double[]> usualCounts(DemandSeries series, long firstWindow, long knownSince, int windows) {
        if (weeks == null || firstWindow - knownSince < options.slotsPerDay()) {
            return Optional.empty();
        }
        double[] usual = new double[windows];
        weeks.means(series.history, firstWindow, knownSince, usual);
        return Optional.of(usual);
    }

    /** Lets a model's means fade into the profile of the week, which knows more of all but the next hours. Returns the first window that it rests on. */
    long fadeIntoWeek(DemandSeries series, long knownSince, double[] means) {
        WeekProfile profile = weeks;
        if (series.closedWindows == 0) {
            return series.next;
        }
        // The models of a region that the item has left still remember it.
        double share = series.history.nextActive(knownSince) == Long.MAX_VALUE ? MIN_MEAN : 1;
        if (profile == null) {
            Arrays.setAll(means, i -> share * means[i]);
            return series.next;
        }
        double[] usual = new double[means.length];
        long first = profile.means(series.history, series.next, knownSince, usual);
        double kept = Math.pow(0.5, 24 / (HALF_LIFE_HOURS * options.slotsPerDay()));
        double weight = share;
        for (int i = 0; i < means.length; i++) {
            means[i] = usual[i] + weight * (means[i] - usual[i]);
            weight *= kept;
        }
        return first;
    }

    /** By how many windows the clocks are put forward between two windows. */
    int putForward(long from, long to) {
        return clock.putForward(from, to);
    }

    /** Mean of a model for the first window that is not closed, or the mean one of so many around it; the slow level stands in for a fit that is gone. */
    double mean(DemandSeries series, DemandModel model, int windows) {
        double mean = switch (model) {
            case LEVEL -> series.fast.mean();
            case MEAN, FITTED -> series.slow.mean();
            case PROFILE -> days.mean(series.history, series.next, windows, series.slow.mean());
        };
        return Math.max(MIN_MEAN, mean);
    }

    /** Means of the slot profile for the first windows that are not closed. */
    double[] profileMeans(DemandSeries series, int windows) {
        double[] means = days.means(series.history, series.next - 1, windows, series.slow.mean());
        Arrays.setAll(means, i -> Math.max(MIN_MEAN, means[i]));
        return means;
    }

    /** Relative variance of a model's level, common to all windows of a horizon. */
    static double levelVariance(DemandSeries series, DemandModel model) {
        double events = model == DemandModel.LEVEL ? series.fast.events() : series.slow.events();
        return 1 / Math.max(0.1, events);
    }

    /** @param windows for the next window, or the mean one of so many around it */
    private PredictiveDistribution next(DemandSeries series, DemandModel model, int windows) {
        SeriesForecaster fitted = series.fitted;
        if (model == DemandModel.FITTED && fitted != null) {
            return fitted.next().at(0);
        }
        double mean = mean(series, model, windows);
        return NegativeBinomial.ofMoments(mean, mean + mean * mean * relativeExcess(series, model));
    }

    /** Variance beyond that of chance, relative to the square of the mean. */
    private static double relativeExcess(DemandSeries series, DemandModel model) {
        double phi = series.tracks[model.code()].overdispersion();
        return phi + levelVariance(series, model) * (1 + phi);
    }

    /** Skips up to so many empty windows. A model that no other can replace is still fitted on time, or it would extend its old trend through the silence. */
    private void skipSilence(DemandSeries series, long empty) {
        if (!options.fit().alwaysForecasts() || series.fitted == null) {
            skipEmpty(series, empty);
            return;
        }
        int untilFit = Math.max(1, options.fit().intervalWindows() - series.windowsSinceFit);
        int windows = (int) Math.min(empty, untilFit);
        skipEmpty(series, windows);
        fits.pass(series, windows);
        if (windows == untilFit) {
            series.advanceTo(series.next - 1);
            fits.refit(series);
            choose(series);
        }
    }

    private void skipEmpty(DemandSeries series, long windows) {
        SeriesForecaster fitted = series.fitted;
        if (fitted != null) {
            if (holdsNothingAfter(series, windows)) {
                series.fitted = null;
                choose(series);
            } else {
                fitted.advanceEmpty(windows);
                fitted.turn(clock.putForward(series.next, series.next + windows));
            }
        }
        double left = ModelTrack.leftAfter(windows);
        for (ModelTrack track : series.tracks) {
            track.discount(left);
        }
        pass(series, windows);
        series.outliersInRow = 0;
    }

    /** Whether nothing that models were fitted to is left in the history after so many empty windows. */
    private static boolean holdsNothingAfter(DemandSeries series, long windows) {
        long end = series.next + windows;
        return series.history.nextActive(end - series.history.capacity()) >= end;
    }

    /** Closes empty windows, all with the models' prediction for the one in the middle. */
    private void closeEmpty(DemandSeries series, int windows, WindowJudge judge) {
        if (windows == 1) {
            closeOne(series, 0, judge);
            return;
        }
        int before = windows / 2;
        pass(series, before);
        PredictiveDistribution predicted = next(series, series.chosen, windows);
        // Where so little is expected that windows are judged together, none is an outlier for being empty.
        var unused = judge.isOutlier(new ClosedWindow(series.next - before + windows - 1, windows, 0, predicted));
        series.outliersInRow = 0;
        score(series, 0, predicted, windows);
        pass(series, windows - before);
        fits.pass(series, windows);
        choose(series);
    }

    private static void pass(DemandSeries series, long emptyWindows) {
        series.predicted = null;
        series.fast.advanceEmpty(emptyWindows);
        series.slow.advanceEmpty(emptyWindows);
        series.next += emptyWindows;
        series.closedWindows += emptyWindows;
    }

    private void closeOne(DemandSeries series, int observed, WindowJudge judge) {
        PredictiveDistribution predicted = next(series);
        boolean outlier = judge.isOutlier(new ClosedWindow(series.next, 1, observed, predicted));
        double count = outlier ? clipped(series, observed, predicted) : observed;
        series.outliersInRow = outlier ? Math.min(15, series.outliersInRow + 1) : 0;
        score(series, count, predicted, 1);
        series.predicted = null;
        SeriesForecaster fitted = series.fitted;
        if (fitted != null) {
            fitted.update(count);
            fitted.turn(clock.putForward(series.next, series.next + 1));
        }
        series.fast.update(count);
        series.slow.update(count);
        series.next++;
        series.closedWindows++;
        fits.refit(series);
        choose(series);
    }

    private double clipped(DemandSeries series, int observed, PredictiveDistribution predicted) {
        boolean knowsLittle =
                series.closedWindows < (long) WeeklyPeaks.UNCLIPPED_DAYS * Math.max(24, options.slotsPerDay());
        // A model that cannot be voted out would clip away the very counts that prove it wrong.
        if (knowsLittle || options.fit().alwaysForecasts() || series.outliersInRow >= MAX_OUTLIERS_IN_ROW) {
            return observed;
        }
        double most = predicted.quantile(CLIP_PROBABILITY);
        if (observed > most) {
            series.history.clip(series.next, Math.max((int) Math.ceil(most), peaks.usualPeak(series)));
        }
        return Math.min(most, Math.max(observed, predicted.quantile(1 - CLIP_PROBABILITY)));
    }

    private void score(DemandSeries series, double count, PredictiveDistribution chosen, int windows) {
        for (DemandModel model : DemandModel.ALL) {
            ModelTrack track = series.tracks[model.code()];
            boolean knows = switch (model) {
                case LEVEL, MEAN -> true;
                case PROFILE -> days.knows(series.history, series.next);
                case FITTED -> series.fitted != null;
            };
            if (knows) {
                score(series, model, count, model == series.chosen ? chosen : null, windows);
            } else {
                track.startFrom(series.tracks[DemandModel.MEAN.code()]);
            }
        }
    }

    private void score(
            DemandSeries series, DemandModel model, double count, @Nullable PredictiveDistribution known, int windows) {
        ModelTrack track = series.tracks[model.code()];
        if (known == null && count == 0 && model != DemandModel.FITTED) {
            double mean = mean(series, model, windows);
            track.update(NegativeBinomial.logOfNone(mean, relativeExcess(series, model)), mean, 0, windows);
            return;
        }
        PredictiveDistribution predicted = known != null ? known : next(series, model, windows);
        track.update(predicted.logProbability(count), predicted.mean(), count, windows);
    }

    private void choose(DemandSeries series) {
        if (options.fit().alwaysForecasts() && series.fitted != null) {
            series.chosen = DemandModel.FITTED;
            return;
        }
        if (series.chosen == DemandModel.FITTED && series.fitted == null) {
            series.chosen = DemandModel.MEAN;
        }
        double toBeat = series.tracks[series.chosen.code()].score() + HYSTERESIS;
        for (DemandModel model : DemandModel.ALL) {
            double score = series.tracks[model.code()].score();
            if (score > toBeat && (model != DemandModel.FITTED || series.fitted != null)) {
                series.chosen = model;
                toBeat = score;
            }
        }
    }
}
