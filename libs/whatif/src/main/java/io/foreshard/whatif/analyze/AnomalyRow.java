package io.foreshard.whatif.analyze;

import io.foreshard.schemas.AccessAnomaly;
import io.foreshard.schemas.codec.AnomalyFigures;
import org.jspecify.annotations.Nullable;

/**
 * An anomaly with its size: the accesses from {@code since} to {@code until}, and those that were expected, with their 95 % interval.
 *
 * @param time when it was first reported
 * @param partOf the id of the region's alarm that it belongs to, if any
 * @param excess the accesses beyond the expected ones, negative for a drop
 * @param ended false if it lasts at the end of the log
 */
record AnomalyRow(
        String customerId,
        String itemId,
        String kind,
        String region,
        String since,
        String time,
        double observed,
        double expected,
        double lower,
        double upper,
        double severity,
        @Nullable String partOf,
        String until,
        double excess,
        boolean ended) {

    static AnomalyRow of(AccessAnomaly anomaly, long untilMillis, boolean ended) {
        return new AnomalyRow(
                anomaly.getCustomerId(),
                anomaly.getItemId(),
                anomaly.getKind().name(),
                anomaly.getRegion(),
                RowValues.time(anomaly.getEvidenceSince()),
                RowValues.time(anomaly.getTimestamp()),
                RowValues.rounded(anomaly.getObserved()),
                RowValues.rounded(anomaly.getExpected()),
                RowValues.rounded(anomaly.getLower()),
                RowValues.rounded(anomaly.getUpper()),
                RowValues.rounded(anomaly.getSeverity()),
                anomaly.getPartOf(),
                RowValues.time(untilMillis),
                RowValues.rounded(AnomalyFigures.excessOf(anomaly)),
                ended);
    }
}
