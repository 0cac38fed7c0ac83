package io.foreshard.schemas.codec;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.util.OptionalLong;
import java.util.regex.Pattern;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.Headers;

/**
 * The Kafka header by which a record of {@code access-anomalies} states when the evidence for the anomaly begins: milliseconds since the epoch in event time, as
 * decimal text. Like {@link TimeToLiveHeader}, it is optional, and the analyzers of earlier releases do not write it.
 */
public final class EvidenceHeader {

    public static final String NAME = "foreshard-evidence-since-ms";

    /** Eighteen digits always fit into a long. */
    private static final Pattern MILLIS = Pattern.compile("-?[0-9]{1,18}");

    private EvidenceHeader() {}

    /** Returns the header's text for this time. */
    public static String format(long sinceMillis) {
        return Long.toString(sinceMillis);
    }

    public static void write(Headers headers, long sinceMillis) {
        headers.add(NAME, format(sinceMillis).getBytes(US_ASCII));
    }

    /** Returns an anomaly's JSON object with the header's time, if there is one, as its last field {@code evidenceSince}. */
    public static String appendTo(String json, Headers headers) {
        OptionalLong since = read(headers);
        return since.isPresent() && json.endsWith("}")
                ? json.substring(0, json.length() - 1) + ", \"evidenceSince\": " + since.getAsLong() + "}"
                : json;
    }

    /** Returns the time. A header that holds no number counts as absent. */
    public static OptionalLong read(Headers headers) {
        Header header = headers.lastHeader(NAME);
        if (header == null || header.value() == null) {
            return OptionalLong.empty();
        }
        String text = new String(header.value(), US_ASCII);
        return MILLIS.matcher(text).matches() ? OptionalLong.of(Long.parseLong(text)) : OptionalLong.empty();
    }
}
