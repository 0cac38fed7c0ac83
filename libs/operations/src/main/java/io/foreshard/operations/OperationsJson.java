package io.foreshard.operations;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.ser.std.ToStringSerializer;
import java.time.Instant;

/** Writes the records of this package as JSON, with times as ISO 8601 text and absent values as null. Thread-safe. */
public final class OperationsJson {

    private static final ObjectMapper MAPPER = new ObjectMapper()
            .registerModule(new SimpleModule().addSerializer(Instant.class, ToStringSerializer.instance));

    private OperationsJson() {}

    /** @param value a record of this package, or a list of them */
    public static JsonNode tree(Object value) {
        return MAPPER.valueToTree(value);
    }

    /** Returns indented text. */
    public static String text(Object value) {
        return tree(value).toPrettyString();
    }
}
