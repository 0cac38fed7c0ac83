package io.foreshard.schemas.codec;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.foreshard.schemas.AccessEvent;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.avro.Schema;
import org.apache.avro.data.TimeConversions;
import org.apache.avro.generic.GenericData;
import org.apache.avro.generic.GenericDatumReader;
import org.apache.avro.generic.GenericRecord;
import org.apache.avro.io.DecoderFactory;
import org.jspecify.annotations.Nullable;

/**
 * Accesses as the serializers of a schema registry write them: 00, the schema's number in four bytes, and Avro or JSON. Avro records are read by
 * the names of their fields, whatever schema they have, by the same rules as JSON. Thread-safe.
 */
final class RegistryAccessEvents {

    private static final int HEADER_BYTES = 5;

    private final @Nullable SchemaRegistry registry;
    private final GenericData model = new GenericData();
    private final Map<Schema, GenericDatumReader<GenericRecord>> readers = new ConcurrentHashMap<>();

    RegistryAccessEvents(@Nullable SchemaRegistry registry) {
        this.registry = registry;
        model.addLogicalTypeConversion(new TimeConversions.TimestampMicrosConversion());
        model.addLogicalTypeConversion(new TimeConversions.TimestampNanosConversion());
    }

    static boolean hasHeader(byte[] bytes) {
        return bytes.length > HEADER_BYTES && bytes[0] == 0;
    }

    /** @throws SchemaUnavailableException if the registry cannot be asked now */
    Decoded<AccessEvent> decode(byte[] bytes) {
        if (bytes[HEADER_BYTES] == '{') {
            return JsonAccessEvents.decode(Arrays.copyOfRange(bytes, HEADER_BYTES, bytes.length));
        }
        int id = ByteBuffer.wrap(bytes).getInt(1);
        if (registry == null) {
            return Decoded.rejected(
                    RejectionReason.UNKNOWN_SCHEMA,
                    "schema " + id + " of a schema registry; set kafka.schemaRegistry to its URL");
        }
        Decoded<Schema> found = registry.find(id);
        if (found instanceof Decoded.Rejected<Schema> rejected) {
            return Decoded.rejected(rejected.reason(), rejected.detail());
        }
        Schema schema = found.orElseThrow();
        return schema.getType() == Schema.Type.RECORD
                ? read(schema, bytes)
                : Decoded.rejected(
                        RejectionReason.INCOMPATIBLE_SCHEMA,
                        "schema " + id + " is of type " + schema.getType() + "; expected a record");
    }

    private Decoded<AccessEvent> read(Schema writer, byte[] bytes) {
        try {
            GenericRecord found = readers.computeIfAbsent(writer, this::reader)
                    .read(
                            null,
                            DecoderFactory.get().binaryDecoder(bytes, HEADER_BYTES, bytes.length - HEADER_BYTES, null));
            return JsonAccessEvents.decode(model.toString(found).getBytes(UTF_8));
        } catch (IOException | RuntimeException e) { // foreign bytes lead Avro into any of its exceptions
            return Decoded.rejected(
                    RejectionReason.MALFORMED_AVRO, "the body is no record " + writer.getName() + ": " + e);
        }
    }

    /** Skips the fields that an access does not have. */
    private GenericDatumReader<GenericRecord> reader(Schema writer) {
        List<Schema.Field> fields = writer.getFields().stream()
                .filter(field -> AccessEvent.getClassSchema().getField(field.name()) != null)
                .map(field -> new Schema.Field(field.name(), field.schema()))
                .toList();
        Schema known = Schema.createRecord(writer.getName(), null, writer.getNamespace(), false, fields);
        return new GenericDatumReader<>(writer, known, model);
    }
}
