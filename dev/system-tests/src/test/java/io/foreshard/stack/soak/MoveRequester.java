package io.foreshard.stack.soak;

import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.controlplane.shardmap.ShardMap;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.Region;
import io.foreshard.schemas.MigrationRequest;
import io.foreshard.schemas.RequestTrigger;
import io.foreshard.schemas.Verdict;
import io.foreshard.schemas.codec.RecordCodec;
import io.foreshard.schemas.codec.RecordKeys;
import io.foreshard.schemas.codec.Topic;
import io.foreshard.schemas.topics.ProducerSettings;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** Requests moves in a stack with two partitions, as the planner would. Thread-safe. */
public final class MoveRequester implements AutoCloseable {

    private static final Duration DEADLINE = Duration.ofMinutes(5);

    private final ForeshardConfiguration configuration;
    private final ShardMap map;
    private final KafkaProducer<byte[], byte[]> producer;

    public MoveRequester(ForeshardConfiguration configuration, ShardMap map) {
        Region region = configuration.controlPlaneRegions().get(0);
        this.configuration = configuration;
        this.map = map;
        Map<String, Object> kafka = new HashMap<>(configuration.kafka().clientProperties(region));
        this.producer = new KafkaProducer<>(
                ProducerSettings.reliable(kafka), new ByteArraySerializer(), new ByteArraySerializer());
    }

    /** Requests the item's move to the partition that is not its home. */
    public void request(ItemId item) {
        Home home = map.locate(item).home();
        PartitionId other = configuration.partitions().keySet().stream()
                .filter(id -> !id.equals(home.partition()))
                .findFirst()
                .orElseThrow();
        MigrationRequest request = MigrationRequest.newBuilder()
                .setId(UUID.randomUUID().toString())
                .setCustomerId(item.customerId())
                .setItemId(item.itemId())
                .setSourcePartition(home.partition().name())
                .setTargetPartition(other.name())
                .setExpectedEpoch(home.epoch())
                .setVerdict(Verdict.CONFIDENT)
                .setTrigger(RequestTrigger.SCORE)
                .setCreatedAt(System.currentTimeMillis())
                .setDeadline(System.currentTimeMillis() + DEADLINE.toMillis())
                .setReason("test")
                .build();
        var _ = producer.send(new ProducerRecord<>(
                configuration.kafka().name(Topic.MIGRATION_REQUESTS),
                RecordKeys.ofCustomer(item.customerId()),
                RecordCodec.of(MigrationRequest.class).encode(request)));
    }

    @Override
    public void close() {
        producer.close(Duration.ofSeconds(2));
    }
}
