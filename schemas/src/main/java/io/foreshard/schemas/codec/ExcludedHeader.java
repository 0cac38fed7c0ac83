package io.foreshard.schemas.codec;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.foreshard.schemas.RegionLog;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.Headers;

/**
 * The Kafka header by which the analyzer's records in {@code customer-reports} state how many records {@code accessLogs.only} has excluded in the last hour, as in
 * {@code _unknown=0,eu-west=12}. The analyzers of release 0.5 and earlier do not write it.
 */
public final class ExcludedHeader {

    public static final String NAME = "foreshard-excluded-records";

    /** Eighteen digits always fit into a long. */
    private static final Pattern ENTRY = Pattern.compile("([^=]+)=([0-9]{1,18})");

    private ExcludedHeader() {}

    /** Returns the key of a log's count: its region, or a name that no region can have. */
    public static String keyOf(RegionLog log) {
        return Objects.requireNonNullElse(log.getRegion(), "_unknown");
    }

    /** Returns the header's text for these counts. */
    public static String format(Map<String, Long> counts) {
        return counts.entrySet().stream()
                .map(count -> count.getKey() + "=" + count.getValue())
                .collect(Collectors.joining(","));
    }

    /** Returns the counts by {@link #keyOf}. A count that is absent or malformed is not known, and has no entry. */
    public static Map<String, Long> read(Headers headers) {
        Header header = headers.lastHeader(NAME);
        if (header == null || header.value() == null) {
            return Map.of();
        }
        Map<String, Long> counts = new HashMap<>();
        for (String text : new String(header.value(), US_ASCII).split(",", -1)) {
            Matcher entry = ENTRY.matcher(text);
            if (entry.matches()) {
                counts.put(entry.group(1), Long.parseLong(entry.group(2)));
            }
        }
        return Map.copyOf(counts);
    }
}
