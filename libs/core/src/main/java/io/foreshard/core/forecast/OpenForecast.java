package io.foreshard.core.forecast;

import io.foreshard.core.forecast.series.SeriesForecast;
import io.foreshard.core.forecast.series.SeriesForecaster;
import java.util.Arrays;
import org.apache.commons.math3.stat.StatUtils;

/**
 * One forecast from a time inside an open window: the counts seen since the last closed window shift the chosen model's
 * means, by less the further ahead. Used once.
 */
final class OpenForecast {

    /** A surplus seen in open windows halves in so many windows. */
    private static final double SURPLUS_HALF_LIFE = 6;

    private static final double SURPLUS_KEPT = Math.pow(0.5, 1 / SURPLUS_HALF_LIFE);

    /** Windows between the last closed one and the time of the forecast that are looked at. */
    private static final int MAX_OPEN_WINDOWS = 48;

    /** A model's errors include the weekly use that it cannot foresee. Once so many days show the spread of whole horizons, they count only up to the limit. */
    private static final int DAYS_THAT_SHOW_SPREAD = 21;

    private static final double MAX_OVERDISPERSION = 1;

    private final DemandSeries series;
    private final DemandForecaster forecaster;
    private final DemandModel model;
    private final int horizon;
    private final long knownSince;
    private final FitOptions fit;
    private final int slotsPerDay;

    /** Windows from the first open one to that of the forecast's time. */
    private final int open;

    /** Share of the last of them that has passed. */
    private final double passed;

    OpenForecast(
            DemandSeries series,
            ForecastOptions options,
            DemandForecaster forecaster,
            double asOfWindows,
            long knownSince) {
        double latest = (double) series.next + MAX_OPEN_WINDOWS;
        double asOf = Math.min(latest, Math.max(asOfWindows, (double) series.next));
        this.series = series;
        this.forecaster = forecaster;
        this.model = series.fitted == null && series.chosen == DemandModel.FITTED ? DemandModel.MEAN : series.chosen;
        this.horizon = options.horizonWindows();
        this.knownSince = knownSince;
        this.fit = options.fit();
        this.slotsPerDay = options.slotsPerDay();
        this.open = (int) ((long) Math.floor(asOf) - series.next);
        this.passed = asOf - Math.floor(asOf);
    }

    DemandForecast forecast() {
        SeriesForecaster fitted = model == DemandModel.FITTED ? series.fitted : null;
        if (fitted != null && fit.alwaysForecasts()) {
            return byFittedAlone(fitted);
        }
        double[] wholes = fitted != null ? byFitted(fitted.means(steps())) : byLevel();
        long firstWindow = forecaster.fadeIntoWeek(series, knownSince, wholes);
        double[] means = means(wholes, passed);
        String label = series.closedWindows == 0 ? DemandModel.POPULATION : model.label();
        HorizonSpread spread = spread(means, firstWindow).atLeast(sumVariance(means, series.next - firstWindow));
        return new DemandForecast(fitted != null ? fitted.model() : label, means, means(wholes, 0), spread);
    }

    /** A model that was asked for gives the whole forecast and its least variance, and is named with its order. */
    private DemandForecast byFittedAlone(SeriesForecaster fitted) {
        SeriesForecast forecast = fitted.forecast(steps());
        double[] wholes = byFitted(forecast.means());
        double[] means = means(wholes, passed);
        HorizonSpread spread = spread(means, series.history.firstWindow())
                .atLeast(forecast.sum(open, horizon).variance());
        return new DemandForecast(fitted.describe(), means, means(wholes, 0), spread);
    }

    /** Only periods count whose windows are all known and closed. */
    private HorizonSpread spread(double[] means, long firstWindow) {
        if (slotsPerDay == 0) {
            return HorizonSpread.UNKNOWN;
        }
        int ageDays = (open + horizon + slotsPerDay - 1) / slotsPerDay;
        long latestStart = series.next + open - (long) ageDays * slotsPerDay;
        int count = (int) Math.max(0, Math.floorDiv(latestStart - firstWindow, slotsPerDay) + 1);
        double[] periods = series.history.sumsBefore(latestStart + horizon, horizon, slotsPerDay, count);
        return HorizonSpread.of(StatUtils.sum(means), periods, ageDays);
    }

    /** Steps of the fitted models go by the wall clock: an hour that is left out within the horizon has one, too. */
    private int steps() {
        int last = open + horizon;
        return Math.max(last, step(last)) + 1;
    }

    private double[] byFitted(double[] steps) {
        double[] wholes = new double[open + horizon + 1];
        for (int i = 0; i < wholes.length; i++) {
            wholes[i] = Math.max(0, steps[step(i)]);
        }
        return wholes;
    }

    private int step(int window) {
        return Math.max(0, window + forecaster.putForward(series.next, series.next + window));
    }

    private double[] byLevel() {
        if (model == DemandModel.PROFILE) {
            return forecaster.profileMeans(series, open + horizon + 1);
        }
        double[] wholes = new double[open + horizon + 1];
        Arrays.fill(wholes, forecaster.mean(series, model, 1));
        return wholes;
    }

    /**
     * Returns the means of the horizon, corrected by recent errors.
     *
     * @param offset the share of the present window that lies before the first of them
     */
    private double[] means(double[] wholes, double offset) {
        double surplus = surplus(wholes);
        double[] means = new double[horizon];
        for (int i = 0; i < horizon; i++) {
            double mean = (1 - offset) * wholes[open + i] + offset * wholes[open + i + 1];
            means[i] = Math.max(0, mean + surplus);
            surplus *= SURPLUS_KEPT;
        }
        return means;
    }

    /** What open windows hold beyond expectation, per window, shrunk by the evidence behind the level. */
    private double surplus(double[] wholes) {
        double beyond = -passed * wholes[open];
        for (int i = 0; i <= open; i++) {
            beyond += series.history.total(series.next + i) - (i < open ? wholes[i] : 0);
        }
        if (series.delay.windows() > 0) {
            beyond = Math.max(0, beyond); // what is missing may still be on its way
        }
        return beyond / (open + passed + Math.max(1, series.fast.windows()));
    }

    /** Counts vary by chance, and the level of all of them may be another one. */
    private double sumVariance(double[] means, long knownWindows) {
        double phi = series.tracks[model.code()].overdispersion();
        if (slotsPerDay > 0 && knownWindows >= (long) DAYS_THAT_SHOW_SPREAD * slotsPerDay) {
            phi = Math.min(phi, MAX_OVERDISPERSION);
        }
        double sum = 0;
        double independent = 0;
        for (double mean : means) {
            independent += mean + phi * mean * mean;
            sum += mean;
        }
        // The forecast fades into the week's profile, which rests on far more accesses than the latest level.
        DemandModel basis = slotsPerDay == 0 ? model : DemandModel.MEAN;
        return independent + DemandForecaster.levelVariance(series, basis) * sum * sum;
    }
}
