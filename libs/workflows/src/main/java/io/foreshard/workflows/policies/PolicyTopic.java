package io.foreshard.workflows.policies;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import io.foreshard.configuration.KafkaConfiguration;
import io.foreshard.core.Region;
import io.foreshard.core.policy.PolicyVersion;
import io.foreshard.core.policy.PublishedPolicies;
import io.foreshard.runtime.CurrentTask;
import io.foreshard.schemas.PlacementPolicy;
import io.foreshard.schemas.codec.SchemaDirectory;
import io.foreshard.schemas.codec.SchemaUnavailableException;
import io.foreshard.schemas.codec.Topic;
import io.foreshard.schemas.topics.MissingRight;
import io.foreshard.schemas.topics.ProducerSettings;
import io.foreshard.schemas.topics.ReliableProducer;
import io.foreshard.schemas.topics.TopicChecks;
import io.foreshard.schemas.topics.TopicFollower;
import io.foreshard.schemas.topics.TopicHandler;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.jspecify.annotations.Nullable;

/**
 * The topic {@code placement-policies}. It is small and always read whole, so a reader cannot mix it up with a lost topic of the same name. Thread-safe; calls
 * block, and throw a {@link KafkaException} if they fail.
 */
public final class PolicyTopic implements AutoCloseable {

    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final Duration POLL = Duration.ofMillis(200);

    private final Map<String, String> client;
    private final String topic;
    private final String schemasTopic;
    private final SchemaDirectory schemas;
    private final PolicyMessages messages;
    private volatile @Nullable KafkaConsumer<byte[], byte[]> consumer;
    private Map<TopicPartition, Long> readUpTo = Map.of();
    private boolean closed;

    /** @param unreadable a line for each record that no process can use */
    public record Content(PublishedPolicies policies, List<String> unreadable) {}

    /** Connects to nothing yet. */
    public PolicyTopic(KafkaConfiguration kafka, Region from) {
        this.client = kafka.clientProperties(from);
        this.topic = kafka.name(Topic.PLACEMENT_POLICIES);
        this.schemasTopic = kafka.name(Topic.SCHEMAS);
        this.schemas = new SchemaDirectory(client, schemasTopic, TIMEOUT);
        this.messages = new PolicyMessages(schemas);
    }

    /** Returns at least what the topic held when the call began. */
    public synchronized Content read() {
        return ask(reader -> {
            Map<TopicPartition, Long> ends = ends(reader);
            Content content = messages.decode(records(reader, ends));
            readUpTo = ends;
            return content;
        });
    }

    /** Returns whether the topic ends elsewhere than at the last {@link #read}, or has failed since. */
    synchronized boolean hasChanged() {
        return !ask(this::ends).equals(readUpTo);
    }

    /**
     * Waits for new records until the thread is interrupted. It has its own consumer, because the requests of a {@link #read} would queue behind a fetch that
     * Kafka holds.
     *
     * @param onChange is called for each record, and whenever one may have been missed
     */
    void watch(Runnable onChange) {
        var subject = new TopicFollower.Subject<>(client, topic, PlacementPolicy.class, Duration.ZERO);
        new TopicFollower<>(subject, schemas, new ChangeSignal(onChange), InstantSource.system())
                .runObserved(CurrentTask::reportProgress, CurrentTask::reportFailure);
    }

    private record ChangeSignal(Runnable onChange) implements TopicHandler<PlacementPolicy> {
        @Override
        public void begin() {
            onChange.run();
        }

        @Override
        public void accept(PlacementPolicy policy) {
            onChange.run();
        }

        @Override
        public void removed(byte[] key) {
            onChange.run();
        }
    }

    void reportUnlessCompacted() {
        TopicChecks.reportUnlessCompacted(client, topic, TIMEOUT);
    }

    private Map<TopicPartition, Long> ends(KafkaConsumer<byte[], byte[]> reader) {
        List<TopicPartition> partitions = reader.partitionsFor(topic).stream()
                .map(info -> new TopicPartition(topic, info.partition()))
                .toList();
        if (partitions.isEmpty()) {
            throw new KafkaException("it does not exist; run foreshard init");
        }
        if (!reader.assignment().equals(Set.copyOf(partitions))) {
            reader.assign(partitions);
        }
        return reader.endOffsets(partitions);
    }

    /** A name can occur in several partitions after the topic has grown, so their records are merged by time. */
    private static List<ConsumerRecord<byte[], byte[]>> records(
            KafkaConsumer<byte[], byte[]> reader, Map<TopicPartition, Long> ends) {
        Map<Integer, List<ConsumerRecord<byte[], byte[]>>> byPartition = new TreeMap<>();
        reader.beginningOffsets(ends.keySet()).forEach(reader::seek);
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (ends.entrySet().stream().anyMatch(end -> reader.position(end.getKey()) < end.getValue())) {
            if (System.nanoTime() - deadline > 0) {
                throw new org.apache.kafka.common.errors.TimeoutException(
                        "no record came for " + TIMEOUT.toSeconds() + " s");
            }
            for (ConsumerRecord<byte[], byte[]> record : reader.poll(POLL)) {
                byPartition
                        .computeIfAbsent(record.partition(), first -> new ArrayList<>())
                        .add(record);
                deadline = System.nanoTime() + TIMEOUT.toNanos();
            }
        }
        Comparator<ConsumerRecord<byte[], byte[]>> byTime = Comparator.comparingLong(ConsumerRecord::timestamp);
        return Lists.newArrayList(Iterables.mergeSorted(byPartition.values(), byTime));
    }

    /** A consumer that has failed is replaced, because it may remember a cluster that has lost its data. */
    private <T> T ask(Function<KafkaConsumer<byte[], byte[]>, T> question) {
        try {
            return question.apply(connected());
        } catch (KafkaException | SchemaUnavailableException e) {
            disconnect();
            throw new KafkaException("topic '" + topic + "' cannot be read: " + MissingRight.explain(e, "Read"), e);
        }
    }

    private KafkaConsumer<byte[], byte[]> connected() {
        if (closed) {
            throw new KafkaException("its reader is closed");
        }
        KafkaConsumer<byte[], byte[]> reader = consumer;
        if (reader == null) {
            Map<String, Object> properties = TopicFollower.properties(client);
            properties.put(ConsumerConfig.FETCH_MIN_BYTES_CONFIG, 1);
            properties.put(ConsumerConfig.DEFAULT_API_TIMEOUT_MS_CONFIG, (int) TIMEOUT.toMillis());
            reader = new KafkaConsumer<>(properties, new ByteArrayDeserializer(), new ByteArrayDeserializer());
            consumer = reader;
        }
        return reader;
    }

    private void disconnect() {
        KafkaConsumer<byte[], byte[]> reader = consumer;
        consumer = null;
        readUpTo = Map.of();
        if (reader != null) {
            reader.close(CloseOptions.timeout(Duration.ZERO));
        }
    }

    /** Returns when Kafka has the versions. Each call has a new producer, which also publishes the schemas again if Kafka has lost them. */
    public void publish(List<PolicyVersion> versions) {
        if (versions.isEmpty()) {
            return;
        }
        Map<String, Object> properties = ProducerSettings.reliable(client);
        properties.put(ProducerConfig.MAX_BLOCK_MS_CONFIG, TIMEOUT.toMillis());
        try (ReliableProducer producer = new ReliableProducer(properties, schemasTopic, List.of(topic))) {
            if (!producer.awaitOpen(TIMEOUT.multipliedBy(2))) {
                throw new KafkaException(producer.obstacle());
            }
            List<Future<?>> sent = new ArrayList<>();
            versions.forEach(version -> sent.add(producer.send(messages.encode(topic, version))));
            for (Future<?> record : sent) {
                record.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            }
        } catch (InterruptedException e) {
            throw new InterruptException(e);
        } catch (ExecutionException | TimeoutException e) {
            throw new KafkaException(
                    "topic '" + topic + "' did not acknowledge the policies: " + MissingRight.explain(e, "Write"), e);
        }
    }

    /** Also ends a read that is under way. */
    @Override
    public void close() {
        Optional.ofNullable(consumer).ifPresent(KafkaConsumer::wakeup);
        synchronized (this) {
            closed = true;
            try (schemas) {
                disconnect();
            }
        }
    }
}
