package io.foreshard.benchmarks.growth;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.schemas.codec.Topic;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/** Measures what compaction would leave of the compacted topics. Their files would say little, since Kafka compacts them only hours later. For one thread. */
final class CompactedTopics implements AutoCloseable {
    private static final Duration POLL = Duration.ofMillis(200);
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final KafkaConsumer<byte[], byte[]> consumer;

    /** The size of the latest record, by topic and key. */
    private final Map<String, Map<String, Integer>> sizes = new TreeMap<>();

    CompactedTopics(ForeshardConfiguration configuration) {
        Map<String, Object> properties = new HashMap<>(configuration
                .kafka()
                .clientProperties(configuration.controlPlaneRegions().get(0)));
        consumer = new KafkaConsumer<>(properties, new ByteArrayDeserializer(), new ByteArrayDeserializer());
        Set<String> existing = consumer.listTopics(TIMEOUT).keySet();
        Arrays.stream(Topic.values())
                .filter(Topic::compacted)
                .map(configuration.kafka()::name)
                .filter(existing::contains)
                .forEach(topic -> sizes.put(topic, new HashMap<>()));
        Set<TopicPartition> partitions = sizes.keySet().stream()
                .flatMap(topic -> consumer.partitionsFor(topic, TIMEOUT).stream())
                .map(info -> new TopicPartition(info.topic(), info.partition()))
                .collect(Collectors.toSet());
        consumer.assign(partitions);
        consumer.seekToBeginning(partitions);
    }

    /** Reads what has been written since the last call, and returns the bytes of each topic's latest keys and values. */
    Map<String, Long> liveBytes() {
        Map<TopicPartition, Long> ends = consumer.endOffsets(consumer.assignment(), TIMEOUT);
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (ends.entrySet().stream().anyMatch(end -> consumer.position(end.getKey(), TIMEOUT) < end.getValue())) {
            if (System.nanoTime() - deadline > 0) {
                throw new IllegalStateException("could not read the compacted topics up to " + ends);
            }
            consumer.poll(POLL).forEach(this::note);
        }
        Map<String, Long> bytes = new TreeMap<>();
        sizes.forEach((topic, byKey) -> bytes.put(
                topic, byKey.values().stream().mapToLong(Integer::longValue).sum()));
        return bytes;
    }

    private void note(ConsumerRecord<byte[], byte[]> message) {
        Map<String, Integer> byKey = Objects.requireNonNull(sizes.get(message.topic()));
        String key = new String(message.key(), ISO_8859_1);
        if (message.value() == null) {
            byKey.remove(key);
        } else {
            byKey.put(key, message.key().length + message.value().length);
        }
    }

    @Override
    public void close() {
        consumer.close();
    }
}
