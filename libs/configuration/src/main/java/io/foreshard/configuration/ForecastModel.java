package io.foreshard.configuration;

/** Which model forecasts the demand for an item from a region. */
public enum ForecastModel {
    /** The models compete, and the one that has predicted the series best is blended into the weekly pattern. */
    BEST,
    /** Seasonal ARIMA forecasts every series that is long enough. */
    ARIMA,
    /** The Prophet-like regression on a trend and harmonics forecasts every series that is long enough. */
    HARMONIC
}
