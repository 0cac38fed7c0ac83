package io.foreshard.sidecar.changes;

import io.foreshard.core.PartitionId;
import io.foreshard.core.access.Staleness;
import io.foreshard.schemas.codec.SchemaSource;
import io.foreshard.schemas.topics.TopicFollower;
import io.foreshard.sidecar.items.RegionalCache;
import io.foreshard.sidecar.regional.InvalidationProgress;
import io.foreshard.sidecar.regional.StandingIndex;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies every change to the region's Redis, and stores there how far it has come. Any sidecar can therefore trust a copy that is older than its own memory.
 * One elected sidecar per region does this, and its successor continues at the stored offsets. Safety does not rest on the election, because each batch compares
 * the stored progress. Thread-safe; blocks.
 */
public final class CacheInvalidator implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(CacheInvalidator.class);
    private static final Duration ASK_TIMEOUT = Duration.ofSeconds(5);

    private static final int MAX_BATCHES_PER_CALL = 50;

    private final Map<String, Object> properties;
    private final String topic;
    private final StandingIndex index;
    private final Set<PartitionId> nearby;
    private final ChangeReader reader;
    private @Nullable Term term;

    /** @param nearby the partitions of this region */
    public CacheInvalidator(
            Map<String, String> client,
            String topic,
            StandingIndex index,
            Set<PartitionId> nearby,
            Duration stalenessBound,
            SchemaSource schemas,
            InstantSource clock) {
        this.properties = ChangeReader.consumerProperties(client, stalenessBound);
        this.topic = topic;
        this.index = index;
        this.nearby = Set.copyOf(nearby);
        this.reader = new ChangeReader(schemas, Staleness.clockSkew(stalenessBound), clock);
    }

    /** Applies the changes that have arrived, and waits if there are none. After any failure, the next call begins anew from what Redis has stored. */
    public synchronized void follow(Duration maxWait) throws IOException {
        boolean continues = false;
        try {
            Term current = term;
            if (current == null) {
                current = new Term(index.progress());
                term = current;
                current.seek();
            }
            continues = current.applyBatches(maxWait);
        } finally {
            if (!continues) {
                close();
            }
        }
    }

    /** Gives the connections to Kafka up until the next call of {@link #follow}. */
    @Override
    public synchronized void close() {
        Term ended = term;
        term = null;
        if (ended != null) {
            try {
                ended.consumer.close(CloseOptions.timeout(Duration.ZERO));
            } catch (KafkaException e) {
                LOG.debug("a consumer was not closed in order", e);
            }
        }
    }

    /** An offset alone would also fit a topic that was truncated or created anew. */
    private static String identity(ConsumerRecord<byte[], byte[]> changed) {
        return changed.offset() + " " + changed.timestamp() + " " + Arrays.hashCode(changed.value());
    }

    /** An unbroken sequence of batches. */
    private final class Term implements ChangeReader.Follower {
        private final KafkaConsumer<byte[], byte[]> consumer =
                new KafkaConsumer<>(properties, new ByteArrayDeserializer(), new ByteArrayDeserializer());
        private final InvalidationProgress progress;
        private final List<StandingIndex.Change> changes = new ArrayList<>();

        /** The record that each stream has to begin with, which is the last one that was applied. */
        private final Map<Integer, String> expected = new HashMap<>();

        private int streams;
        private boolean hasTopicGrown;
        private boolean isBehind;

        Term(InvalidationProgress progress) {
            this.progress = progress;
        }

        void seek() {
            List<TopicPartition> partitions = TopicFollower.partitions(consumer, topic);
            streams = partitions.size();
            boolean isSameSpread = progress.spreadOver(streams);
            consumer.assign(partitions);
            Map<TopicPartition, Long> beginnings = consumer.beginningOffsets(partitions, ASK_TIMEOUT);
            consumer.endOffsets(partitions, ASK_TIMEOUT).forEach((partition, end) -> {
                String latest = progress.get(InvalidationProgress.latestIn(partition.partition()))
                        .orElse("-1");
                long offset = Long.parseLong(latest.split(" ", -1)[0]);
                if (isSameSpread && offset >= beginnings.getOrDefault(partition, end) && offset < end) {
                    consumer.seek(partition, offset);
                    expected.put(partition.partition(), latest);
                } else {
                    consumer.seek(partition, end);
                    reader.markGap(partition.partition(), this);
                }
            });
        }

        /** Returns whether this term goes on. */
        boolean applyBatches(Duration maxWait) throws IOException {
            boolean continues = applyBatch(maxWait);
            for (int batches = 1; continues && isBehind && batches < MAX_BATCHES_PER_CALL; batches++) {
                continues = applyBatch(maxWait);
            }
            return continues;
        }

        private boolean applyBatch(Duration maxWait) throws IOException {
            changes.clear();
            ConsumerRecords<byte[], byte[]> batch = consumer.poll(maxWait);
            isBehind = batch.count() == ChangeReader.BATCH;
            for (ConsumerRecord<byte[], byte[]> changed : batch) {
                String identity = identity(changed);
                String first = expected.remove(changed.partition());
                if (first != null && !first.equals(identity)) {
                    reader.markGap(changed.partition(), this);
                }
                reader.read(changed, streams, this);
                progress.set(InvalidationProgress.latestIn(changed.partition()), identity);
            }
            return batch.isEmpty() || (index.follow(changes, progress) && !hasTopicGrown);
        }

        @Override
        public void changed(PartitionId home, RegionalCache.Logged change) {
            changes.add(new StandingIndex.Change(
                    change.key(), change.itemVersion(), change.closing(), !nearby.contains(home)));
        }

        @Override
        public void followFrom(int stream, long millis) {
            progress.followFrom(stream, millis);
        }

        @Override
        public void followFrom(PartitionId partition, int stream, long millis) {
            progress.followFrom(partition, stream, millis);
        }

        @Override
        public void advance(PartitionId partition, int stream, long untilMillis) {
            progress.advance(partition, stream, untilMillis);
        }

        @Override
        public Optional<String> remember(String property, String value) {
            Optional<String> before = progress.get(property);
            progress.set(property, value);
            return before;
        }

        @Override
        public Optional<String> recall(String property) {
            return progress.get(property);
        }

        @Override
        public void topicHasGrown() {
            hasTopicGrown = true;
        }
    }
}
