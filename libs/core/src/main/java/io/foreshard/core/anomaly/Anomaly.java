package io.foreshard.core.anomaly;

import io.foreshard.core.Region;

/**
 * An access, or its absence, that the model could not expect. Immutable.
 *
 * @param sinceMillis event time at which the period begins that the figures cover; it ends at {@code timestampMillis}
 * @param timestampMillis event time at which it showed: of the access, or the window's end
 * @param windowEndMillis end of the window it falls into, event time
 * @param observed accesses from the region in that period; below {@code lower} for a drop, and above {@code upper} otherwise
 * @param expected for a spike or drop, the sum of the forecasts of the period's windows, an open one included in full; otherwise the region's usual
 *     share of the item's accesses in the period
 * @param lower 2.5 % quantile of the expected accesses
 * @param upper 97.5 % quantile of the expected accesses
 * @param severity minus the decimal logarithm of the tail probability, 0 to 300
 */
public record Anomaly(
        Region region,
        AnomalyKind kind,
        long sinceMillis,
        long timestampMillis,
        long windowEndMillis,
        double observed,
        double expected,
        double lower,
        double upper,
        double severity) {}
