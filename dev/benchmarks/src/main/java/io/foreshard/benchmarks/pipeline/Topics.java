package io.foreshard.benchmarks.pipeline;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.core.TimeScale;
import io.foreshard.schemas.AccessEvent;
import io.foreshard.schemas.CustomerQuery;
import io.foreshard.schemas.QueryKind;
import io.foreshard.schemas.codec.RecordCodec;
import io.foreshard.schemas.codec.Topic;
import io.foreshard.schemas.topics.ProducerSettings;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.Callback;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** All topics of one job, under a prefix of their own. Records are stamped by the broker. Not thread-safe. */
final class Topics implements AutoCloseable {

    static final int PARTITIONS = 4;

    private final String prefix;
    private final Encoding encoding;
    private final String accessLogs;
    private final String bootstrapServers;
    private final KafkaProducer<byte[], byte[]> producer;
    private final AtomicReference<Exception> failure = new AtomicReference<>();
    private final Callback written = (_, problem) -> {
        if (problem != null) {
            failure.set(problem);
        }
    };

    /** Creates them. */
    Topics(String bootstrapServers, String prefix, Encoding encoding) throws Exception {
        this.encoding = encoding;
        this.prefix = prefix;
        this.accessLogs = name(Topic.ACCESS_LOGS);
        this.bootstrapServers = bootstrapServers;
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", bootstrapServers))) {
            List<NewTopic> topics =
                    Arrays.stream(Topic.values()).map(this::described).toList();
            admin.createTopics(topics).all().get();
        }
        producer = new KafkaProducer<>(
                ProducerSettings.reliable(
                        Map.of("bootstrap.servers", bootstrapServers, "linger.ms", "20", "batch.size", "131072")),
                new ByteArraySerializer(),
                new ByteArraySerializer());
    }

    private NewTopic described(Topic topic) {
        String cleanup = topic.compacted() ? "compact" : "delete";
        return new NewTopic(name(topic), partitions(topic), (short) 1)
                .configs(Map.of("message.timestamp.type", "LogAppendTime", "cleanup.policy", cleanup));
    }

    private static int partitions(Topic topic) {
        return topic.compacted() ? 1 : PARTITIONS;
    }

    String name(Topic topic) {
        return prefix + topic.topicName();
    }

    /** Of a job on these topics. */
    ForeshardConfiguration configuration(int parallelism, TimeScale scale, Map<String, String> settings) {
        return PipelineJobs.configuration(bootstrapServers, prefix, parallelism, scale, settings);
    }

    /** Writes one access without waiting. */
    void send(AccessEvent event) {
        var _ = producer.send(record(event), written);
    }

    /** Writes one access without waiting; {@code appended} is called by a thread of Kafka's client. */
    void send(AccessEvent event, Consumer<RecordMetadata> appended) {
        var _ = producer.send(record(event), (metadata, problem) -> {
            written.onCompletion(metadata, problem);
            if (problem == null) {
                appended.accept(metadata);
            }
        });
    }

    private ProducerRecord<byte[], byte[]> record(AccessEvent event) {
        return new ProducerRecord<>(accessLogs, event.getCustomerId().getBytes(UTF_8), encoding.encode(event));
    }

    /** Writes one access to each Kafka partition: event time passes. */
    void sendToAll(AccessEvent event) {
        for (int partition = 0; partition < PARTITIONS; partition++) {
            sendTo(partition, event);
        }
    }

    void sendTo(int partition, AccessEvent event) {
        var _ = producer.send(new ProducerRecord<>(accessLogs, partition, null, encoding.encode(event)), written);
    }

    /** Asks the jobs about a customer, whose id is also that of the query. */
    void sendQuery(String customer) {
        CustomerQuery query =
                new CustomerQuery(customer, QueryKind.EXPLAIN, customer, AccessLoad.ITEM, System.currentTimeMillis());
        byte[] value = RecordCodec.of(CustomerQuery.class).encode(query);
        var _ = producer.send(new ProducerRecord<>(name(Topic.CUSTOMER_QUERIES), value), written);
    }

    /** Waits until Kafka has all that was written. */
    void flush() throws Exception {
        producer.flush();
        Exception problem = failure.get();
        if (problem != null) {
            throw problem;
        }
    }

    /** Reads all records that stand in a topic now. */
    void readAll(Topic topic, Consumer<ConsumerRecord<byte[], byte[]>> reader) {
        try (KafkaConsumer<byte[], byte[]> consumer = consumer()) {
            List<TopicPartition> partitions = partitionsOf(topic);
            consumer.assign(partitions);
            consumer.seekToBeginning(partitions);
            Map<TopicPartition, Long> ends = consumer.endOffsets(partitions);
            while (partitions.stream()
                    .anyMatch(partition -> consumer.position(partition) < ends.getOrDefault(partition, 0L))) {
                consumer.poll(Duration.ofSeconds(1)).forEach(reader);
            }
        }
    }

    private List<TopicPartition> partitionsOf(Topic topic) {
        return IntStream.range(0, partitions(topic))
                .mapToObj(partition -> new TopicPartition(name(topic), partition))
                .toList();
    }

    /** How many records stand in a topic. */
    long records(Topic topic) {
        try (KafkaConsumer<byte[], byte[]> consumer = consumer()) {
            return consumer.endOffsets(partitionsOf(topic)).values().stream().reduce(0L, Long::sum);
        }
    }

    private KafkaConsumer<byte[], byte[]> consumer() {
        return new KafkaConsumer<>(
                Map.of("bootstrap.servers", bootstrapServers),
                new ByteArrayDeserializer(),
                new ByteArrayDeserializer());
    }

    @Override
    public void close() {
        producer.close(Duration.ofSeconds(5));
    }
}
