package io.foreshard.core.forecast;

import io.foreshard.core.forecast.series.SeriesForecaster;
import io.foreshard.core.forecast.series.SeriesOptions;
import io.foreshard.core.window.LocalSlots;

/**
 * Keeps the fitted models of a demand series: when they are fitted. Stateless.
 *
 * <p>When squared errors are above {@value #DRIFT} times those of the fit, the chosen model is fitted again early. One that is
 * not chosen when its next fit is due waits twice as long for the one after, up to eight times. A fit reads the history that is held.
 */
final class FitUpkeep {

    private static final double DRIFT = 3;
    private static final int MAX_MISSES = 3;
    private static final int MIN_WINDOWS_BETWEEN_FITS = 6;
    private static final int MAX_WINDOWS_SINCE_FIT = 1 << 20;

    /** A model that no other can replace should have seen three days of hours, which is what it needs to find and test their season. */
    private static final int MIN_WINDOWS_WITHOUT_COMPETITION = 72;

    private final FitOptions options;
    private final SeriesOptions series;
    private final LocalSlots clock;

    FitUpkeep(ForecastOptions options, LocalSlots clock) {
        this.clock = clock;
        this.options = options.fit();
        this.series = options.series();
    }

    /** Whether there is nothing yet that models could be fitted to. */
    boolean isIdle(DemandSeries demand) {
        return demand.fitted == null && demand.history.activeWindows() < options.minActiveWindows();
    }

    /** As {@link #refit} after so many windows, while {@linkplain #isIdle idle}. */
    void pass(DemandSeries demand, int windows) {
        demand.windowsSinceFit = Math.min(MAX_WINDOWS_SINCE_FIT, demand.windowsSinceFit + windows);
    }

    /** Fits the models if they are due, after a window was closed. */
    void refit(DemandSeries demand) {
        pass(demand, 1);
        if (isTooShort(demand)) {
            demand.fitted = null;
            return;
        }
        SeriesForecaster present = demand.fitted;
        if (demand.windowsSinceFit < Math.min(MIN_WINDOWS_BETWEEN_FITS, options.intervalWindows())
                || (present != null && !isDue(demand, present))) {
            return;
        }
        demand.windowsSinceFit = 0;
        boolean chosen = demand.chosen == DemandModel.FITTED;
        demand.misses =
                present == null || (chosen && !isOfOtherFamily(present)) ? 0 : Math.min(MAX_MISSES, demand.misses + 1);
        demand.fitted = fit(demand);
        if (present == null) {
            demand.tracks[DemandModel.FITTED.code()].startFrom(demand.tracks[demand.chosen.code()]);
        }
    }

    private boolean isTooShort(DemandSeries demand) {
        return demand.history.activeWindows() < options.minActiveWindows()
                || (options.alwaysForecasts() && demand.closedWindows < MIN_WINDOWS_WITHOUT_COMPETITION);
    }

    private SeriesForecaster fit(DemandSeries demand) {
        double[] counts = clock.onWallClock(demand.history.firstWindow(), demand.closedCounts());
        SeriesForecaster fitted = SeriesForecaster.fit(counts, series);
        fitted.turn(clock.putForward(demand.next - 1, demand.next));
        return fitted;
    }

    private boolean isDue(DemandSeries demand, SeriesForecaster present) {
        boolean drifted = present.drift() > DRIFT && demand.chosen == DemandModel.FITTED;
        if (isOfOtherFamily(present)) {
            return demand.windowsSinceFit >= MIN_WINDOWS_BETWEEN_FITS << demand.misses;
        }
        int misses = options.alwaysForecasts() ? 0 : demand.misses;
        return drifted || demand.windowsSinceFit >= options.intervalWindows() << misses;
    }

    /** A job may have been restarted with a request for another model, which should not wait for a week. Or the last search has found no model. */
    private boolean isOfOtherFamily(SeriesForecaster present) {
        return options.alwaysForecasts()
                && !present.model().equalsIgnoreCase(options.family().name());
    }
}
