package io.foreshard.schemas.codec;

import io.foreshard.schemas.AccessAnomaly;
import io.foreshard.schemas.AnomalyUpdate;

/** Joins the first report of an anomaly with its updates. Pure functions. */
public final class AnomalyFigures {
    private AnomalyFigures() {}

    /** Returns the accesses beyond the expected ones, which is negative for a drop. Lists rank by its magnitude. */
    public static double excessOf(AccessAnomaly anomaly) {
        return anomaly.getObserved() - anomaly.getExpected();
    }

    /** Returns the first report with the figures of an update. Its time stays that of the alarm. */
    public static AccessAnomaly updated(AccessAnomaly first, AnomalyUpdate update) {
        return AccessAnomaly.newBuilder(first)
                .setObserved(update.getObserved())
                .setExpected(update.getExpected())
                .setLower(update.getLower())
                .setUpper(update.getUpper())
                .setSeverity(update.getSeverity())
                .build();
    }
}
