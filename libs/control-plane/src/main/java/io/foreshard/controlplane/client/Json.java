package io.foreshard.controlplane.client;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.KeyValue;
import io.foreshard.controlplane.client.ControlPlaneException.Code;
import java.io.IOException;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Function;

/**
 * JSON values with a version field. A reader ignores fields that it does not know; a value of a version that it does not
 * know is refused.
 */
public final class Json {

    private static final ObjectMapper MAPPER = new ObjectMapper();
    private static final int VERSION = 1;

    private Json() {}

    public static ObjectNode object() {
        return object(VERSION);
    }

    public static ObjectNode object(int version) {
        return MAPPER.createObjectNode().put("v", version);
    }

    public static ByteSequence of(String field, String value) {
        return bytes(object().put(field, value));
    }

    public static ByteSequence of(String field, long value) {
        return bytes(object().put(field, value));
    }

    public static ByteSequence bytes(ObjectNode value) {
        try {
            return ByteSequence.from(MAPPER.writeValueAsBytes(value));
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("a tree of plain values was not written as JSON", e);
        }
    }

    /** Reads a value, or names the key whose value cannot be read. */
    public static <T> T read(KeyValue entry, Function<JsonNode, T> reader) {
        return read(entry, VERSION, reader);
    }

    /** Reads a value that has several versions. */
    public static <T> T read(KeyValue entry, int newestVersion, Function<JsonNode, T> reader) {
        try {
            JsonNode node = MAPPER.readTree(entry.getValue().getBytes());
            int version = node.path("v").asInt(0);
            if (version < VERSION || version > newestVersion) {
                throw new IllegalArgumentException("version " + version + ", expected " + newestVersion);
            }
            return reader.apply(node);
        } catch (IOException | IllegalArgumentException e) {
            throw new ControlPlaneException(
                    Code.BROKEN,
                    "etcd key " + EtcdKeys.text(entry.getKey())
                            + " holds what this release cannot read: " + e.getMessage()
                            + "; if a newer release wrote it, run that one, and do not delete the key",
                    e);
        }
    }

    public static String text(JsonNode node, String field) {
        return optionalText(node, field).orElseThrow(() -> missing(field));
    }

    public static String text(KeyValue entry, String field) {
        return read(entry, node -> text(node, field));
    }

    public static Optional<String> optionalText(JsonNode node, String field) {
        JsonNode value = node.path(field);
        return value.isTextual() ? Optional.of(value.textValue()) : Optional.empty();
    }

    public static long number(JsonNode node, String field) {
        JsonNode value = node.path(field);
        if (!value.canConvertToLong()) {
            throw missing(field);
        }
        return value.longValue();
    }

    public static long number(KeyValue entry, String field) {
        return read(entry, node -> number(node, field));
    }

    public static Instant instant(JsonNode node, String field) {
        return Instant.ofEpochMilli(number(node, field));
    }

    public static Optional<Instant> optionalInstant(JsonNode node, String field) {
        return node.has(field) ? Optional.of(instant(node, field)) : Optional.empty();
    }

    private static IllegalArgumentException missing(String field) {
        return new IllegalArgumentException("field '" + field + "' is missing or of another type");
    }
}
