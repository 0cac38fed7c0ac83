package io.foreshard.executor;

import static org.junit.jupiter.api.Assertions.fail;

import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.controlplane.client.ConfiguredEtcd;
import io.foreshard.controlplane.client.ControlPlaneException;
import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.shardmap.ShardMap;
import io.foreshard.core.DefaultRule;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.store.Bytes;
import io.foreshard.core.store.ItemValue;
import io.foreshard.core.store.Mutation;
import io.foreshard.core.store.ReadOutcome;
import io.foreshard.core.store.Refusal;
import io.foreshard.core.store.WriteOutcome;
import io.foreshard.partitions.AsyncPartitionStore;
import io.foreshard.partitions.ConfiguredPartitions;
import io.foreshard.partitions.PartitionStores;
import io.foreshard.schemas.MigrationEvent;
import io.foreshard.schemas.MigrationRequest;
import io.foreshard.schemas.RequestTrigger;
import io.foreshard.schemas.Verdict;
import io.foreshard.schemas.codec.RecordCodec;
import io.foreshard.schemas.codec.RecordKeys;
import io.foreshard.schemas.codec.Topic;
import io.foreshard.schemas.topics.ProducerSettings;
import io.foreshard.servers.Await;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** What services and the planner do: write and read at the home, and ask for migrations. Thread-safe. */
public final class TestClient implements AutoCloseable {

    private static final Duration MAX = Duration.ofSeconds(30);

    private final ForeshardConfiguration configuration;
    private final Map<PartitionId, AsyncPartitionStore> stores = new HashMap<>();
    private final EtcdClient etcd;
    private final ShardMap map;
    private final KafkaProducer<byte[], byte[]> producer;
    private final RecordCodec<MigrationRequest> requests = RecordCodec.of(MigrationRequest.class);

    public TestClient(ForeshardConfiguration configuration) {
        this.configuration = configuration;
        configuration
                .partitions()
                .forEach((id, partition) -> stores.put(
                        id,
                        PartitionStores.open(
                                ConfiguredPartitions.optionsUnverified(configuration, partition, TestServers.EU))));
        etcd = EtcdClient.connect(ConfiguredEtcd.options(configuration.etcd(), TestServers.EU));
        map = new ShardMap(etcd);
        producer = new KafkaProducer<>(
                ProducerSettings.reliable(configuration.kafka().clientProperties(TestServers.EU)),
                new ByteArraySerializer(),
                new ByteArraySerializer());
    }

    /** Writes the rule and initializes all stores. */
    public void initialize() {
        DefaultRule rule = map.initializeRule(stores.keySet());
        stores.values().forEach(store -> store.initialize(rule));
    }

    public EtcdClient etcd() {
        return etcd;
    }

    public ShardMap map() {
        return map;
    }

    public AsyncPartitionStore store(PartitionId id) {
        AsyncPartitionStore store = stores.get(id);
        return store == null ? fail("no store " + id) : store;
    }

    /** The home by the map; waits for an etcd that is unavailable. */
    public Home home(ItemId item) {
        long deadline = System.nanoTime() + MAX.toNanos();
        while (true) {
            try {
                return map.locate(item).home();
            } catch (ControlPlaneException e) {
                if (System.nanoTime() > deadline) {
                    throw e;
                }
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(50));
            }
        }
    }

    public PartitionId otherThan(PartitionId partition) {
        return stores.keySet().stream()
                .sorted()
                .filter(id -> !id.equals(partition))
                .findFirst()
                .orElseThrow();
    }

    /** Writes at the home, wherever that goes meanwhile. */
    public WriteOutcome.Accepted write(ItemId item, Mutation mutation) {
        long deadline = System.nanoTime() + MAX.toNanos();
        Home home = home(item);
        while (System.nanoTime() < deadline) {
            WriteOutcome outcome = store(home.partition()).apply(item, home.epoch(), mutation);
            if (outcome instanceof WriteOutcome.Accepted accepted) {
                return accepted;
            }
            home = next(item, home, ((WriteOutcome.Refused) outcome).refusal());
        }
        return fail("no home took a write of " + item + " within " + MAX);
    }

    private Home next(ItemId item, Home home, Refusal refusal) {
        if (refusal instanceof Refusal.Stale stale) {
            return stale.home();
        }
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(2));
        return refusal instanceof Refusal.NotReady ? home : home(item);
    }

    public void put(ItemId item, String value) {
        Mutation put = new Mutation.Put(
                new ItemValue.StringValue(Bytes.utf8(value)),
                new Mutation.Expiry.Never(),
                Mutation.Condition.ALWAYS,
                false);
        var _ = write(item, put);
    }

    /** A strict read at the home. */
    public Optional<String> get(ItemId item) {
        long deadline = System.nanoTime() + MAX.toNanos();
        Home home = home(item);
        while (System.nanoTime() < deadline) {
            ReadOutcome outcome = store(home.partition()).read(item, home.epoch());
            if (outcome instanceof ReadOutcome.Answered answered) {
                return answered.value()
                        .map(value -> ((ItemValue.StringValue) value).bytes().utf8());
            }
            home = next(item, home, ((ReadOutcome.Refused) outcome).refusal());
        }
        return fail("no home answered a read of " + item + " within " + MAX);
    }

    public MigrationRequest.Builder request(ItemId item, PartitionId target) {
        Home home = home(item);
        Instant now = Instant.now();
        return MigrationRequest.newBuilder()
                .setId("test-" + UUID.randomUUID())
                .setCustomerId(item.customerId())
                .setItemId(item.itemId())
                .setSourcePartition(home.partition().name())
                .setTargetPartition(target.name())
                .setExpectedEpoch(home.epoch())
                .setVerdict(Verdict.CONFIDENT)
                .setTrigger(RequestTrigger.SCORE)
                .setCreatedAt(eventMillis(now))
                .setDeadline(eventMillis(now.plus(Duration.ofMinutes(1))));
    }

    public long eventMillis(Instant clock) {
        return configuration.timeScale().toEventTime(clock).toEpochMilli();
    }

    public String send(MigrationRequest request) {
        sendRaw(RecordKeys.ofCustomer(request.getCustomerId()), requests.encode(request));
        return request.getId();
    }

    /** Together: one after the other, hundreds take so long that executors are done with most before the last is sent. */
    public void sendAll(List<MigrationRequest> all) throws Exception {
        String topic = configuration.kafka().name(Topic.MIGRATION_REQUESTS);
        List<Future<RecordMetadata>> sent = all.stream()
                .map(request -> producer.send(new ProducerRecord<>(
                        topic, RecordKeys.ofCustomer(request.getCustomerId()), requests.encode(request))))
                .toList();
        for (Future<RecordMetadata> each : sent) {
            each.get(20, TimeUnit.SECONDS);
        }
    }

    /** Publishes an event as an executor would. */
    public void publish(MigrationEvent event) {
        sendTo(
                Topic.MIGRATION_EVENTS,
                RecordKeys.ofCustomer(event.getCustomerId()),
                RecordCodec.of(MigrationEvent.class).encode(event));
    }

    public void sendRaw(byte[] key, byte[] value) {
        sendTo(Topic.MIGRATION_REQUESTS, key, value);
    }

    private void sendTo(Topic topic, byte[] key, byte[] value) {
        try {
            producer.send(new ProducerRecord<>(configuration.kafka().name(topic), key, value))
                    .get(20, TimeUnit.SECONDS);
        } catch (Exception e) {
            fail(e);
        }
    }

    public static void await(String what, Duration atMost, BooleanSupplier condition) {
        Await.atMost(atMost).until(what, condition::getAsBoolean);
    }

    @Override
    public void close() {
        producer.close(Duration.ofSeconds(2));
        etcd.close();
        stores.values().forEach(AsyncPartitionStore::close);
    }
}
