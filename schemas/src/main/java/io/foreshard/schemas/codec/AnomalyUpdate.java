package io.foreshard.schemas.codec;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.foreshard.schemas.AccessAnomaly;
import io.foreshard.schemas.CustomerReport;
import io.foreshard.schemas.ReportingJob;
import java.io.IOException;
import java.util.Optional;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.Headers;

/**
 * The later figures of an anomaly that was reported in {@code access-anomalies}. Immutable.
 *
 * <p>Every record of that topic is an alarm to its consumers, and a new topic would need {@code init} and new rights before an upgraded job could run. An
 * update therefore travels as JSON in a header of an otherwise empty record of {@code customer-reports}, whose readers skip what they have not asked for.
 *
 * @param id that of the anomaly's first report
 * @param until the event time in milliseconds up to which the figures count; they begin where those of the first report do
 * @param ended false while these are the figures so far
 */
public record AnomalyUpdate(
        String id,
        long until,
        double observed,
        double expected,
        double lower,
        double upper,
        double severity,
        boolean ended) {

    public static final String HEADER = "foreshard-anomaly-update";

    private static final String QUERY_ID_PREFIX = "anomaly|";
    private static final int MAX_HEADER_BYTES = 32_000;

    private static final ObjectMapper JSON = new ObjectMapper()
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .enable(DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES)
            .enable(DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES);

    /** Returns the accesses beyond the expected ones, which is negative for a drop. Lists rank by its magnitude. */
    public static double excessOf(AccessAnomaly anomaly) {
        return anomaly.getObserved() - anomaly.getExpected();
    }

    /** Returns the first report with these figures. Its time stays that of the alarm. */
    public AccessAnomaly applyTo(AccessAnomaly first) {
        return AccessAnomaly.newBuilder(first)
                .setObserved(observed)
                .setExpected(expected)
                .setLower(lower)
                .setUpper(upper)
                .setSeverity(severity)
                .build();
    }

    /** Returns the record that carries the header. Its query id is its Kafka key, so the updates of one anomaly stay in order. */
    public CustomerReport carrier(long clockMillis, long eventTimeNowMillis) {
        return CustomerReport.newBuilder()
                .setQueryId(QUERY_ID_PREFIX + id)
                .setJob(ReportingJob.ANALYZER)
                .setTimestamp(clockMillis)
                .setEventTimeNow(eventTimeNowMillis)
                .build();
    }

    /** Returns the header's text. */
    public String format() {
        return JSON.valueToTree(this).toString();
    }

    /** Returns the update that a record carries. A header that holds none counts as absent. */
    public static Optional<AnomalyUpdate> read(Headers headers) {
        Header header = headers.lastHeader(HEADER);
        if (header == null || header.value() == null || header.value().length > MAX_HEADER_BYTES) {
            return Optional.empty();
        }
        try {
            return Optional.ofNullable(JSON.readValue(header.value(), AnomalyUpdate.class))
                    .filter(update -> Double.isFinite(
                            update.observed + update.expected + update.lower + update.upper + update.severity));
        } catch (IOException malformed) {
            return Optional.empty();
        }
    }
}
