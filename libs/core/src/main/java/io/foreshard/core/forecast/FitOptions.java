package io.foreshard.core.forecast;

import io.foreshard.core.forecast.series.SeriesFamily;

/**
 * When models are fitted to an item's demand from a region, and which. Immutable.
 *
 * @param family the models that may be fitted
 * @param minActiveWindows windows with accesses in the history before any is, at least 10; a large number switches fitting off
 * @param intervalWindows windows between two fits, at least 1
 */
public record FitOptions(SeriesFamily family, int minActiveWindows, int intervalWindows, FitUse use) {

    /** All cheap models, once a week of hourly windows, after two days' worth of windows with accesses. */
    public static final FitOptions DEFAULT = new FitOptions(SeriesFamily.AUTO, 48, 168);

    public FitOptions {
        if (minActiveWindows < 10 || intervalWindows < 1) {
            throw new IllegalArgumentException("fits from " + minActiveWindows + " active windows on, every "
                    + intervalWindows + ": expected at least 10, and 1");
        }
    }

    /** Lets the fitted model compete with the simple ones. */
    public FitOptions(SeriesFamily family, int minActiveWindows, int intervalWindows) {
        this(family, minActiveWindows, intervalWindows, FitUse.IF_BEST);
    }

    boolean alwaysForecasts() {
        return use == FitUse.ALWAYS;
    }
}
