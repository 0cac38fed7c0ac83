package io.foreshard.schemas.codec;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TimeToLiveHeaderTest {

    private final Headers headers = new RecordHeaders();

    @Test
    void theTimeIsDecimalText() {
        TimeToLiveHeader.write(headers, 30_000);
        assertEquals("30000", new String(headers.lastHeader("foreshard-ttl-ms").value(), UTF_8));
        assertEquals(30_000, TimeToLiveHeader.read(headers));
    }

    @Test
    void anExpiryInThePastIsZero() {
        TimeToLiveHeader.write(headers, -5);
        assertEquals(0, TimeToLiveHeader.read(headers));
    }

    @Test
    void anItemThatDoesNotExpireHasNoHeader() {
        TimeToLiveHeader.write(headers, TimeToLiveHeader.UNLIMITED);
        assertEquals(0, headers.toArray().length);
        assertEquals(TimeToLiveHeader.UNLIMITED, TimeToLiveHeader.read(headers));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "-1", "30s", "1.5", "99999999999999999999999"})
    void whatIsNoTimeEndsNoItem(String text) {
        assertEquals(
                TimeToLiveHeader.UNLIMITED,
                TimeToLiveHeader.read(headers.add("foreshard-ttl-ms", text.getBytes(UTF_8))));
    }
}
