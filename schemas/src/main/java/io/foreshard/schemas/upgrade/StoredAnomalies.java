package io.foreshard.schemas.upgrade;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.foreshard.schemas.AccessAnomaly;
import io.foreshard.schemas.AnomalyUpdate;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.avro.Schema;
import org.apache.kafka.common.header.Headers;

/** Completes the anomalies that releases up to 0.6 have written, and finds their updates. */
final class StoredAnomalies {
    private static final String EVIDENCE = "foreshard-evidence-since-ms";

    /** An otherwise empty record of {@code customer-reports} has the update as JSON in this header. */
    private static final String UPDATE = "foreshard-anomaly-update";

    /** Eighteen digits always fit into a long. */
    private static final Pattern MILLIS = Pattern.compile("-?[0-9]{1,18}");

    /** An anomaly's id is {@code customer:item|kind|region|cause}. */
    private static final Pattern ID = Pattern.compile("([^:]*):(.*)(?:\\|[^|]*){3}", Pattern.DOTALL);

    private static final ObjectMapper JSON = new ObjectMapper()
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .enable(DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES)
            .enable(DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES);

    private record UpdateHeader(
            String id,
            long until,
            double observed,
            double expected,
            double lower,
            double upper,
            double severity,
            boolean ended) {
        Optional<AnomalyUpdate> toRecord() {
            Matcher item = ID.matcher(id);
            return item.matches() && Double.isFinite(observed + expected + lower + upper + severity)
                    ? Optional.of(new AnomalyUpdate(
                            id, item.group(1), item.group(2), until, observed, expected, lower, upper, severity, ended))
                    : Optional.empty();
        }
    }

    private StoredAnomalies() {}

    static void fill(AccessAnomaly anomaly, Schema written, Headers headers) {
        if (written.getField("evidenceSince") == null) {
            HeaderTexts.find(headers, EVIDENCE)
                    .filter(MILLIS.asMatchPredicate())
                    .ifPresent(millis -> anomaly.put("evidenceSince", Long.valueOf(millis)));
        }
    }

    static Optional<AnomalyUpdate> updateIn(Headers headers) {
        return HeaderTexts.find(headers, UPDATE).flatMap(StoredAnomalies::parse).flatMap(UpdateHeader::toRecord);
    }

    private static Optional<UpdateHeader> parse(String json) {
        try {
            return Optional.ofNullable(JSON.readValue(json, UpdateHeader.class));
        } catch (JsonProcessingException malformed) {
            return Optional.empty();
        }
    }
}
