package io.foreshard.schemas.codec;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AnomalyUpdateTest {

    private static final AnomalyUpdate UPDATE = new AnomalyUpdate("a", 9, 73, 5, 1, 10, 47.5, /* ended= */ true);
    private static final String TEXT =
            "{'id':'a','until':9,'observed':73.0,'expected':5.0,'lower':1.0,'upper':10.0,'severity':47.5,'ended':true}"
                    .replace('\'', '"');

    @Test
    void theHeaderIsTheDocumentedJsonAndMayGainFields() {
        assertEquals(TEXT, UPDATE.format());
        assertEquals(Optional.of(UPDATE), read(TEXT.replace("}", ",\"later\":1}")));
        assertEquals("anomaly|a", UPDATE.carrier(1, 1).getQueryId());
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "null", "{}", "[", "{\"id\":\"a\"}"})
    void aMalformedHeaderCountsAsAbsent(String text) {
        assertEquals(Optional.empty(), read(text));
    }

    private static Optional<AnomalyUpdate> read(String text) {
        return AnomalyUpdate.read(
                new RecordHeaders().add("foreshard-anomaly-update", text.getBytes(StandardCharsets.UTF_8)));
    }
}
