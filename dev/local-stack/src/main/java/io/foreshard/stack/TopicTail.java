package io.foreshard.stack;

import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.runtime.DaemonThreads;
import io.foreshard.schemas.codec.RecordCodec;
import io.foreshard.schemas.codec.SchemaDirectory;
import io.foreshard.schemas.codec.Topic;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.avro.specific.SpecificRecord;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.WakeupException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/** Reads one topic from its start in a thread of its own and hands each record on, until closed. */
public final class TopicTail<T extends SpecificRecord> implements AutoCloseable {

    private static final Duration POLL = Duration.ofMillis(200);
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final KafkaConsumer<byte[], byte[]> consumer;
    private final Thread thread;
    private volatile boolean closed;

    public TopicTail(ForeshardConfiguration configuration, Topic topic, Class<T> type, Consumer<T> sink) {
        this(configuration, Map.of(), topic, type, sink);
    }

    /** @param settings of the consumer, beside those of the configuration */
    public TopicTail(
            ForeshardConfiguration configuration,
            Map<String, String> settings,
            Topic topic,
            Class<T> type,
            Consumer<T> sink) {
        Map<String, Object> properties = new HashMap<>(configuration
                .kafka()
                .clientProperties(configuration.controlPlaneRegions().get(0)));
        SchemaDirectory schemas =
                new SchemaDirectory(properties, configuration.kafka().name(Topic.SCHEMAS), TIMEOUT);
        properties.putAll(settings);
        this.consumer = new KafkaConsumer<>(properties, new ByteArrayDeserializer(), new ByteArrayDeserializer());
        String name = configuration.kafka().name(topic);
        List<TopicPartition> partitions = consumer.partitionsFor(name, TIMEOUT).stream()
                .map(info -> new TopicPartition(name, info.partition()))
                .toList();
        consumer.assign(partitions);
        consumer.seekToBeginning(partitions);
        this.thread = DaemonThreads.start("tail-" + topic.topicName(), () -> read(schemas, type, sink));
    }

    private void read(SchemaDirectory schemas, Class<T> type, Consumer<T> sink) {
        RecordCodec<T> codec = RecordCodec.of(type, schemas);
        try (consumer;
                schemas) {
            while (!closed) {
                for (ConsumerRecord<byte[], byte[]> message : consumer.poll(POLL)) {
                    codec.tryDecode(message.value(), message.headers()).ifDecodedOrElse(sink, rejected -> {});
                }
            }
        } catch (WakeupException e) {
            if (!closed) {
                throw e;
            }
        }
    }

    @Override
    public void close() {
        closed = true;
        consumer.wakeup();
        try {
            thread.join(TIMEOUT.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
