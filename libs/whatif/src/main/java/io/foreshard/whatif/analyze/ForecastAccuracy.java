package io.foreshard.whatif.analyze;

/**
 * How well the forecasts did on a log, as {@link ForecastCheck} measures it.
 *
 * @param forecasts how many were checked, each of one item and region
 * @param coverage the share of their 95 % intervals that held the accesses that came
 */
record ForecastAccuracy(int items, long forecasts, Errors ofForecasts, Errors ofLastWeek, double coverage) {

    /** Both are in accesses per item, region and window. */
    record Errors(double rootMeanSquare, double meanAbsolute) {}
}
