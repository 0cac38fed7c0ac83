package io.foreshard.operations.kafka;

import com.google.common.collect.Comparators;
import io.foreshard.operations.Servers;
import io.foreshard.operations.Words;
import io.foreshard.schemas.codec.RecordCodec;
import io.foreshard.schemas.codec.Topic;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.avro.specific.SpecificRecord;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * The recent records of a topic, reduced to one value per key. It reads only when it is asked, and then only what is new. It knows what it has missed, so that
 * a part does not pass for the whole. Thread-safe.
 */
public final class TopicView<T extends SpecificRecord, V> {

    private final Servers servers;
    private final Topic topic;
    private final Class<T> type;
    private final Reduction<T, V> reduction;
    private final TopicTail tail;
    private final LatestValues<V> values;

    /** The next record of these Kafka partitions shows up to when records may have been skipped. */
    private final Set<Integer> partitionsAfterGap = new HashSet<>();

    private Instant missingUntil = Instant.MIN;
    private Instant latestUnreadable = Instant.MIN;

    /** Says what a view keeps of the records. */
    public interface Reduction<T, V> {

        /** Returns what is kept of a record, or empty if it is of no interest. */
        Optional<V> valueOf(T decoded, ConsumerRecord<byte[], byte[]> record);

        String keyOf(V value);

        /** A job that recovers publishes records again, so the one that is read later need not be the newer one. */
        boolean replaces(V added, V known);
    }

    /**
     * The limits of a view.
     *
     * @param recordsPerPartition how many records of each Kafka partition one call reads at most, the latest ones
     * @param keys how many values are kept, the latest ones
     */
    public record Bounds(long recordsPerPartition, int keys) {}

    /**
     * What a view holds at one time. Immutable.
     *
     * @param missingUntil up to when the bounds may have left records out; absent if they have not
     * @param gaps a sentence for each reason why the values are incomplete
     */
    public record Content<V>(List<V> values, @Nullable Instant missingUntil, List<String> gaps) {}

    public TopicView(Servers servers, Topic topic, Class<T> type, Reduction<T, V> reduction, Bounds bounds) {
        this.servers = servers;
        this.topic = topic;
        this.type = type;
        this.reduction = reduction;
        this.tail = new TopicTail(bounds.recordsPerPartition());
        this.values = new LatestValues<>(bounds.keys(), reduction::replaces);
    }

    /** @param since what was published earlier is forgotten, and a later call does not bring it back */
    public synchronized Content<V> read(Instant since) {
        values.removeBefore(since);
        servers.scan(topic, reading -> {
            RecordCodec<T> codec = RecordCodec.of(type, reading.schemas());
            tail.readNew(reading, since, () -> restart(reading.partitions()), record -> accept(record, codec));
        });
        partitionsAfterGap.clear();
        return new Content<>(values.list(), missingUntil.isBefore(since) ? null : missingUntil, gaps(since));
    }

    /** A skipped record may have replaced any of the values. */
    private void restart(List<TopicPartition> partitions) {
        values.clear();
        partitions.forEach(partition -> partitionsAfterGap.add(partition.partition()));
    }

    private void accept(ConsumerRecord<byte[], byte[]> record, RecordCodec<T> codec) {
        Instant published = Instant.ofEpochMilli(record.timestamp());
        if (partitionsAfterGap.remove(record.partition())) {
            noteMissing(published);
        }
        codec.tryDecode(record.value(), record.headers())
                .ifDecodedOrElse(
                        decoded -> reduction.valueOf(decoded, record).ifPresent(value -> keep(value, published)),
                        rejected -> latestUnreadable = Comparators.max(latestUnreadable, published));
    }

    private void keep(V value, Instant published) {
        values.add(reduction.keyOf(value), published, value).ifPresent(this::noteMissing);
    }

    private void noteMissing(Instant until) {
        missingUntil = Comparators.max(missingUntil, until);
    }

    private List<String> gaps(Instant since) {
        String subject = "The topic " + servers.configuration().kafka().name(topic);
        List<String> gaps = new ArrayList<>();
        if (!missingUntil.isBefore(since)) {
            gaps.add(subject + " has too many records, so some from before " + Words.time(missingUntil)
                    + " are left out.");
        }
        if (!latestUnreadable.isBefore(since)) {
            gaps.add(subject + " has records that cannot be decoded, the latest from " + Words.time(latestUnreadable)
                    + ".");
        }
        return List.copyOf(gaps);
    }
}
