package io.foreshard.whatif.analyze;

import io.foreshard.schemas.AccessAnomaly;
import org.jspecify.annotations.Nullable;

/**
 * An anomaly with its evidence: the accesses from {@code since} to {@code time}, and those that were expected, with their 95 % interval.
 *
 * @param partOf the id of the region's alarm that it belongs to, if any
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
        @Nullable String partOf) {

    static AnomalyRow of(AccessAnomaly anomaly, long sinceMillis) {
        return new AnomalyRow(
                anomaly.getCustomerId(),
                anomaly.getItemId(),
                anomaly.getKind().name(),
                anomaly.getRegion(),
                RowValues.time(sinceMillis),
                RowValues.time(anomaly.getTimestamp()),
                RowValues.rounded(anomaly.getObserved()),
                RowValues.rounded(anomaly.getExpected()),
                RowValues.rounded(anomaly.getLower()),
                RowValues.rounded(anomaly.getUpper()),
                RowValues.rounded(anomaly.getSeverity()),
                anomaly.getPartOf());
    }
}
