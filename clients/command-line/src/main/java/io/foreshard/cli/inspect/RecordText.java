package io.foreshard.cli.inspect;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.configuration.Secret;
import io.foreshard.runtime.VisibleText;
import io.foreshard.schemas.DeadLetter;
import io.foreshard.schemas.codec.AccessEventDecoder;
import io.foreshard.schemas.codec.Decoded;
import io.foreshard.schemas.codec.RecordCodec;
import io.foreshard.schemas.codec.SchemaRegistry;
import io.foreshard.schemas.codec.SchemaSource;
import io.foreshard.schemas.codec.SingleObject;
import io.foreshard.schemas.codec.Topic;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericData;
import org.apache.avro.generic.GenericRecord;
import org.apache.avro.specific.SpecificData;
import org.apache.avro.specific.SpecificRecord;
import org.apache.kafka.common.header.Headers;
import org.jspecify.annotations.Nullable;

/** The records of a topic as JSON, each on one line. For one thread. */
final class RecordText {

    private static final ObjectMapper JSON = new ObjectMapper();

    private final Topic topic;

    private final AccessEventDecoder accesses;

    /** Null for the topic of schemas, which holds text. */
    private final @Nullable RecordCodec<? extends SpecificRecord> codec;

    RecordText(Topic topic, SchemaSource schemas, ForeshardConfiguration configuration) {
        this.topic = topic;
        this.codec = topic.schema().map(schema -> codecOf(schema, schemas)).orElse(null);
        @Nullable Secret registry = configuration.kafka().schemaRegistryOrNull();
        this.accesses = new AccessEventDecoder(schemas, registry == null ? null : new SchemaRegistry(registry.value()));
    }

    private static RecordCodec<? extends SpecificRecord> codecOf(Schema schema, SchemaSource schemas) {
        Class<?> type = SpecificData.get().getClass(schema);
        return RecordCodec.of(type.asSubclass(SpecificRecord.class), schemas);
    }

    String of(byte @Nullable [] value, Headers headers) {
        if (value == null) {
            return "null";
        }
        if (codec != null && SingleObject.hasHeader(value)) {
            return ofDecoded(codec.tryDecode(value, headers));
        }
        if (topic == Topic.ACCESS_LOGS && value.length > 0 && value[0] == 0) {
            return ofDecoded(accesses.decode(value));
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

    private static String ofDecoded(Decoded<? extends SpecificRecord> decoded) {
        if (decoded instanceof Decoded.Rejected<?> rejected) {
            return error(rejected.detail(), null);
        }
        SpecificRecord record = decoded.orElseThrow();
        return record instanceof DeadLetter letter ? ofDeadLetter(letter) : record.toString();
    }

    /** Beside valid records the text alone would look like one. */
    private static String error(String error, @Nullable String text) {
        var object = JSON.createObjectNode().put("error", error);
        return VisibleText.of(text == null ? object : object.put("value", text));
    }

    private static String ofDeadLetter(DeadLetter letter) {
        GenericRecord shown = new GenericData.Record(letter.getSchema());
        letter.getSchema().getFields().forEach(field -> shown.put(field.pos(), letter.get(field.pos())));
        showText(shown, "key");
        showText(shown, "value");
        return shown.toString();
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
