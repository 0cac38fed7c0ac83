package io.foreshard.schemas.topics;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.kafka.common.KafkaException;
import org.junit.jupiter.api.Test;

class ReliableProducerTest {

    /** Longer than a label of a name may be, so no server is asked for it. */
    private static final String NO_NAME = "x".repeat(64) + ":9092";

    private static ReliableProducer open(Map<String, String> properties) {
        return new ReliableProducer(properties, "schemas", List.of("results"));
    }

    @Test
    void a_process_starts_while_the_names_of_brokers_do_not_resolve() throws Exception {
        try (ReliableProducer producer = open(Map.of("bootstrap.servers", NO_NAME))) {
            assertFalse(producer.awaitOpen(Duration.ofMillis(10)));
        }
    }

    @Test
    void closing_it_while_kafka_is_silent_leaves_no_uncaught_exception() throws Exception {
        List<Throwable> uncaught = new CopyOnWriteArrayList<>();
        Set<Thread> before = Thread.getAllStackTraces().keySet();
        try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            ReliableProducer producer = open(Map.of("bootstrap.servers", "127.0.0.1:" + silent.getLocalPort()));
            Thread opening = Thread.getAllStackTraces().keySet().stream()
                    .filter(thread ->
                            !before.contains(thread) && thread.getName().equals("kafka-producer"))
                    .findAny()
                    .orElseThrow();
            opening.setUncaughtExceptionHandler((thread, failure) -> uncaught.add(failure));
            assertFalse(producer.awaitOpen(Duration.ofSeconds(1)));

            producer.close();
            opening.join();
        }
        assertEquals(List.of(), uncaught);
    }

    @Test
    void wrong_properties_are_refused() {
        assertThrows(KafkaException.class, () -> open(Map.of("bootstrap.servers", "127.0.0.1:1", "acks", "some")));
        assertThrows(
                KafkaException.class,
                () -> open(Map.of("bootstrap.servers", "127.0.0.1:1", "security.protocol", "SASL_PLAINTEXT")));
    }
}
