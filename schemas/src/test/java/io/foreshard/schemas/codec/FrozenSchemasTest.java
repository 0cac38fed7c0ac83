package io.foreshard.schemas.codec;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.avro.Schema;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A record that has been released never changes. Even a new field with a default gives it another fingerprint, and a released consumer without a
 * {@link SchemaDirectory} then rejects every record of that topic.
 */
class FrozenSchemasTest {

    private static final ObjectMapper JSON = new ObjectMapper();

    /** The schemas that the latest release has published. A later release has all of them unchanged, so its file takes the place of this one. */
    private static final Path RELEASED = Path.of("src/test/resources/released/0.5/schemas.jsonl");

    private static final String EXAMPLE = """
            {"type": "record", "name": "Move", "doc": "A move.", "fields": [
              {"name": "bytes", "type": "long", "default": 0, "doc": "Its size."},
              {"name": "cause", "type": {"type": "enum", "name": "Cause", "symbols": ["A", "B"], "default": "A"}}]}""";

    static List<Named<Schema>> released() throws IOException {
        List<Named<Schema>> schemas = new ArrayList<>();
        for (String line : Files.readAllLines(RELEASED)) {
            byte[] text = JSON.readTree(line).path("value").binaryValue();
            Schema schema = new Schema.Parser().parse(new String(text, StandardCharsets.UTF_8));
            schemas.add(Named.of(schema.getName(), schema));
        }
        assertEquals(17, schemas.size());
        return schemas;
    }

    @ParameterizedTest
    @MethodSource("released")
    void aReleasedRecordIsUnchanged(Schema released) throws IOException {
        Schema present = Topic.schemas().stream()
                .filter(schema -> schema.getFullName().equals(released.getFullName()))
                .findAny()
                .orElseThrow(() -> new AssertionError(released.getName() + " has been released, so it has to stay"));

        assertEquals(
                withoutComments(released.toString()),
                withoutComments(present.toString()),
                released.getName() + " has been released, so its schema is frozen: released consumers reject records of"
                        + " any other. New facts travel in headers or in new records");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            "fields": [    | "fields": [{"name": "by", "type": "string", "default": ""},
            "long"         | "int"
            "default": 0   | "default": 1
            "B"]           | "B", "C"]
            "default": "A" | "default": "B"
            """)
    void everyChangeCounts(String part, String changed) throws IOException {
        assertNotEquals(withoutComments(EXAMPLE), withoutComments(EXAMPLE.replace(part, changed)));
    }

    @Test
    void commentsMayBeReworded() throws IOException {
        assertEquals(withoutComments(EXAMPLE), withoutComments(EXAMPLE.replace("Its size.", "The size.")));
    }

    private static JsonNode withoutComments(String schema) throws IOException {
        JsonNode tree = JSON.readTree(schema);
        removeComments(tree);
        return tree;
    }

    private static void removeComments(JsonNode node) {
        if (node instanceof ObjectNode object) {
            object.remove("doc");
        }
        node.forEach(FrozenSchemasTest::removeComments);
    }
}
