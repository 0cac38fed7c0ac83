package io.foreshard.schemas.upgrade;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.foreshard.schemas.CustomerReport;
import io.foreshard.schemas.ItemDemand;
import io.foreshard.schemas.MigrationEvent;
import io.foreshard.schemas.RegionLog;
import java.net.URLDecoder;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.apache.avro.Schema;
import org.apache.kafka.common.header.Headers;

/** Completes the reports that releases up to 0.6 have written, and the records within them. */
final class StoredReports {
    /** The options are encoded as the query of a URL. */
    private static final String OPTIONS = "foreshard-options";

    /** The time is in ISO 8601. */
    private static final String SUBMITTED_AT = "foreshard-submitted-at";

    /** The counts are by region, as in {@code _unknown=0,eu-west=12}. */
    private static final String EXCLUDED = "foreshard-excluded-records";

    /** Eighteen digits always fit into a long. */
    private static final Pattern COUNT = Pattern.compile("([^=,]+)=([0-9]{1,18})(?:,|$)");

    private StoredReports() {}

    static void fill(CustomerReport report, Schema written, Headers headers) {
        for (MigrationEvent move : report.getMoves()) {
            RecordUpgrades.fill(move, written.getField("moves").schema().getElementType(), headers);
        }
        for (ItemDemand demand : report.getDemands()) {
            if (demand.getScore() != null) {
                RecordUpgrades.fill(demand.getScore(), scoreIn(written), headers);
            }
        }
        if (written.getField("options") != null) {
            return;
        }
        HeaderTexts.find(headers, OPTIONS).ifPresent(text -> report.put("options", options(text)));
        HeaderTexts.find(headers, SUBMITTED_AT)
                .flatMap(StoredReports::millis)
                .ifPresent(time -> report.put("submittedAt", time));
        StoredAnomalies.updateIn(headers).ifPresent(update -> report.put("anomalyUpdate", update));
        if (report.getLogs() != null) {
            HeaderTexts.find(headers, EXCLUDED)
                    .ifPresent(text -> fillExcluded(report.getLogs().getRegions(), text));
        }
    }

    private static Schema scoreIn(Schema report) {
        Schema demand = report.getField("demands").schema().getElementType();
        return demand.getField("score").schema().getTypes().get(1);
    }

    private static Map<String, String> options(String query) {
        Map<String, String> options = new TreeMap<>();
        try {
            for (String pair : query.split("&", -1)) {
                String[] sides = pair.split("=", -1);
                if (sides.length == 2) {
                    options.put(URLDecoder.decode(sides[0], UTF_8), URLDecoder.decode(sides[1], UTF_8));
                }
            }
        } catch (IllegalArgumentException malformed) {
            return Map.of();
        }
        return Collections.unmodifiableMap(options);
    }

    private static Optional<Long> millis(String time) {
        try {
            return Optional.of(Instant.parse(time).toEpochMilli());
        } catch (DateTimeParseException | ArithmeticException malformed) {
            return Optional.empty();
        }
    }

    private static void fillExcluded(List<RegionLog> logs, String text) {
        Map<String, Long> counts = new TreeMap<>();
        COUNT.matcher(text).results().forEach(count -> counts.put(count.group(1), Long.valueOf(count.group(2))));
        for (RegionLog log : logs) {
            log.put("excluded", counts.getOrDefault(Objects.requireNonNullElse(log.getRegion(), "_unknown"), 0L));
        }
    }
}
