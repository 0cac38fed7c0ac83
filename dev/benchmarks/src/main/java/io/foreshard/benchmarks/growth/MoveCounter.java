package io.foreshard.benchmarks.growth;

import io.foreshard.benchmarks.measure.Stopwatch;
import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.Region;
import io.foreshard.schemas.MigrationEvent;
import io.foreshard.schemas.MigrationRequest;
import io.foreshard.schemas.MigrationState;
import io.foreshard.schemas.RequestTrigger;
import io.foreshard.schemas.Verdict;
import io.foreshard.schemas.codec.RecordCodec;
import io.foreshard.schemas.codec.RecordKeys;
import io.foreshard.schemas.codec.Topic;
import io.foreshard.schemas.moves.OutcomeRules;
import io.foreshard.schemas.topics.ProducerSettings;
import io.foreshard.stack.TopicTail;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** Counts the moves of the planner, and measures how many per second the executor makes when it is asked for more. Thread-safe. */
final class MoveCounter implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final long POLL_MILLIS = 20;

    private final ForeshardConfiguration configuration;
    private final Set<String> requested = ConcurrentHashMap.newKeySet();
    private final Set<String> planned = ConcurrentHashMap.newKeySet();
    private final Set<String> committed = ConcurrentHashMap.newKeySet();
    private final Set<String> failed = ConcurrentHashMap.newKeySet();
    private final TopicTail<MigrationEvent> events;

    MoveCounter(ForeshardConfiguration configuration) {
        this.configuration = configuration;
        Map<String, String> fewLargeFetches = Map.of(
                ConsumerConfig.FETCH_MIN_BYTES_CONFIG, "1048576", ConsumerConfig.FETCH_MAX_WAIT_MS_CONFIG, "100");
        events = new TopicTail<>(
                configuration, fewLargeFetches, Topic.MIGRATION_EVENTS, MigrationEvent.class, this::count);
    }

    private void count(MigrationEvent event) {
        String id = event.getMigrationId();
        if (event.getState() == MigrationState.COMMITTED) {
            (requested.contains(id) ? committed : planned).add(id);
        } else if (requested.contains(id) && OutcomeRules.endsWithoutMove(event)) {
            failed.add(id);
        }
    }

    long byPlanner() {
        return planned.size();
    }

    /** Requests a move of each item to the next region, and returns the commits per second until all have ended or the time is up. It is called once. */
    double perSecond(List<ItemId> items, Customers customers) throws InterruptedException {
        List<MigrationRequest> requests =
                items.stream().map(item -> request(item, customers)).toList();
        requests.forEach(request -> requested.add(request.getId()));
        RecordCodec<MigrationRequest> codec = RecordCodec.of(MigrationRequest.class);
        String topic = configuration.kafka().name(Topic.MIGRATION_REQUESTS);
        Stopwatch watch = new Stopwatch();
        try (var producer = new KafkaProducer<>(
                ProducerSettings.reliable(configuration.kafka().clientProperties(GrowthPlan.REGIONS.get(0))),
                new ByteArraySerializer(),
                new ByteArraySerializer())) {
            for (MigrationRequest request : requests) {
                var _ = producer.send(new ProducerRecord<>(
                        topic, RecordKeys.ofCustomer(request.getCustomerId()), codec.encode(request)));
            }
        }
        while (committed.size() + failed.size() < requests.size() && watch.seconds() < TIMEOUT.toSeconds()) {
            Thread.sleep(POLL_MILLIS);
        }
        return committed.size() / watch.seconds();
    }

    private MigrationRequest request(ItemId item, Customers customers) {
        Home home = customers.homeOf(item);
        Region region = configuration.toTopology().regionOf(home.partition()).orElseThrow();
        PartitionId target = customers.partitionIn(GrowthPlan.next(region));
        long now = System.currentTimeMillis();
        return MigrationRequest.newBuilder()
                .setId("growth-" + item.customerId())
                .setCustomerId(item.customerId())
                .setItemId(item.itemId())
                .setSourcePartition(home.partition().name())
                .setTargetPartition(target.name())
                .setExpectedEpoch(home.epoch())
                .setVerdict(Verdict.CONFIDENT)
                .setTrigger(RequestTrigger.OPERATOR)
                .setCreatedAt(configuration.timeScale().toEventMillis(now))
                .setDeadline(configuration.timeScale().toEventMillis(now + 2 * TIMEOUT.toMillis()))
                .build();
    }

    @Override
    public void close() {
        events.close();
    }
}
