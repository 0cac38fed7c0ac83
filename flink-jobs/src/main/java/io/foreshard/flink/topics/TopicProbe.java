package io.foreshard.flink.topics;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.foreshard.core.StableHash;
import java.io.Serializable;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndTimestamp;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/**
 * Asks Kafka what one topic still holds, from a task of a job. Immutable; calls block, and fail the task if Kafka does not answer.
 *
 * @param topic its name in Kafka
 */
public record TopicProbe(Map<String, String> clientProperties, String topic) implements Serializable {

    private static final Duration POLL = Duration.ofMillis(200);
    private static final Duration MAX_SILENCE = Duration.ofMinutes(1);

    /** @param millis the time of the record at that offset, or the present if there is none */
    record Beginning(long offset, long millis) {}

    Beginning beginningOf(TopicPartition partition) {
        try (KafkaConsumer<byte[], byte[]> consumer = open()) {
            long offset =
                    requireNonNull(consumer.beginningOffsets(List.of(partition)).get(partition));
            return new Beginning(
                    offset,
                    Optional.ofNullable(consumer.offsetsForTimes(Map.of(partition, 0L))
                                    .get(partition))
                            .map(OffsetAndTimestamp::timestamp)
                            .orElseGet(System::currentTimeMillis));
        }
    }

    /** Whether a record is missing between this offset and the partition's end. */
    boolean lacksRecordsFrom(TopicPartition partition, long offset) {
        try (KafkaConsumer<byte[], byte[]> consumer = open()) {
            long[] count = {0};
            return read(consumer, partition, offset, record -> count[0]++) > offset + count[0];
        }
    }

    /** Reads the whole topic, and returns whether it has any record of a key. That takes 8 bytes per record. */
    public Predicate<byte[]> keys() {
        LongStream.Builder hashes = LongStream.builder();
        try (KafkaConsumer<byte[], byte[]> consumer = open()) {
            for (var info : consumer.partitionsFor(topic)) {
                long unused = read(consumer, new TopicPartition(topic, info.partition()), 0, record -> {
                    if (record.key() != null) {
                        hashes.add(hash(record.key()));
                    }
                });
            }
        }
        long[] sorted = hashes.build().sorted().toArray();
        return key -> Arrays.binarySearch(sorted, hash(key)) >= 0;
    }

    private static long hash(byte[] key) {
        return StableHash.of(new String(key, UTF_8));
    }

    /** Reads at least up to the present end, and returns the offset that it has reached. */
    private long read(
            KafkaConsumer<byte[], byte[]> consumer,
            TopicPartition partition,
            long from,
            Consumer<ConsumerRecord<byte[], byte[]>> reader) {
        consumer.assign(List.of(partition));
        long end = requireNonNull(consumer.endOffsets(List.of(partition)).get(partition));
        consumer.seek(partition, from);
        long position = from;
        long advancedNanos = System.nanoTime();
        while (position < end) {
            consumer.poll(POLL).forEach(reader);
            if (consumer.position(partition) != position) {
                position = consumer.position(partition);
                advancedNanos = System.nanoTime();
            } else if (System.nanoTime() - advancedNanos > MAX_SILENCE.toNanos()) {
                throw new TimeoutException(
                        "no record of topic '" + topic + "' came for " + MAX_SILENCE.toSeconds() + " s");
            }
        }
        return position;
    }

    private KafkaConsumer<byte[], byte[]> open() {
        Map<String, Object> properties = new HashMap<>(clientProperties);
        properties.put("enable.auto.commit", false);
        properties.put("allow.auto.create.topics", false);
        properties.put("auto.offset.reset", "earliest");
        properties.put("metric.reporters", "");
        return new KafkaConsumer<>(properties, new ByteArrayDeserializer(), new ByteArrayDeserializer());
    }
}
