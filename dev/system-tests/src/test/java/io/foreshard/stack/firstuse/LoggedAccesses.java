package io.foreshard.stack.firstuse;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.foreshard.configuration.KafkaConfiguration;
import io.foreshard.core.Region;
import io.foreshard.schemas.codec.RecordKeys;
import io.foreshard.schemas.codec.Topic;
import java.time.Instant;
import java.util.HashMap;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** Reports accesses as JSON, as a service without a sidecar does. Each call returns when Kafka has them. */
public final class LoggedAccesses implements AutoCloseable {

    /** After so many accesses from one region, the first one from another region is an anomaly. */
    private static final int HABIT = 2_000;

    private final KafkaProducer<byte[], byte[]> producer;
    private final String topic;

    public LoggedAccesses(KafkaConfiguration kafka, Region from) {
        this.topic = kafka.name(Topic.ACCESS_LOGS);
        this.producer = new KafkaProducer<>(
                new HashMap<String, Object>(kafka.clientProperties(from)),
                new ByteArraySerializer(),
                new ByteArraySerializer());
    }

    /** Causes the anomaly NEW_REGION for the customer's cart. The key keeps the accesses in order. */
    public void breakHabit(String customer, Region usual, Region unusual) {
        for (int i = 0; i <= HABIT; i++) {
            byte[] line = line(customer, "cart", i < HABIT ? usual : unusual, Instant.now())
                    .getBytes(UTF_8);
            var _ = producer.send(new ProducerRecord<>(topic, RecordKeys.ofCustomer(customer), line));
        }
        producer.flush();
    }

    void send(String customer, String item, Region from) {
        send(customer, item, from, Instant.now());
    }

    void send(String customer, String item, Region from, Instant time) {
        send(line(customer, item, from, time));
    }

    void send(String line) {
        var _ = producer.send(new ProducerRecord<>(topic, line.getBytes(UTF_8)));
        producer.flush();
    }

    private static String line(String customer, String item, Region from, Instant time) {
        return JsonNodeFactory.instance
                .objectNode()
                .put("customerId", customer)
                .put("itemId", item)
                .put("timestamp", time.toEpochMilli())
                .put("region", from.name())
                .toString();
    }

    @Override
    public void close() {
        producer.close();
    }
}
