package io.foreshard.executor.intake;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.configuration.document.ConfigurationDocument;
import io.foreshard.schemas.MigrationRequest;
import io.foreshard.schemas.RequestTrigger;
import io.foreshard.schemas.Verdict;
import io.foreshard.schemas.codec.RecordCodec;
import io.foreshard.schemas.codec.SchemaSource;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.junit.jupiter.api.Test;

class RequestQueueTest {

    private static final MigrationRequest REQUEST = MigrationRequest.newBuilder()
            .setId("m-1")
            .setCustomerId("anna")
            .setItemId("cart")
            .setSourcePartition("eu-1")
            .setTargetPartition("us-1")
            .setExpectedEpoch(3)
            .setVerdict(Verdict.CONFIDENT)
            .setTrigger(RequestTrigger.SCORE)
            .setCreatedAt(0)
            .setDeadline(1)
            .build();

    /** Nothing else is there yet: whoever judged the request would fail. */
    @SuppressWarnings("NullAway")
    private static RequestQueue withNothingButSchemas(ForeshardConfiguration configuration) {
        return new RequestQueue(configuration, "executor-1.a", null, null, null, SchemaSource.NONE, () -> false);
    }

    @Test
    void aRequestIsNotJudgedBeforeTheStoresAndPoliciesAreKnown() {
        ConfigurationDocument document = ConfigurationDocument.empty(Path.of(""))
                .set("regions", List.of("eu-west", "us-east"))
                .set("roundTrips.eu-west.us-east", Duration.ofMillis(80))
                .set("kafka.bootstrapServers", List.of("localhost:9092"))
                .set("etcd.endpoints", List.of("localhost:2379"));
        Map.of("eu-1", "eu-west", "us-1", "us-east")
                .forEach((partition, region) -> document.set("partitions." + partition + ".region", region)
                        .set("partitions." + partition + ".kind", "redis")
                        .set("partitions." + partition + ".host", "localhost")
                        .set("partitions." + partition + ".port", 6379));
        ForeshardConfiguration configuration = document.toConfiguration(Map.of());
        RequestQueue queue = withNothingButSchemas(configuration);
        queue.received(new ConsumerRecord<>(
                "migration-requests",
                0,
                0,
                new byte[0],
                RecordCodec.of(MigrationRequest.class).encode(REQUEST)));
        queue.work();
        assertTrue(queue.isWorking(), "it still waits");
    }
}
