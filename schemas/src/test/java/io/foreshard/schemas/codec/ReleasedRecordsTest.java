package io.foreshard.schemas.codec;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericData;
import org.apache.avro.generic.GenericDatumReader;
import org.apache.avro.generic.IndexedRecord;
import org.apache.avro.io.DecoderFactory;
import org.apache.avro.specific.SpecificData;
import org.apache.avro.specific.SpecificRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Records that a release left in its topics have the same fields for the present codec as for Avro's generic reader with the
 * schema of their writer.
 */
@ParameterizedClass(name = "release {0}")
@CsvSource({"0.1, 12, 660", "0.2, 13, 117", "0.3, 15, 1891", "0.4, 15, 688", "0.5, 16, 1044", "0.6, 16, 2380"})
class ReleasedRecordsTest {

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final List<Topic> LATER_TOPICS =
            List.of(Topic.CUSTOMER_QUERIES, Topic.CUSTOMER_REPORTS, Topic.ANOMALY_UPDATES);

    private final Path folder;
    private final int savedTopics;
    private final int savedRecords;
    private final Map<Long, Schema> schemas = new HashMap<>();

    ReleasedRecordsTest(String release, int savedTopics, int savedRecords) throws IOException {
        this.folder = Path.of("src/test/resources/released", release);
        this.savedTopics = savedTopics;
        this.savedRecords = savedRecords;
        for (byte[] schema : values(Topic.SCHEMAS)) {
            Schema written = new Schema.Parser().parse(new String(schema, UTF_8));
            schemas.put(SingleObject.fingerprintOf(written), written);
        }
    }

    @Test
    void everyFieldIsReadAsItWasWritten() throws IOException {
        List<Topic> topics = Arrays.stream(Topic.values())
                .filter(topic -> topic != Topic.SCHEMAS && Files.exists(file(topic)))
                .toList();
        int count = 0;
        for (Topic topic : topics) {
            RecordCodec<? extends SpecificRecord> codec = codec(topic);
            for (byte[] record : values(topic)) {
                if (SingleObject.hasHeader(record)) { // access logs may be JSON, too
                    requireEqual(topic.topicName(), readGenerically(record), codec.decode(record));
                    count++;
                }
            }
        }
        assertEquals(savedTopics, topics.size());
        assertEquals(savedRecords, count);
    }

    @Test
    void theReleasedSchemasCoverAllTopics() {
        assertTrue(schemas.size() >= 15, () -> "schemas: " + schemas.size());
    }

    /** The release read them without the topic, so programs written against it need not have published them. */
    @Test
    void aReleasedSchemaIsKnownWithoutTheSchemasTopic() {
        for (Topic topic : Topic.values()) {
            boolean cameLater = LATER_TOPICS.contains(topic) && !Files.exists(file(topic));
            if (topic != Topic.SCHEMAS && !cameLater) {
                requireKnownSchema(topic);
            }
        }
    }

    private void requireKnownSchema(Topic topic) {
        RecordCodec<? extends SpecificRecord> codec = codec(topic);
        Schema released = schemas.values().stream()
                .filter(schema -> schema.getFullName().equals(codec.schema().getFullName()))
                .findAny()
                .orElseThrow();
        byte[] withoutBody = SingleObject.headerOf(SingleObject.fingerprintOf(released));

        RecordRejectedException rejected = assertThrows(RecordRejectedException.class, () -> codec.decode(withoutBody));

        assertEquals(RejectionReason.MALFORMED_AVRO, rejected.reason(), topic + ": " + rejected.getMessage());
    }

    private static RecordCodec<? extends SpecificRecord> codec(Topic topic) {
        Class<?> type = SpecificData.get().getClass(topic.schema().orElseThrow());
        return RecordCodec.of(type.asSubclass(SpecificRecord.class));
    }

    private Object readGenerically(byte[] record) throws IOException {
        Schema schema = requireNonNull(schemas.get(SingleObject.fingerprintIn(record)));
        int length = record.length - SingleObject.HEADER_BYTES;
        return new GenericDatumReader<>(schema)
                .read(null, DecoderFactory.get().binaryDecoder(record, SingleObject.HEADER_BYTES, length, null));
    }

    private static void requireEqual(String path, Object written, Object read) {
        if (written instanceof IndexedRecord record) {

            for (Schema.Field field : record.getSchema().getFields()) {
                String name = path + '.' + field.name();
                IndexedRecord now = (IndexedRecord) read;
                Schema.Field today = now.getSchema().getField(field.name());
                assertNotNull(today, name);
                requireEqual(name, record.get(field.pos()), now.get(today.pos()));
            }
        } else if (written instanceof List<?> elements) {
            assertEquals(elements.size(), ((List<?>) read).size(), path);
            for (int i = 0; i < elements.size(); i++) {
                requireEqual(path + '[' + i + ']', elements.get(i), ((List<?>) read).get(i));
            }
        } else {
            assertEquals(GenericData.get().toString(written), GenericData.get().toString(read), path);
        }
    }

    private Path file(Topic topic) {
        return folder.resolve(topic.topicName() + ".jsonl");
    }

    private List<byte[]> values(Topic topic) throws IOException {
        List<byte[]> values = new ArrayList<>();
        for (String line : Files.readAllLines(file(topic))) {
            JsonNode value = JSON.readTree(line).path("value");
            if (!value.isNull()) {
                values.add(value.binaryValue());
            }
        }
        return values;
    }
}
