package io.foreshard.schemas.codec;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.OptionalLong;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.junit.jupiter.api.Test;

class EvidenceHeaderTest {

    @Test
    void theTimeIsDecimalText() {
        Headers headers = new RecordHeaders();
        EvidenceHeader.write(headers, 1_767_571_200_000L);

        assertEquals(
                "1767571200000",
                new String(headers.lastHeader("foreshard-evidence-since-ms").value(), UTF_8));
        assertEquals(OptionalLong.of(1_767_571_200_000L), EvidenceHeader.read(headers));
    }

    @Test
    void aHeaderWithoutANumberCountsAsAbsent() {
        assertEquals(OptionalLong.empty(), EvidenceHeader.read(new RecordHeaders()));
        assertEquals(OptionalLong.empty(), EvidenceHeader.read(new RecordHeaders().add(EvidenceHeader.NAME, null)));
        for (String text : List.of("", "soon", "1.5", "9".repeat(19))) {
            Headers headers = new RecordHeaders().add(EvidenceHeader.NAME, text.getBytes(UTF_8));
            assertEquals(OptionalLong.empty(), EvidenceHeader.read(headers), text);
        }
    }
}
