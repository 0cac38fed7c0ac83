package io.foreshard.stack.chaos;

import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.controlplane.client.ConfiguredEtcd;
import io.foreshard.controlplane.client.ControlPlaneException;
import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.shardmap.ShardMap;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.Region;
import io.foreshard.runtime.DaemonThreads;
import io.foreshard.schemas.MigrationEvent;
import io.foreshard.schemas.MigrationRequest;
import io.foreshard.schemas.MigrationState;
import io.foreshard.schemas.RequestTrigger;
import io.foreshard.schemas.Verdict;
import io.foreshard.schemas.codec.RecordCodec;
import io.foreshard.schemas.codec.RecordKeys;
import io.foreshard.schemas.codec.SchemaPublisher;
import io.foreshard.schemas.codec.Topic;
import io.foreshard.schemas.topics.ProducerSettings;
import io.foreshard.stack.TopicTail;
import io.foreshard.stack.chaos.LoadResult.Counts;
import java.time.Duration;
import java.time.Instant;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * Asks for migrations of what is being written, all the time, as the planner would: most of them confident, some on probation, some for a whole customer.
 * A request that etcd or Kafka does not take is left out. Follows what becomes of each migration. Threads of its own.
 */
final class MigrationPressure implements AutoCloseable {

    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final Duration DEADLINE = Duration.ofSeconds(25);
    private static final Duration PROBATION = Duration.ofSeconds(6);
    private static final double PROBATION_SHARE = 0.2;
    private static final double CUSTOMER_SHARE = 0.15;
    private static final int PAUSE_MILLIS = 200;

    private final ForeshardConfiguration configuration;
    private final Supplier<List<ItemId>> items;
    private final Random random;
    private final EtcdClient etcd;
    private final ShardMap map;
    private final KafkaProducer<byte[], byte[]> producer;
    private final RecordCodec<MigrationRequest> codec = RecordCodec.of(MigrationRequest.class);
    private final Thread thread = DaemonThreads.of("chaos-migrations", this::run);
    private final TopicTail<MigrationEvent> events;

    /** Ids of the migrations that have been in each state: an event may come twice. */
    private final Map<MigrationState, Set<String>> reached = new EnumMap<>(MigrationState.class);

    private final long seed;
    private final AtomicLong asked = new AtomicLong();
    private volatile boolean stopped;

    /** @param items that are in use now */
    MigrationPressure(ForeshardConfiguration configuration, Supplier<List<ItemId>> items, long seed) {
        this.configuration = configuration;
        this.items = items;
        this.seed = seed;
        this.random = new Random(seed);
        Region region = configuration.controlPlaneRegions().get(0);
        Map<String, Object> kafka = new HashMap<>(configuration.kafka().clientProperties(region));
        SchemaPublisher.publish(kafka, configuration.kafka().name(Topic.SCHEMAS), List.of(codec.schema()), TIMEOUT);
        kafka.put("max.block.ms", "1000");
        this.etcd = EtcdClient.connect(ConfiguredEtcd.options(configuration.etcd(), region));
        this.map = new ShardMap(etcd);
        this.producer = new KafkaProducer<>(
                ProducerSettings.reliable(kafka), new ByteArraySerializer(), new ByteArraySerializer());
        this.events = new TopicTail<>(configuration, Topic.MIGRATION_EVENTS, MigrationEvent.class, this::onEvent);
    }

    void start() {
        thread.start();
    }

    private void run() {
        try {
            while (!stopped) {
                List<ItemId> current = items.get();
                if (!current.isEmpty()) {
                    ask(perhapsItsCustomer(current.get(random.nextInt(current.size()))));
                }
                TimeUnit.MILLISECONDS.sleep(random.nextInt(2 * PAUSE_MILLIS));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Customers of expiring items leave a tombstone every second, and moving those again and again would crowd out all else. */
    private ItemId perhapsItsCustomer(ItemId item) {
        boolean whole = random.nextDouble() < CUSTOMER_SHARE && !Items.isExpiring(item.key());
        return whole ? new ItemId(item.customerId(), ItemId.WHOLE_CUSTOMER) : item;
    }

    /** Requests one move to another partition. Thread-safe. */
    void ask(ItemId item) {
        ask(item, UnaryOperator.identity());
    }

    /** Requests a shadow that waits for a predicted arrival, as the planner does for a move ahead. Thread-safe. */
    void askAhead(ItemId item, Instant arrival) {
        ask(
                item,
                request -> request.setVerdict(Verdict.PROBATION)
                        .setPredictedArrival(arrival.toEpochMilli())
                        .setDeadline(arrival.plus(PROBATION).toEpochMilli()));
    }

    private void ask(ItemId item, UnaryOperator<MigrationRequest.Builder> changes) {
        try {
            MigrationRequest request =
                    changes.apply(request(item, map.locate(item).home())).build();
            var _ = producer.send(new ProducerRecord<>(
                    configuration.kafka().name(Topic.MIGRATION_REQUESTS),
                    RecordKeys.ofCustomer(item.customerId()),
                    codec.encode(request)));
        } catch (ControlPlaneException | org.apache.kafka.common.errors.TimeoutException away) {
            // Another one follows.
        }
    }

    private MigrationRequest.Builder request(ItemId item, Home home) {
        boolean probation = random.nextDouble() < PROBATION_SHARE;
        Instant now = Instant.now();
        return MigrationRequest.newBuilder()
                .setId("chaos-" + seed + "-" + asked.getAndIncrement())
                .setCustomerId(item.customerId())
                .setItemId(item.itemId())
                .setSourcePartition(home.partition().name())
                .setTargetPartition(otherThan(home.partition()).name())
                .setExpectedEpoch(home.epoch())
                .setVerdict(probation ? Verdict.PROBATION : Verdict.CONFIDENT)
                .setTrigger(RequestTrigger.SCORE)
                .setCreatedAt(now.toEpochMilli())
                .setDeadline(now.plus(probation ? PROBATION : DEADLINE).toEpochMilli())
                .setReason("chaos");
    }

    private PartitionId otherThan(PartitionId partition) {
        List<PartitionId> others = configuration.partitions().keySet().stream()
                .filter(id -> !id.equals(partition))
                .sorted()
                .toList();
        return others.get(random.nextInt(others.size()));
    }

    private synchronized void onEvent(MigrationEvent event) {
        reached(event.getState()).add(event.getMigrationId());
    }

    synchronized Counts counts() {
        return new Counts(
                reached(MigrationState.COMMITTED).size(),
                reached(MigrationState.ABORTED).size(),
                reached(MigrationState.REFUSED).size());
    }

    private Set<String> reached(MigrationState state) {
        return reached.computeIfAbsent(state, first -> new HashSet<>());
    }

    void stop() throws InterruptedException {
        stopped = true;
        thread.join(TIMEOUT.toMillis());
    }

    @Override
    public void close() {
        stopped = true;
        producer.close(Duration.ofSeconds(2));
        etcd.close();
        events.close();
    }
}
