package io.foreshard.core.forecast;

/**
 * A window that was closed, and what the chosen model had predicted for it before; or several empty ones in a row, judged together. Immutable.
 *
 * @param window index of the last one
 * @param windows how many, at least 1; more only if all are empty
 * @param observed accesses counted
 * @param predicted for one window, made before it and any later one was known; of several for the one in the middle
 */
public record ClosedWindow(long window, int windows, int observed, PredictiveDistribution predicted) {}
