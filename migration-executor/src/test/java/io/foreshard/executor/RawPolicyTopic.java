package io.foreshard.executor;

import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.schemas.PlacementPolicy;
import io.foreshard.schemas.codec.RecordCodec;
import io.foreshard.schemas.codec.RecordKeys;
import io.foreshard.schemas.codec.Topic;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** Changes the topic of policies with Kafka's own clients, as a user's program does. */
record RawPolicyTopic(ForeshardConfiguration configuration) {

    /** Publishes as a program whose clock is a minute slow. */
    void publish(PlacementPolicy policy) throws Exception {
        Map<String, Object> client = Map.copyOf(configuration.kafka().clientProperties(TestServers.EU));
        String topic = configuration.kafka().name(Topic.PLACEMENT_POLICIES);
        byte[] value = RecordCodec.of(PlacementPolicy.class).encode(policy);
        try (var producer = new KafkaProducer<>(client, new ByteArraySerializer(), new ByteArraySerializer())) {
            var _ = producer.send(new ProducerRecord<>(
                            topic, 0, System.currentTimeMillis() - 60_000, RecordKeys.of(policy), value))
                    .get(30, TimeUnit.SECONDS);
        }
    }

    void setCleanupPolicy(String policy) throws Exception {
        String topic = configuration.kafka().name(Topic.PLACEMENT_POLICIES);
        try (Admin admin = Admin.create(Map.copyOf(configuration.kafka().clientProperties(TestServers.EU)))) {
            admin.incrementalAlterConfigs(Map.of(
                            new ConfigResource(ConfigResource.Type.TOPIC, topic),
                            List.of(new AlterConfigOp(
                                    new ConfigEntry("cleanup.policy", policy), AlterConfigOp.OpType.SET))))
                    .all()
                    .get(10, TimeUnit.SECONDS);
        }
    }
}
