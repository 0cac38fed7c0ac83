package io.foreshard.schemas.codec;

import static java.nio.charset.StandardCharsets.US_ASCII;

import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.Headers;

/**
 * The Kafka header by which a record of {@code access-logs} states how long its item has left to live after the access: milliseconds as decimal text, and 0 if
 * the item does not exist. It is a header, so that it can accompany an access in any format.
 */
public final class TimeToLiveHeader {

    public static final String NAME = "foreshard-ttl-ms";

    /** The item does not expire, or the record does not say so. */
    public static final long UNLIMITED = Long.MAX_VALUE;

    /** Eleven digits are three years. A longer life counts as unlimited, which keeps sums of times far from overflowing. */
    private static final int MAX_DIGITS = 11;

    private TimeToLiveHeader() {}

    /** Adds the header, unless the time is {@link #UNLIMITED}. */
    public static void write(Headers headers, long millis) {
        if (millis != UNLIMITED) {
            headers.add(NAME, Long.toString(Math.max(0, millis)).getBytes(US_ASCII));
        }
    }

    /** Returns the milliseconds. A header that holds no number counts as absent, so its access is counted like any other. */
    public static long read(Headers headers) {
        Header header = headers.lastHeader(NAME);
        byte[] digits = header == null ? null : header.value();
        if (digits == null || digits.length == 0 || digits.length > MAX_DIGITS) {
            return UNLIMITED;
        }
        long millis = 0;
        for (byte digit : digits) {
            if (digit < '0' || digit > '9') {
                return UNLIMITED;
            }
            millis = 10 * millis + (digit - '0');
        }
        return millis;
    }
}
