package io.foreshard.operations.kafka;

import io.foreshard.configuration.KafkaConfiguration;
import io.foreshard.core.Region;
import io.foreshard.operations.OperationException;
import io.foreshard.schemas.codec.RecordCodec;
import io.foreshard.schemas.codec.SchemaDirectory;
import io.foreshard.schemas.codec.SchemaSource;
import io.foreshard.schemas.codec.Topic;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.apache.avro.specific.SpecificRecord;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.internals.BuiltInPartitioner;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/** Reads a topic without a consumer group. Where records have been deleted meanwhile, it continues with the next ones. For one thread at a time. */
public final class TopicReading implements AutoCloseable {

    private static final Duration POLL = Duration.ofMillis(200);
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    /** A read from another offset has to wait for the fetch that is under way. */
    private static final int MAX_FETCH_WAIT_MILLIS = 100;

    private final String topic;
    private final SchemaDirectory schemas;
    private final KafkaConsumer<byte[], byte[]> consumer;

    public TopicReading(KafkaConfiguration kafka, Region from, Topic topic) {
        Map<String, Object> properties = properties(kafka, from);
        this.topic = kafka.name(topic);
        this.schemas = new SchemaDirectory(properties, kafka.name(Topic.SCHEMAS), TIMEOUT);
        this.consumer = new KafkaConsumer<>(properties, new ByteArrayDeserializer(), new ByteArrayDeserializer());
    }

    public static Map<String, Object> properties(KafkaConfiguration kafka, Region from) {
        Map<String, Object> properties = new HashMap<>(kafka.clientProperties(from));
        properties.put("enable.auto.commit", false);
        properties.put("allow.auto.create.topics", false);
        properties.put("auto.offset.reset", "earliest");
        properties.put("fetch.max.wait.ms", MAX_FETCH_WAIT_MILLIS);
        properties.put("default.api.timeout.ms", String.valueOf(TIMEOUT.toMillis()));
        return properties;
    }

    public SchemaSource schemas() {
        return schemas;
    }

    /** Returns a reader that passes on the value of each record, or a line about why it has none. */
    public <T extends SpecificRecord> Consumer<ConsumerRecord<byte[], byte[]>> decoding(
            Class<T> type, Consumer<T> onValue, Consumer<String> onUnreadable) {
        RecordCodec<T> codec = RecordCodec.of(type, schemas);
        return record -> codec.tryDecode(record.value(), record.headers())
                .ifDecodedOrElse(onValue, rejected -> onUnreadable.accept("unreadable: " + rejected.detail()));
    }

    /** Passes on all existing records. */
    public void all(Consumer<ConsumerRecord<byte[], byte[]>> reader) {
        since(Instant.EPOCH, Long.MAX_VALUE, reader);
    }

    /**
     * Passes on existing records from a time on.
     *
     * @param limit how many of each Kafka partition at most, the latest ones
     */
    public void since(Instant begin, long limit, Consumer<ConsumerRecord<byte[], byte[]>> reader) {
        read(rangeSince(partitions(), begin).latest(limit), reader);
    }

    /** Passes on all existing records of the Kafka partition that holds this key. */
    public void partitionOf(byte[] key, Consumer<ConsumerRecord<byte[], byte[]>> reader) {
        List<TopicPartition> one = List.of(partitionOf(key));
        read(rangeSince(one, Instant.EPOCH), reader);
    }

    /** Makes {@link #poll} pass on the records that are written from now on to the Kafka partition that holds this key. */
    public void seekToEndOf(byte[] key) {
        seek(ends(List.of(partitionOf(key))).byPartition());
    }

    /** Makes {@link #poll} pass on all records that are written from now on. */
    public void seekToEnd() {
        seek(ends(partitions()).byPartition());
    }

    /** Passes on the next records; waits a moment if there are none. */
    public void poll(Consumer<ConsumerRecord<byte[], byte[]>> reader) {
        consumer.poll(POLL).forEach(reader);
    }

    /** Polls until the condition holds, and returns whether it did so in time. */
    public boolean pollUntil(
            BooleanSupplier condition, Duration timeout, Consumer<ConsumerRecord<byte[], byte[]>> reader) {
        long deadline = System.nanoTime() + timeout.toNanos();
        while (!condition.getAsBoolean() && System.nanoTime() - deadline < 0) {
            poll(reader);
        }
        return condition.getAsBoolean();
    }

    /** Passes on every record that is written after {@code started} was called, until the thread is interrupted. */
    public void follow(Runnable started, Consumer<ConsumerRecord<byte[], byte[]>> reader) {
        seekToEnd();
        started.run();
        while (!Thread.currentThread().isInterrupted()) {
            poll(reader);
        }
    }

    public List<TopicPartition> partitions() {
        int count = consumer.partitionsFor(topic).size();
        if (count == 0) {
            throw OperationException.unavailable("topic '" + topic + "' does not exist; run foreshard init", null);
        }
        return IntStream.range(0, count)
                .mapToObj(number -> new TopicPartition(topic, number))
                .toList();
    }

    public TopicPartition partitionOf(byte[] key) {
        return new TopicPartition(
                topic, BuiltInPartitioner.partitionForKey(key, partitions().size()));
    }

    public Offsets ends(List<TopicPartition> partitions) {
        consumer.assign(partitions); // the consumer logs a warning for the end of every partition that it does not have
        return new Offsets(consumer.endOffsets(partitions));
    }

    /** Returns the existing records from a time on. The end is asked for first, since a record that arrives between the two questions may be older. */
    public Offsets.Range rangeSince(List<TopicPartition> partitions, Instant begin) {
        Offsets end = ends(partitions);
        return offsetsAt(partitions, begin).notAfter(end).until(end);
    }

    /** Returns the offsets of the first records from this time on, or the end where there is none. */
    public Offsets offsetsAt(List<TopicPartition> partitions, Instant time) {
        if (!time.isAfter(Instant.EPOCH)) {
            consumer.assign(partitions);
            return new Offsets(consumer.beginningOffsets(partitions));
        }
        Map<TopicPartition, Long> offsets = new HashMap<>(ends(partitions).byPartition());
        Map<TopicPartition, Long> times = new HashMap<>();
        partitions.forEach(one -> times.put(one, time.toEpochMilli()));
        consumer.offsetsForTimes(times).forEach((one, found) -> {
            if (found != null) {
                offsets.put(one, found.offset());
            }
        });
        return new Offsets(offsets);
    }

    /** Passes on the records of a range, and no others. */
    public void read(Offsets.Range range, Consumer<ConsumerRecord<byte[], byte[]>> reader) {
        Set<TopicPartition> unread = new HashSet<>(range.nonEmpty());
        Map<TopicPartition, Long> starts = new HashMap<>(range.from().byPartition());
        starts.keySet().retainAll(unread);
        seek(starts);
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (!unread.isEmpty()) {
            ConsumerRecords<byte[], byte[]> records = consumer.poll(POLL);
            for (TopicPartition partition : List.copyOf(unread)) {
                long end = range.to().of(partition);
                records.records(partition).stream()
                        .filter(record -> record.offset() < end)
                        .forEach(reader);
                if (consumer.position(partition) >= end) {
                    unread.remove(partition);
                    consumer.pause(List.of(partition));
                }
            }
            if (!records.isEmpty()) {
                deadline = System.nanoTime() + TIMEOUT.toNanos();
            } else if (!unread.isEmpty() && System.nanoTime() - deadline > 0) {
                throw new TimeoutException("no record of topic '" + topic + "' came for " + TIMEOUT.toSeconds() + " s");
            }
        }
    }

    private void seek(Map<TopicPartition, Long> offsets) {
        consumer.assign(offsets.keySet());
        consumer.resume(offsets.keySet());
        offsets.forEach(consumer::seek);
    }

    @Override
    public void close() {
        try (schemas) {
            consumer.close();
        }
    }
}
