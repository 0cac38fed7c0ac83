package io.foreshard.operations.kafka;

import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;

/** Remembers how far a topic has been read, so that each call reads only what is new. Not thread-safe. */
public final class TopicTail {

    private final long maxRecords;
    private Offsets next = Offsets.NONE;

    /** @param maxRecords how many records of each Kafka partition one call reads at most, the latest ones */
    public TopicTail(long maxRecords) {
        this.maxRecords = maxRecords;
    }

    /**
     * Passes on the records that no earlier call has passed on, also if one has failed halfway.
     *
     * @param since earlier records are skipped
     * @param onGap is called first if later ones are skipped too, because there are too many
     */
    public void readNew(
            TopicReading reading, Instant since, Runnable onGap, Consumer<ConsumerRecord<byte[], byte[]>> reader) {
        Offsets.Range existing = reading.rangeSince(reading.partitions(), since);
        Offsets.Range unread = existing.from().notBefore(next).until(existing.to());
        Offsets.Range latest = unread.latest(maxRecords);
        if (latest.size() < unread.size()) {
            onGap.run();
        }
        Map<TopicPartition, Long> reached = new HashMap<>(latest.from().byPartition());
        try {
            reading.read(latest, record -> {
                reader.accept(record);
                reached.put(new TopicPartition(record.topic(), record.partition()), record.offset() + 1);
            });
            reached.putAll(latest.to().byPartition());
        } finally {
            next = new Offsets(reached);
        }
    }
}
