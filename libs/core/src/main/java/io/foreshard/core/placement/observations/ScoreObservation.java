package io.foreshard.core.placement.observations;

import io.foreshard.core.forecast.ExpectedDemand;
import java.time.Instant;

/**
 * A record of {@code mobility-scores} about one item. Immutable.
 *
 * @param windowEnd event time up to which accesses were counted
 * @param homeEpoch epoch of the home it was computed for
 * @param score in [0, 1]
 * @param demand the forecast behind it
 * @param anomaly whether an anomaly triggered it
 */
public record ScoreObservation(
        Instant windowEnd, long homeEpoch, double score, ExpectedDemand demand, boolean anomaly) {

    public ScoreObservation {
        if (!(score >= 0 && score <= 1)) {
            throw new IllegalArgumentException("mobility score " + score + ": expected 0 to 1");
        }
    }
}
