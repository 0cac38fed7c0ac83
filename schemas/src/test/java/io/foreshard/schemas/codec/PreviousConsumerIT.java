package io.foreshard.schemas.codec;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.foreshard.schemas.topics.TopicCreation;
import io.foreshard.servers.SharedKafka;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericData;
import org.apache.avro.generic.GenericRecord;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** A consumer that is written as the manual shows reads the present records with the jar of release 0.6, which was built from commit 03757be8. */
class PreviousConsumerIT {

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String SCHEMAS = "previous-consumer.schemas";
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private static Map<String, Object> client;

    @BeforeAll
    static void announce() {
        client = Map.of("bootstrap.servers", SharedKafka.get().bootstrapServers());
        try (Admin admin = Admin.create(client)) {
            TopicCreation.create(admin, List.of(new NewTopic(SCHEMAS, 1, (short) 1)));
        }
        SchemaPublisher.publish(client, SCHEMAS, Topic.schemas(), TIMEOUT);
    }

    @Test
    @SuppressWarnings("try")
    void everyRecordThatTheReleaseKnowsIsRead() throws Exception {
        try (URLClassLoader jar = new ReleasedJar(Path.of("src/test/resources/released/0.6/foreshard-schemas.jar"));
                AutoCloseable directory = (AutoCloseable) jar.loadClass(SchemaDirectory.class.getName())
                        .getConstructor(Map.class, String.class, Duration.class)
                        .newInstance(client, SCHEMAS, TIMEOUT)) {
            List<Schema> known = Topic.schemas().stream()
                    .filter(schema -> jar.findResource(schema.getFullName().replace('.', '/') + ".class") != null)
                    .toList();
            assertEquals(17, known.size(), known::toString);
            for (Schema schema : known) {
                Object codec = jar.loadClass(RecordCodec.class.getName())
                        .getMethod("of", Class.class, jar.loadClass(SchemaSource.class.getName()))
                        .invoke(null, jar.loadClass(schema.getFullName()), directory);
                GenericRecord written = ExampleRecords.of(schema);
                Object read = codec.getClass()
                        .getMethod("decode", byte[].class)
                        .invoke(codec, GenericRecords.encode(written));

                assertSame(jar, read.getClass().getClassLoader());
                requireEqual(schema.getName(), written, JSON.readTree(read.toString()), schemaOf(read));
            }
        }
    }

    /** The released jar has its own Avro, so the schema crosses over as text. */
    private static Schema schemaOf(Object released) throws ReflectiveOperationException {
        return new Schema.Parser()
                .parse(released.getClass()
                        .getMethod("getSchema")
                        .invoke(released)
                        .toString());
    }

    /** Compares every field that the release knows, at any depth. It reads a symbol that came later as the default of its enum. */
    private static void requireEqual(String path, Object written, JsonNode read, Schema released) throws IOException {
        switch (released.getType()) {
            case RECORD -> {
                for (Schema.Field field : released.getFields()) {
                    Object value = ((GenericRecord) written).get(field.name());
                    requireEqual(path + '.' + field.name(), value, read.path(field.name()), field.schema());
                }
            }
            case ARRAY -> {
                List<?> elements = (List<?>) written;
                assertEquals(elements.size(), read.size(), path);
                for (int i = 0; i < elements.size(); i++) {
                    requireEqual(path + '[' + i + ']', elements.get(i), read.path(i), released.getElementType());
                }
            }
            case UNION -> requireEqual(path, written, read, released.getTypes().get(1)); // as in ExampleRecords
            case ENUM -> {
                String symbol = written.toString();
                assertEquals(released.hasEnumSymbol(symbol) ? symbol : released.getEnumDefault(), read.asText(), path);
            }
            default -> assertEquals(JSON.readTree(GenericData.get().toString(written)), read, path);
        }
    }

    /** Takes Foreshard's classes from the jar, and the libraries from the test. Avro is loaded again, since it finds records by its own loader. */
    private static final class ReleasedJar extends URLClassLoader {

        ReleasedJar(Path jar) throws IOException {
            super(
                    new URL[] {
                        jar.toUri().toURL(),
                        Schema.class.getProtectionDomain().getCodeSource().getLocation()
                    },
                    PreviousConsumerIT.class.getClassLoader());
        }

        @Override
        protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            if (!name.startsWith("io.foreshard.") && !name.startsWith("org.apache.avro.")) {
                return super.loadClass(name, resolve);
            }
            Class<?> loaded = findLoadedClass(name);
            return loaded != null ? loaded : findClass(name);
        }
    }
}
