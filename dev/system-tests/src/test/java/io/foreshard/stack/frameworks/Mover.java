package io.foreshard.stack.frameworks;

import static org.junit.jupiter.api.Assertions.assertFalse;

import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.controlplane.client.ConfiguredEtcd;
import io.foreshard.controlplane.client.ControlPlaneException;
import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.shardmap.ShardMap;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.Region;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.core.store.Role;
import io.foreshard.core.store.StoreException;
import io.foreshard.schemas.MigrationRequest;
import io.foreshard.schemas.RequestTrigger;
import io.foreshard.schemas.Verdict;
import io.foreshard.schemas.codec.RecordCodec;
import io.foreshard.schemas.codec.RecordKeys;
import io.foreshard.schemas.codec.Topic;
import io.foreshard.schemas.topics.ProducerSettings;
import io.foreshard.servers.Await;
import io.foreshard.stack.DirectStores;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** Moves every item that holds a value back and forth between the partitions, until it is closed. */
final class Mover implements AutoCloseable {

    private static final Duration SOON = Duration.ofMinutes(2);
    private static final int PAUSE_MILLIS = 500;

    private final ForeshardConfiguration configuration;
    private final DirectStores stores;
    private final EtcdClient etcd;
    private final ShardMap map;
    private final KafkaProducer<byte[], byte[]> producer;
    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
    private final ScheduledFuture<?> moving;

    Mover(ForeshardConfiguration configuration) {
        Region region = configuration.controlPlaneRegions().get(0);
        this.configuration = configuration;
        this.stores = DirectStores.open(configuration);
        this.etcd = EtcdClient.connect(ConfiguredEtcd.options(configuration.etcd(), region));
        this.map = new ShardMap(etcd);
        Map<String, Object> kafka = new HashMap<>(configuration.kafka().clientProperties(region));
        this.producer = new KafkaProducer<>(
                ProducerSettings.reliable(kafka), new ByteArraySerializer(), new ByteArraySerializer());
        this.moving = thread.scheduleWithFixedDelay(this::requestAll, 0, PAUSE_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** Returns when each item that is there now has changed its home, and requires that there is one. */
    void awaitMoves() throws InterruptedException {
        Map<ItemId, Long> epochs = new HashMap<>();
        items().forEach(item -> epochs.put(item, map.locate(item).home().epoch()));
        assertFalse(epochs.isEmpty(), "nothing was stored");
        Await.atMost(SOON).everyMillis(100).until(() -> "the moves of " + epochs.keySet(), () -> {
            assertFalse(moving.isDone(), "no more moves are requested");
            Set<ItemId> present = items();
            epochs.entrySet()
                    .removeIf(before -> !present.contains(before.getKey())
                            || map.locate(before.getKey()).home().epoch() > before.getValue());
            return epochs.isEmpty();
        });
    }

    private Set<ItemId> items() {
        return configuration.partitions().keySet().stream()
                .flatMap(id -> Objects.requireNonNull(stores.byPartition().get(id))
                        .listAll(PartitionStore.ItemPage.START, PartitionStore.MAX_PAGE)
                        .items()
                        .stream())
                .filter(listed -> listed.role() != Role.RELEASED)
                .map(PartitionStore.Listed::item)
                .collect(Collectors.toSet());
    }

    private void requestAll() {
        try {
            items().forEach(this::request);
        } catch (ControlPlaneException | StoreException slow) {
            // The next round asks again.
        }
    }

    private void request(ItemId item) {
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
                .setDeadline(System.currentTimeMillis() + SOON.toMillis())
                .setReason("test")
                .build();
        var unused = producer.send(new ProducerRecord<>(
                configuration.kafka().name(Topic.MIGRATION_REQUESTS),
                RecordKeys.ofCustomer(item.customerId()),
                RecordCodec.of(MigrationRequest.class).encode(request)));
    }

    @Override
    public void close() {
        thread.shutdownNow();
        producer.close(Duration.ofSeconds(2));
        etcd.close();
        stores.close();
    }
}
