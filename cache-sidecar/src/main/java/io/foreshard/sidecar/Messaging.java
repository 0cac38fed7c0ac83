package io.foreshard.sidecar;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.Region;
import io.foreshard.core.migration.Trigger;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.runtime.CurrentTask;
import io.foreshard.runtime.Resources;
import io.foreshard.runtime.Supervisor;
import io.foreshard.runtime.Task;
import io.foreshard.schemas.LedgerEntry;
import io.foreshard.schemas.MigrationRequest;
import io.foreshard.schemas.codec.RecordCodec;
import io.foreshard.schemas.codec.RecordKeys;
import io.foreshard.schemas.codec.SchemaDirectory;
import io.foreshard.schemas.codec.Topic;
import io.foreshard.schemas.topics.ProducerSettings;
import io.foreshard.schemas.topics.ReliableProducer;
import io.foreshard.schemas.topics.TopicFollower;
import io.foreshard.schemas.topics.TopicHandler;
import io.foreshard.sidecar.changes.CacheInvalidator;
import io.foreshard.sidecar.changes.ChangeFollower;
import io.foreshard.sidecar.changes.ChangePublisher;
import io.foreshard.sidecar.log.AccessLogProducer;
import io.foreshard.sidecar.regional.StandingIndex;
import io.foreshard.workflows.residency.MoveRequests;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import org.apache.avro.specific.SpecificRecord;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;

/** All that this process writes to Kafka, with one producer, and follows there. Thread-safe. */
final class Messaging {

    private static final Duration CATCH_UP_EVERY = Duration.ofSeconds(1);
    private static final Duration SCHEMA_TIMEOUT = Duration.ofSeconds(5);

    /** Of a requested migration. The write that needs it waits for seconds only, and the next one asks again. */
    private static final Duration DEADLINE = Duration.ofMinutes(1);

    private final ForeshardConfiguration configuration;
    private final Region region;
    private final Map<String, String> client;
    private final InstantSource clock;
    private final Resources resources;
    private final Supervisor supervisor;
    private final SchemaDirectory schemas;
    private final ReliableProducer producer;
    private final RecordCodec<MigrationRequest> codec = RecordCodec.of(MigrationRequest.class);
    private final RecordCodec<LedgerEntry> ledgerCodec = RecordCodec.of(LedgerEntry.class);

    /** Connects to nothing yet. */
    Messaging(
            ForeshardConfiguration configuration,
            Region region,
            InstantSource clock,
            Resources resources,
            Supervisor supervisor) {
        this.configuration = configuration;
        this.region = region;
        this.client = configuration.kafka().clientProperties(region);
        this.clock = clock;
        this.resources = resources;
        this.supervisor = supervisor;
        this.schemas = resources.add(new SchemaDirectory(client, name(Topic.SCHEMAS), SCHEMA_TIMEOUT));
        this.producer = resources.add(newProducer());
    }

    private ReliableProducer newProducer() {
        Map<String, Object> properties = ProducerSettings.reliable(client);
        properties.put(ProducerConfig.LINGER_MS_CONFIG, 20);
        properties.put(ProducerConfig.BATCH_SIZE_CONFIG, 64 << 10);
        properties.put(ProducerConfig.MAX_BLOCK_MS_CONFIG, 2000);
        properties.put(ProducerConfig.REQUEST_TIMEOUT_MS_CONFIG, 3000);
        properties.put(ProducerConfig.DELIVERY_TIMEOUT_MS_CONFIG, 5000);
        properties.put(ProducerConfig.METADATA_MAX_AGE_CONFIG, 10_000); // to notice when item-changes grows
        return new ReliableProducer(
                properties, name(Topic.SCHEMAS), List.of(name(Topic.ACCESS_LOGS), name(Topic.ITEM_CHANGES)));
    }

    private String name(Topic topic) {
        return configuration.kafka().name(topic);
    }

    /** Sends in the background, until the resources are closed. */
    AccessLogProducer openAccessLog() {
        int perSecond = configuration.sidecar().accessLogPerSecond();
        return resources.add(new AccessLogProducer(
                producer, name(Topic.ACCESS_LOGS), region, configuration.timeScale(), perSecond, supervisor));
    }

    ChangePublisher changePublisher(PartitionStore store) {
        return new ChangePublisher(store, producer, name(Topic.ITEM_CHANGES), clock);
    }

    /** Asks executors to move an item that may not stay where it is. */
    void requestMigration(
            Trigger trigger, ItemId item, Home from, PartitionId to, String reason, Consumer<Exception> ifFailed) {
        MigrationRequest request = new MoveRequests(configuration.timeScale(), clock, DEADLINE)
                .of(trigger, item, from, to, reason)
                .build();
        String topic = name(Topic.MIGRATION_REQUESTS);
        var message = new ProducerRecord<>(topic, RecordKeys.ofCustomer(item.customerId()), codec.encode(request));
        var _ = producer.send(message, (metadata, failure) -> {
            if (failure != null) {
                ifFailed.accept(failure);
            }
        });
    }

    /** Writes an entry of the ledger that belongs to no customer. */
    Future<?> book(LedgerEntry entry) {
        return producer.send(new ProducerRecord<>(
                name(Topic.PLACEMENT_LEDGER), entry.getRegion().getBytes(UTF_8), ledgerCodec.encode(entry)));
    }

    /** Applies the change logs of all partitions to the targets, in the background. */
    ChangeFollower followChanges(ChangeFollower.Targets targets) {
        var follower =
                new ChangeFollower(client, name(Topic.ITEM_CHANGES), targets, configuration.sidecar(), schemas, clock);
        supervisor.start(Task.every("cache-catch-up", CATCH_UP_EVERY, targets.regional()::catchUp));
        supervisor.startLoop("change-follower", follower);
        return follower;
    }

    CacheInvalidator invalidator(StandingIndex index, Set<PartitionId> nearby) {
        Duration bound = configuration.sidecar().stalenessBound();
        return resources.add(
                new CacheInvalidator(client, name(Topic.ITEM_CHANGES), index, nearby, bound, schemas, clock));
    }

    /** Passes the records of the topic to the handler, in the background. */
    <T extends SpecificRecord> void follow(Topic topic, Class<T> type, Duration lookback, TopicHandler<T> handler) {
        var subject = new TopicFollower.Subject<>(client, name(topic), type, lookback);
        var follower = new TopicFollower<>(subject, schemas, handler, clock);
        supervisor.startLoop(
                topic.topicName(), () -> follower.runObserved(CurrentTask::reportProgress, CurrentTask::reportFailure));
    }
}
