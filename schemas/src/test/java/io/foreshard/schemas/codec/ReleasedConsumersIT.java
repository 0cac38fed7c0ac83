package io.foreshard.schemas.codec;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A consumer that is written as the manual shows reads the present records with the jar of an earlier release. The jars were built from those commits. */
class ReleasedConsumersIT {

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String SCHEMAS = "released-consumers.schemas";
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

    @ParameterizedTest
    @ValueSource(strings = {"0.1", "0.2", "0.3", "0.4", "0.5"})
    @SuppressWarnings("try")
    void everyRecordThatTheReleaseKnowsIsRead(String release) throws Exception {
        try (URLClassLoader jar =
                        new ReleasedJar(Path.of("src/test/resources/released", release, "foreshard-schemas.jar"));
                AutoCloseable directory = (AutoCloseable) jar.loadClass(SchemaDirectory.class.getName())
                        .getConstructor(Map.class, String.class, Duration.class)
                        .newInstance(client, SCHEMAS, TIMEOUT)) {
            List<Schema> known = Topic.schemas().stream()
                    .filter(schema -> jar.findResource(schema.getFullName().replace('.', '/') + ".class") != null)
                    .toList();
            assertTrue(known.size() >= 12, known::toString);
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
                    ReleasedConsumersIT.class.getClassLoader());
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
