package io.foreshard.core.anomaly;

import io.foreshard.core.Region;

/** The figures that an alarm rests on: a region's accesses in a period, and their expectation with its 95 % interval. Immutable. */
record AlarmEvidence(long sinceMillis, double observed, double expected, double lower, double upper) {

    static final double LOWER_PROBABILITY = 0.025;
    static final double UPPER_PROBABILITY = 0.975;

    /** Whether a reader would see an anomaly of this kind in the figures. */
    boolean shows(AnomalyKind kind) {
        return kind == AnomalyKind.DROP ? observed < lower : observed > upper;
    }

    /** Where and when an anomaly shows, in event time. */
    record Occasion(Region region, long millis, long windowEndMillis) {}

    Anomaly anomaly(AnomalyKind kind, Occasion occasion, double tail) {
        double severity = -Math.log10(Math.min(1, Math.max(tail, Double.MIN_NORMAL)));
        return new Anomaly(
                occasion.region(),
                kind,
                sinceMillis,
                occasion.millis(),
                occasion.windowEndMillis(),
                observed,
                expected,
                lower,
                upper,
                Math.min(ItemAlarms.MAX_SEVERITY, Math.max(0, severity)));
    }
}
