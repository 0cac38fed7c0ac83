package io.foreshard.whatif.analyze;

import org.jspecify.annotations.Nullable;

/**
 * How well the forecasts did on a log, as {@link ForecastCheck} measures it.
 *
 * @param forecasts how many were checked, each of one item and region
 * @param coverage the share of their 95 % intervals that held the accesses that came
 * @param busy null if no forecast was that high
 */
record ForecastAccuracy(
        int items,
        long forecasts,
        Errors ofForecasts,
        Errors ofLastWeek,
        double coverage,
        @Nullable Busy busy) {

    /** The forecasts of so many accesses or more. "0 to 1" holds for a silent item whatever the model does, so these are counted apart. */
    record Busy(int minAccesses, long forecasts, double coverage) {}

    /** Both are in accesses per item, region and window. */
    record Errors(double rootMeanSquare, double meanAbsolute) {}
}
