package io.foreshard.core.forecast;

/** When a fitted model forecasts. */
public enum FitUse {
    /** It competes with the simple models, and the winner is blended into the weekly pattern. */
    IF_BEST,
    /** It alone forecasts the whole horizon, with its own intervals. */
    ALWAYS
}
