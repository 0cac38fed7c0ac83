package io.foreshard.cli.inspect;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.configuration.Secret;
import io.foreshard.core.Topology;
import io.foreshard.operations.demand.RaisedScores;
import io.foreshard.runtime.VisibleText;
import io.foreshard.schemas.MobilityScore;
import io.foreshard.schemas.codec.AccessEventDecoder;
import io.foreshard.schemas.codec.AnomalyUpdate;
import io.foreshard.schemas.codec.EvidenceHeader;
import io.foreshard.schemas.codec.RecordCodec;
import io.foreshard.schemas.codec.RecordRejectedException;
import io.foreshard.schemas.codec.SchemaRegistry;
import io.foreshard.schemas.codec.SchemaSource;
import io.foreshard.schemas.codec.SingleObject;
import io.foreshard.schemas.codec.Topic;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.Optional;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericDatumReader;
import org.apache.avro.generic.GenericRecord;
import org.apache.avro.io.DecoderFactory;
import org.apache.kafka.common.header.Headers;
import org.jspecify.annotations.Nullable;

/** The records of a topic as JSON, each on one line. For one thread. */
final class RecordText {

    private static final ObjectMapper JSON = new ObjectMapper();

    private final Topic topic;
    private final SchemaSource schemas;
    private final AccessEventDecoder accesses;
    private final RecordCodec<MobilityScore> scores;
    private final Topology topology;

    RecordText(Topic topic, SchemaSource schemas, ForeshardConfiguration configuration) {
        this.topology = RaisedScores.distancesOf(configuration);
        this.scores = RecordCodec.of(MobilityScore.class, schemas);
        this.topic = topic;
        this.schemas = schemas;
        @Nullable Secret registry = configuration.kafka().schemaRegistryOrNull();
        this.accesses = new AccessEventDecoder(schemas, registry == null ? null : new SchemaRegistry(registry.value()));
    }

    /** What a schema has no field for is added as a last one: the start of an anomaly's evidence, its update, or the reason for a raised score. */
    String of(byte @Nullable [] value, Headers headers) {
        if (topic == Topic.ACCESS_ANOMALIES) {
            return EvidenceHeader.appendTo(ofValue(value), headers);
        }
        StringBuilder json = new StringBuilder(ofValue(value));
        switch (topic) {
            case CUSTOMER_REPORTS ->
                AnomalyUpdate.read(headers).ifPresent(update -> addField(json, "anomalyUpdate", update));
            case MOBILITY_SCORES -> addReason(json, value);
            default -> {}
        }
        return json.toString();
    }

    /** The line of a record that cannot be decoded already has the error. */
    private void addReason(StringBuilder json, byte @Nullable [] value) {
        scores.tryDecode(value)
                .ifDecodedOrElse(
                        score -> RaisedScores.reasonOf(score.getScore(), score, topology)
                                .ifPresent(reason -> addField(json, "reason", reason)),
                        rejected -> {});
    }

    private static void addField(StringBuilder json, String name, Object value) {
        int last = json.length() - 1;
        if (json.charAt(last) == '}') {
            JsonNode field = JSON.valueToTree(value);
            json.insert(last, ", \"" + name + "\": " + VisibleText.of(field));
        }
    }

    private String ofValue(byte @Nullable [] value) {
        if (value == null) {
            return "null";
        }
        if (SingleObject.hasHeader(value)) {
            return ofAvro(value);
        }
        if (topic == Topic.ACCESS_LOGS && value.length > 0 && value[0] == 0) {
            return ofRegistry(value);
        }
        String text = new String(value, UTF_8);
        boolean isReadable = topic == Topic.ACCESS_LOGS || topic.schema().isEmpty();
        return isReadable ? onOneLine(text) : error("not in Avro, so nothing reads it", text);
    }

    private static String onOneLine(String json) {
        try {
            return VisibleText.of(
                    json.indexOf('\n') < 0 ? json : JSON.readTree(json).toString());
        } catch (JsonProcessingException e) {
            return error("no JSON", json);
        }
    }

    private String ofRegistry(byte[] value) {
        try {
            return accesses.decode(value).orElseThrow().toString();
        } catch (RecordRejectedException e) {
            return error(e.detail(), null);
        }
    }

    /** Beside valid records the text alone would look like one. */
    private static String error(String error, @Nullable String text) {
        var object = JSON.createObjectNode().put("error", error);
        return VisibleText.of(text == null ? object : object.put("value", text));
    }

    private String ofAvro(byte[] value) {
        long fingerprint = SingleObject.fingerprintIn(value);
        Optional<Schema> writer = topic.schema()
                .filter(schema -> SingleObject.fingerprintOf(schema) == fingerprint)
                .or(() -> schemas.find(fingerprint));
        return writer.map(schema -> decoded(schema, value))
                .orElseGet(() -> error("unknown schema " + SingleObject.hex(fingerprint), null));
    }

    private String decoded(Schema schema, byte[] value) {
        int body = SingleObject.HEADER_BYTES;
        try {
            GenericRecord record = new GenericDatumReader<GenericRecord>(schema)
                    .read(null, DecoderFactory.get().binaryDecoder(value, body, value.length - body, null));
            if (topic == Topic.DEAD_LETTERS) {
                showText(record, "key");
                showText(record, "value");
            }
            return record.toString();
        } catch (IOException | RuntimeException e) { // foreign bytes lead Avro into any of its exceptions
            return error("no record " + schema.getName(), null);
        }
    }

    /** Bytes that are UTF-8 are shown as the text that somebody wrote. */
    private static void showText(GenericRecord letter, String field) {
        if (letter.get(field) instanceof ByteBuffer bytes) {
            try {
                letter.put(field, UTF_8.newDecoder().decode(bytes.duplicate()).toString());
            } catch (CharacterCodingException e) {
                return; // stays as Avro writes bytes
            }
        }
    }
}
