package io.foreshard.cli.inspect;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.foreshard.configuration.document.ConfigurationDocument;
import io.foreshard.schemas.DeadLetter;
import io.foreshard.schemas.codec.RecordCodec;
import io.foreshard.schemas.codec.SchemaSource;
import io.foreshard.schemas.codec.Topic;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.junit.jupiter.api.Test;

/** What {@code foreshard tail} prints of a record. */
class RecordTextTest {

    private static String text(Topic topic, byte[] value) {
        return text(topic, value, new RecordHeaders());
    }

    private static String text(Topic topic, byte[] value, RecordHeaders headers) {
        var configuration = ConfigurationDocument.empty(Path.of(""))
                .set("regions", List.of("eu"))
                .set("partitions.eu-1.region", "eu")
                .set("partitions.eu-1.kind", "redis")
                .set("partitions.eu-1.host", "127.0.0.1")
                .set("partitions.eu-1.port", 6379)
                .set("kafka.bootstrapServers", "127.0.0.1:9092")
                .set("etcd.endpoints", "127.0.0.1:2379")
                .toConfiguration(Map.of());
        return new RecordText(topic, SchemaSource.NONE, configuration).of(value, headers);
    }

    @Test
    void anAnomalyOfRelease06ShowsTheStartOfItsEvidence() throws IOException {
        byte[] value = Base64.getDecoder()
                .decode(
                        "wwFYmAzFlVHjzWRzcGlrZTpwcm9maWxlfE5FV19SRUdJT058ZXUtd2VzdHxyMTc5OTE1MTY3OTM0NS43MwpzcGlrZQ5wcm9maWxlDmV1LXdlc3QG0N/f3NxogIL73txoAAAAAAAAXkAAAAAAwEzhPwAAAAAAAAAAAAAAAAAAAEAAPw6FX+j9PwA=");
        RecordHeaders headers = new RecordHeaders();
        headers.add("foreshard-evidence-since-ms", "1799151679345".getBytes(UTF_8));

        JsonNode shown = new ObjectMapper().readTree(text(Topic.ACCESS_ANOMALIES, value, headers));

        assertEquals("NEW_REGION", shown.path("kind").asText());
        assertEquals(1799151679345L, shown.path("evidenceSince").asLong());
    }

    @Test
    void theBodyOfADeadLetterIsTheTextThatSomebodyWrote() throws IOException {
        DeadLetter letter = new DeadLetter(
                "access-logs",
                0,
                5L,
                6L,
                "MISSING_FIELD",
                "region is missing",
                "analyzer",
                ByteBuffer.wrap(new byte[] {(byte) 0xFF, 1}),
                ByteBuffer.wrap("{\n  \"customerId\": \"Zoë 東京\"\n}".getBytes(UTF_8)));
        String line = text(Topic.DEAD_LETTERS, RecordCodec.of(DeadLetter.class).encode(letter));
        assertEquals(1, line.lines().count());
        JsonNode json = new ObjectMapper().readTree(line);
        assertEquals("{\n  \"customerId\": \"Zoë 東京\"\n}", json.path("value").asText());
        assertEquals("\u00FF\u0001", json.path("key").asText());
    }

    @Test
    void anAccessThatWasWrittenOverSeveralLinesIsOne() {
        assertEquals(
                "{\"customerId\":\"a b\",\"n\":1.5}",
                text(Topic.ACCESS_LOGS, "{\n \"customerId\": \"a b\",\r\n \"n\": 1.5\n}".getBytes(UTF_8)));
        assertEquals(
                "{\"error\":\"no JSON\",\"value\":\"{\\n\\u001B[2J\"}",
                text(Topic.ACCESS_LOGS, "{\n\u001b[2J".getBytes(UTF_8)));
        assertEquals(
                "{\"customerId\": \"as it was\"}",
                text(Topic.ACCESS_LOGS, "{\"customerId\": \"as it was\"}".getBytes(UTF_8)));
    }

    @Test
    void recordsOfASchemaRegistryAreReadOrNamed() throws IOException {
        byte[] json =
                "\0\0\0\0\7{\"customerId\":\"a\",\"itemId\":\"b\",\"timestamp\":5,\"region\":\"eu\"}".getBytes(UTF_8);
        assertEquals(
                "b",
                new ObjectMapper()
                        .readTree(text(Topic.ACCESS_LOGS, json))
                        .path("itemId")
                        .asText());
        assertEquals(
                "{\"error\":\"schema 7 of a schema registry; set kafka.schemaRegistry to its URL\"}",
                text(Topic.ACCESS_LOGS, new byte[] {0, 0, 0, 0, 7, 2, 'a'}));
    }
}
