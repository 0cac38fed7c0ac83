package io.foreshard.schemas.topics;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.servers.KafkaOptions;
import io.foreshard.servers.KafkaServer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Users that come and go on a real Kafka, while a process keeps its producer. */
class ReliableProducerIT {

    private static final String SCHEMAS = "schemas";
    private static final String TOPIC = "results";

    @TempDir
    static Path folder;

    private static KafkaServer kafka;

    @BeforeAll
    static void start() throws Exception {
        kafka = KafkaServer.start(folder, KafkaOptions.single().withLogin().withReauthentication());
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", kafka.bootstrapServers()))) {
            TopicCreation.create(
                    admin, List.of(new NewTopic(SCHEMAS, 1, (short) 1), new NewTopic(TOPIC, 2, (short) 1)));
        }
    }

    @AfterAll
    static void stop() {
        kafka.close();
    }

    @Test
    void writesAsSoonAsItsUserExists() throws Exception {
        try (ReliableProducer producer = new ReliableProducer(properties("late"), SCHEMAS, List.of(TOPIC))) {
            assertFalse(producer.awaitOpen(Duration.ofSeconds(3)));
            assertThrows(ExecutionException.class, () -> send(producer));
            kafka.putUser("late", "secret");
            assertTrue(producer.awaitOpen(Duration.ofSeconds(20)));
            send(producer);
        }
    }

    @Test
    void writesAgainWhenItsUserIsBack() throws Exception {
        kafka.putUser("revoked", "secret");
        try (ReliableProducer producer = new ReliableProducer(properties("revoked"), SCHEMAS, List.of(TOPIC))) {
            assertTrue(producer.awaitOpen(Duration.ofSeconds(20)));
            send(producer);
            kafka.removeUser("revoked");
            awaitFailure(producer);
            kafka.putUser("revoked", "secret");
            awaitSuccess(producer);
        }
    }

    private static void awaitFailure(ReliableProducer producer) throws Exception {
        for (int i = 0; i < 60; i++) {
            try {
                send(producer);
                TimeUnit.MILLISECONDS.sleep(500);
            } catch (ExecutionException expected) {
                return;
            }
        }
        throw new AssertionError("a removed user still writes");
    }

    private static void awaitSuccess(ReliableProducer producer) throws Exception {
        ExecutionException last = null;
        for (int i = 0; i < 10; i++) {
            try {
                send(producer);
                return;
            } catch (ExecutionException e) {
                last = e;
            }
        }
        throw new AssertionError("nothing was written after the user came back", last);
    }

    private static void send(ReliableProducer producer) throws Exception {
        var _ = producer.send(new ProducerRecord<>(TOPIC, new byte[] {1}, new byte[] {2}))
                .get(30, TimeUnit.SECONDS);
    }

    private static Map<String, Object> properties(String user) {
        Map<String, Object> properties = ProducerSettings.reliable(kafka.loginProperties(user, "secret"));
        properties.put("max.block.ms", 2_000);
        properties.put("request.timeout.ms", 2_000);
        properties.put("delivery.timeout.ms", 3_000);
        return properties;
    }
}
