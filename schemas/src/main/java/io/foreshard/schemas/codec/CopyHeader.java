package io.foreshard.schemas.codec;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.util.Locale;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.Headers;

/** The Kafka header by which a read in {@code access-logs} states what its region's copy had to do with it. Like {@link TimeToLiveHeader}, it is optional. */
public enum CopyHeader {
    /** The record has no such header, or one with an unknown value. */
    NONE,
    /** The home has answered, and the region will keep a standing copy whenever the item is elsewhere. */
    KEPT,
    /** A standing or prefetched copy has answered, where a plain cache would have missed. */
    SPARED;

    public static final String NAME = "foreshard-copy";

    public void write(Headers headers) {
        if (this != NONE) {
            headers.add(NAME, name().getBytes(US_ASCII));
        }
    }

    public static CopyHeader read(Headers headers) {
        Header header = headers.lastHeader(NAME);
        if (header == null || header.value() == null) {
            return NONE;
        }
        return switch (new String(header.value(), US_ASCII).toUpperCase(Locale.ROOT)) {
            case "KEPT" -> KEPT;
            case "SPARED" -> SPARED;
            default -> NONE;
        };
    }
}
