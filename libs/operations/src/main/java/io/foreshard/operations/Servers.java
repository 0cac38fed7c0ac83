package io.foreshard.operations;

import io.foreshard.configuration.CacheConfiguration;
import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.configuration.KafkaConfiguration;
import io.foreshard.configuration.PartitionConfiguration;
import io.foreshard.controlplane.client.ConfiguredEtcd;
import io.foreshard.controlplane.client.ControlPlaneException;
import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.client.EtcdOptions;
import io.foreshard.controlplane.client.StepRecord;
import io.foreshard.core.DefaultRule;
import io.foreshard.core.PartitionId;
import io.foreshard.core.Region;
import io.foreshard.core.Topology;
import io.foreshard.operations.kafka.TopicReading;
import io.foreshard.partitions.AsyncPartitionStore;
import io.foreshard.partitions.ConfiguredPartitions;
import io.foreshard.partitions.PartitionOptions;
import io.foreshard.partitions.PartitionStores;
import io.foreshard.partitions.redis.CacheCheck;
import io.foreshard.partitions.redis.ReadCounts;
import io.foreshard.runtime.Resources;
import io.foreshard.schemas.codec.RecordCodec;
import io.foreshard.schemas.codec.Topic;
import io.foreshard.schemas.topics.MissingRight;
import io.foreshard.schemas.topics.ProducerSettings;
import io.foreshard.schemas.topics.ReliableProducer;
import io.foreshard.workflows.recovery.OnDemandGuard;
import io.foreshard.workflows.recovery.OnDemandGuard.Tolerance;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.avro.specific.SpecificRecord;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.jspecify.annotations.Nullable;

/** The connections to the servers of one deployment. Each is made when it is first needed, and kept until {@link #close}. A store is verified when
 * it is used, except through the methods whose names say otherwise. Thread-safe. */
public final class Servers implements AutoCloseable {

    /** On a busy machine, the first connection of a command takes longer than a service may wait. A slow server must not be taken for a failed one. */
    private static final PartitionOptions.Timeouts PATIENT =
            new PartitionOptions.Timeouts(Duration.ofSeconds(10), Duration.ofSeconds(15), Duration.ofSeconds(20));

    private static final Duration TIMEOUT = Duration.ofSeconds(15);
    private static final int MAX_READERS_PER_TOPIC = 8;

    private final ForeshardConfiguration configuration;
    private final Region from;
    private final RefusalCheck brokers;
    private volatile @Nullable Consumer<String> refusalListener;
    private final Resources resources = new Resources();
    private final Map<PartitionId, AsyncPartitionStore> stores = new ConcurrentHashMap<>();
    private final Map<PartitionId, AsyncPartitionStore> unverifiedStores = new ConcurrentHashMap<>();
    private final Map<GuardKey, OnDemandGuard> guards = new ConcurrentHashMap<>();
    private final Set<String> warnings = new ConcurrentSkipListSet<>();
    private final Map<Topic, ReliableProducer> producers = new ConcurrentHashMap<>();
    private final Map<Topic, Readers> readers = new ConcurrentHashMap<>();

    /** Questions hold the read lock while they use a store, so that {@link #follow} does not close it under them. */
    private final ReadWriteLock storesInUse = new ReentrantReadWriteLock();

    private volatile Resources openStores = resources.add(new Resources());
    private volatile Map<String, PartitionId> tableGroups = Map.of();
    private volatile boolean mustCheckSteps = true;
    private @Nullable EtcdClient etcd;
    private @Nullable Admin admin;
    private volatile @Nullable ControlPlaneException etcdFailure;

    private record GuardKey(PartitionId partition, Tolerance tolerance) {}

    /** A consumer serves one thread at a time, so callers borrow one. */
    private record Readers(Semaphore permits, Queue<TopicReading> idle) {}

    /** @param from the region from which the servers are reached */
    public Servers(ForeshardConfiguration configuration, Region from) {
        this.configuration = configuration;
        this.from = from;
        this.brokers = RefusalCheck.ofKafka(configuration.kafka(), from, this::refused);
    }

    public ForeshardConfiguration configuration() {
        return configuration;
    }

    public Region from() {
        return from;
    }

    public Topology topology() {
        return configuration.toTopology();
    }

    /** Returns the name of a partition's region, which is empty if the partition has been removed from the configuration. */
    public String regionOf(String partition) {
        return configuration.partitions().values().stream()
                .filter(known -> known.id().name().equals(partition))
                .map(known -> known.region().name())
                .findFirst()
                .orElse("");
    }

    /** Lets {@link #etcd} pass without the steps, for the commands that {@code foreshard init} may need first, and for itself. */
    public Servers toleratingMissingSteps() {
        mustCheckSteps = false;
        return this;
    }

    /** @throws ControlPlaneException until etcd has shown once that it lacks no step of {@code foreshard init} */
    public EtcdClient etcd() {
        EtcdClient client = openEtcd();
        if (mustCheckSteps) {
            new StepRecord(client).requireAll();
            mustCheckSteps = false;
        }
        return client;
    }

    private synchronized EtcdClient openEtcd() {
        if (etcd == null) {
            EtcdOptions options = ConfiguredEtcd.options(configuration.etcd(), from);
            Duration timeout = Collections.max(List.of(options.callTimeout(), TIMEOUT));
            etcd = resources.add(EtcdClient.open(options.withCallTimeout(timeout)));
        }
        return etcd;
    }

    /** Reports refused connections to the listener instead of failing, so that the clients wait until their timeouts for a server that is starting. */
    public void waitAfterRefusals(Consumer<String> listener) {
        refusalListener = listener;
    }

    private void refused(RuntimeException failure) {
        Consumer<String> listener = refusalListener;
        if (listener == null) {
            throw failure;
        }
        listener.accept(String.valueOf(failure.getMessage()));
    }

    /** Returns the check that has to pass before a client of Kafka is created. */
    public RefusalCheck brokers() {
        return brokers;
    }

    public synchronized Admin admin() {
        if (admin == null) {
            brokers.requireListening();
            Map<String, Object> properties = new HashMap<>(configuration.kafka().clientProperties(from));
            properties.put("request.timeout.ms", String.valueOf(TIMEOUT.toMillis()));
            properties.put("default.api.timeout.ms", String.valueOf(TIMEOUT.toMillis()));
            Admin created = Admin.create(properties);
            resources.add(() -> created.close(Duration.ZERO));
            admin = created;
        }
        return admin;
    }

    /**
     * Returns a store whose calls fail if it is not the one that etcd knows, or if etcd cannot be asked.
     *
     * @throws OperationException if the configuration has no such partition
     */
    public AsyncPartitionStore store(PartitionId id) {
        return stores.computeIfAbsent(id, _ -> keepOpen(options(id)));
    }

    /** Returns whatever answers at the partition's address, for a caller that examines it itself. */
    public AsyncPartitionStore openUnverified(PartitionId id) {
        return unverifiedStores.computeIfAbsent(id, _ -> keepOpen(optionsUnverified(id)));
    }

    private AsyncPartitionStore keepOpen(PartitionOptions options) {
        AsyncPartitionStore store = openStores.add(open(options));
        store.ignoreSlots(partition(options.id()).ignoredSlots());
        return store;
    }

    /** Asks every store, for a command that should not begin unless it can use all of them. */
    public void requireAllStores() {
        configuration.partitions().keySet().forEach(id -> store(id).stamps().prove());
    }

    /** Asks a store, which stays open until the question has ended. */
    public <T> T ask(PartitionId id, Function<AsyncPartitionStore, T> question) {
        return whileOpen(() -> question.apply(store(id)));
    }

    /** As {@link #ask}, with the store of {@link #openUnverified}. */
    public <T> T askUnverified(PartitionId id, Function<AsyncPartitionStore, T> question) {
        if (refusalListener == null && !unverifiedStores.containsKey(id)) {
            requireListeningIfPostgres(optionsUnverified(id));
        }
        return whileOpen(() -> question.apply(openUnverified(id)));
    }

    /** PostgreSQL's pool connects from the moment it is opened, and closing it waits for the pause between two attempts. */
    private void requireListeningIfPostgres(PartitionOptions options) {
        if (options.kind() == PartitionOptions.Kind.POSTGRES) {
            RefusalCheck.ofPartition(options, this::refused).requireListening();
        }
    }

    private <T> T whileOpen(Supplier<T> work) {
        storesInUse.readLock().lock();
        try {
            return work.get();
        } finally {
            storesInUse.readLock().unlock();
        }
    }

    /** A store reads the default rule once. When a table group was adopted, all stores are therefore closed, and opened anew when they are needed. */
    public void follow(DefaultRule rule) {
        if (rule.tableGroups().equals(tableGroups)) {
            return;
        }
        storesInUse.writeLock().lock();
        try {
            openStores.close();
            openStores = resources.add(new Resources());
            stores.clear();
            unverifiedStores.clear();
            tableGroups = rule.tableGroups();
        } finally {
            storesInUse.writeLock().unlock();
        }
    }

    PartitionConfiguration partition(PartitionId id) {
        return configuration
                .partition(id)
                .orElseThrow(
                        () -> OperationException.refused("partition " + id + " is not in the configuration, which has "
                                + configuration.partitions().keySet()));
    }

    /** Opens a store for an operator; the caller closes it. */
    public static AsyncPartitionStore open(PartitionOptions options) {
        return PartitionStores.open(options.withMaximumConnections(2));
    }

    /** Returns how to reach a partition. Whatever is opened with these options is verified as the {@link #store} is. */
    public PartitionOptions options(PartitionId id) {
        return optionsUnverifiedIf(id, Tolerance.NEVER);
    }

    /** As {@link #options}, but a store that is tolerated only adds to the {@link #warnings}. */
    public PartitionOptions optionsUnverifiedIf(PartitionId id, Tolerance tolerance) {
        Supplier<EtcdClient> client = tolerance == Tolerance.NEVER ? this::etcd : this::etcdUnlessFailed;
        return guards.computeIfAbsent(
                        new GuardKey(id, tolerance),
                        _ -> resources.add(new OnDemandGuard(
                                partition(id), optionsUnverified(id), client, tolerance, warnings::add)))
                .options();
    }

    /** Returns how to reach whatever answers at the partition's address. */
    public PartitionOptions optionsUnverified(PartitionId id) {
        PartitionOptions options = ConfiguredPartitions.optionsUnverified(configuration, partition(id), from)
                .withTimeouts(PATIENT);
        options.reachability().checkWith(RefusalCheck.ofPartition(options, this::refused)::requireListening);
        return options;
    }

    /** Returns a sentence for each store that was used although it has not passed its examination. */
    public List<String> warnings() {
        return List.copyOf(warnings);
    }

    /** A command that can do without etcd waits for it once, and not for each partition. */
    private EtcdClient etcdUnlessFailed() {
        ControlPlaneException earlier = etcdFailure;
        if (earlier != null) {
            throw earlier;
        }
        try {
            var _ = etcd().revision();
            return etcd();
        } catch (ControlPlaneException e) {
            etcdFailure = e;
            throw e;
        }
    }

    /** Asks the cache of a region whether it works, and returns what was found. */
    public String askCache(CacheConfiguration cache) {
        return CacheCheck.ask(cache, from, PATIENT);
    }

    public Optional<ReadCounts> readCounts(ReadCounts.Kind kind, CacheConfiguration cache, Instant now) {
        return ReadCounts.read(kind, cache, from, now);
    }

    public void scan(Topic topic, Consumer<TopicReading> work) {
        boolean _ = read(topic, reading -> {
            work.accept(reading);
            return true;
        });
    }

    /** Lends a reader of the topic for the time of the work. */
    public <T> T read(Topic topic, Function<TopicReading, T> work) {
        brokers.requireListening();
        Readers pool = readers.computeIfAbsent(
                topic, _ -> new Readers(new Semaphore(MAX_READERS_PER_TOPIC), new ConcurrentLinkedQueue<>()));
        if (!pool.permits().tryAcquire()) {
            throw OperationException.unavailable(
                    MAX_READERS_PER_TOPIC + " others are reading " + topic.topicName() + " now; try again", null);
        }
        try {
            TopicReading reading = Objects.requireNonNullElseGet(
                    pool.idle().poll(), () -> resources.add(new TopicReading(configuration.kafka(), from, topic)));
            try {
                return work.apply(reading);
            } finally {
                pool.idle().add(reading);
            }
        } finally {
            pool.permits().release();
        }
    }

    /**
     * Returns when Kafka has acknowledged the records.
     *
     * @throws OperationException if it does not do so in time
     */
    public <T extends SpecificRecord> void publish(Topic topic, byte[] key, Class<T> type, List<T> values) {
        RecordCodec<T> codec = RecordCodec.of(type);
        String name = configuration.kafka().name(topic);
        ReliableProducer producer = producers.computeIfAbsent(topic, _ -> openProducer(name));
        try {
            if (!producer.awaitOpen(TIMEOUT)) {
                throw OperationException.unavailable(producer.obstacle(), null);
            }
            List<Future<?>> sent = new ArrayList<>();
            for (T value : values) {
                sent.add(producer.send(new ProducerRecord<>(name, key, codec.encode(value))));
            }
            for (Future<?> record : sent) {
                record.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw OperationException.unavailable("interrupted; it may have been sent", e);
        } catch (ExecutionException | TimeoutException e) {
            throw OperationException.unavailable(
                    "Kafka did not acknowledge it: " + MissingRight.explain(e, "Write"), e);
        }
    }

    private ReliableProducer openProducer(String topic) {
        brokers.requireListening();
        KafkaConfiguration kafka = configuration.kafka();
        Map<String, Object> properties = ProducerSettings.reliable(new HashMap<>(kafka.clientProperties(from)));
        properties.put("max.block.ms", "10000");
        return resources.add(new ReliableProducer(properties, kafka.name(Topic.SCHEMAS), List.of(topic)));
    }

    /** Closes the resource before the connections that were made so far. */
    public <T extends AutoCloseable> T keep(T resource) {
        return resources.add(resource);
    }

    @Override
    public void close() {
        resources.close();
    }
}
