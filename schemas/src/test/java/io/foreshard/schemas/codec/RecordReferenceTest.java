package io.foreshard.schemas.codec;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.avro.Schema;
import org.junit.jupiter.api.Test;

/** The pages about topics: docs/reference/records.md is written here, docs/reference/topics.md lists every topic. */
class RecordReferenceTest {

    private static final Path PAGE = Path.of("../docs/reference/records.md");
    private static final Pattern LISTED = Pattern.compile("(?m)^\\| `([a-z-]+)`(, compacted)? \\|.*\\|.*\\|.*\\|$");
    private static final String HEAD = """
            # Records

            <!-- Generated from the Avro schemas. To write it anew:
                 ./mvnw -pl schemas -am test -Dtest=RecordReferenceTest \\
                   -Dsurefire.failIfNoSpecifiedTests=false -Dforeshard.docs.write=true -->

            This page lists the fields of each topic's record, and [Topics and keys](topics.md) says what writes and reads them. `[]` marks a list, and `?` a field that may be null.
            """;

    @Test
    void the_page_in_docs_is_the_one_the_schemas_give() throws IOException {
        String page = HEAD
                + Arrays.stream(Topic.values())
                        .map(RecordReferenceTest::section)
                        .collect(Collectors.joining());
        if (Boolean.getBoolean("foreshard.docs.write")) {
            Files.writeString(PAGE, page);
        }
        assertEquals(
                page,
                Files.readString(PAGE),
                "docs/reference/records.md is out of date; its first lines say how to write it anew");
    }

    @Test
    void the_table_of_topics_has_each_of_them() throws IOException {
        List<String> listed = LISTED.matcher(Files.readString(Path.of("../docs/reference/topics.md")))
                .results()
                .map(row -> row.group(1) + (row.group(2) == null ? "" : row.group(2)))
                .sorted()
                .toList();
        List<String> topics = Arrays.stream(Topic.values())
                .map(topic -> topic.topicName() + (topic.compacted() ? ", compacted" : ""))
                .sorted()
                .toList();
        assertEquals(topics, listed, "the table of topics in docs/reference/topics.md");
    }

    private static String section(Topic topic) {
        String partitions = topic.defaultPartitions() == 1 ? "1 partition" : topic.defaultPartitions() + " partitions";
        String head = "\n## " + topic.topicName() + "\n\n";
        String kind = partitions + (topic.compacted() ? ", compacted" : "") + ".\n";
        Optional<Schema> schema = topic.schema();
        return schema.isEmpty()
                ? head + "The JSON text of an Avro schema. " + kind
                : head + "`" + schema.get().getName() + "`: " + schema.get().getDoc() + " " + kind
                        + "\n| field | type | default | meaning |\n|---|---|---|---|\n" + rows("", schema.get());
    }

    private static String rows(String prefix, Schema record) {
        StringBuilder rows = new StringBuilder();
        for (Schema.Field field : record.getFields()) {
            Schema type = present(field.schema());
            boolean list = type.getType() == Schema.Type.ARRAY;
            Schema element = list ? type.getElementType() : type;
            String name = prefix + field.name() + (list ? "[]" : "") + (type.equals(field.schema()) ? "" : "?");
            rows.append("| `%s` | %s | %s | %s |\n"
                    .formatted(
                            name,
                            typeOf(element),
                            defaultOf(field),
                            Optional.ofNullable(field.doc()).orElse("")));
            if (element.getType() == Schema.Type.RECORD && topicOf(element).isEmpty()) {
                rows.append(rows(name.replace("?", "") + ".", element));
            }
        }
        return rows.toString();
    }

    /** What a field is unless it is null. */
    private static Schema present(Schema schema) {
        return schema.isUnion()
                ? schema.getTypes().stream()
                        .filter(type -> type.getType() != Schema.Type.NULL)
                        .findFirst()
                        .orElseThrow()
                : schema;
    }

    private static String typeOf(Schema schema) {
        return switch (schema.getType()) {
            case ENUM -> String.join(", ", schema.getEnumSymbols());
            case RECORD ->
                topicOf(schema)
                        .map(topic -> "[" + schema.getName() + "](#" + topic.topicName() + ")")
                        .orElse(schema.getName());
            default -> schema.getType().getName();
        };
    }

    /** A record that has a topic of its own is described there, and not again inside other records. */
    private static Optional<Topic> topicOf(Schema record) {
        return Arrays.stream(Topic.values())
                .filter(topic -> topic.schema().filter(record::equals).isPresent())
                .findFirst();
    }

    @SuppressWarnings("ReferenceEquality") // Avro's null is a singleton
    private static String defaultOf(Schema.Field field) {
        if (!field.hasDefaultValue()) {
            return "required";
        }
        Object value = field.defaultVal();
        return value == org.apache.avro.JsonProperties.NULL_VALUE
                ? "–"
                : String.valueOf(value).isEmpty() ? "empty" : "`" + value + "`";
    }
}
