package io.foreshard.sidecar.changes;

import io.foreshard.configuration.SidecarSettings;
import io.foreshard.core.PartitionId;
import io.foreshard.core.access.Staleness;
import io.foreshard.runtime.CurrentTask;
import io.foreshard.runtime.Task;
import io.foreshard.runtime.Ticker;
import io.foreshard.schemas.codec.SchemaSource;
import io.foreshard.schemas.topics.ConsumerLoop;
import io.foreshard.schemas.topics.TopicFollower;
import io.foreshard.sidecar.access.LocalCache;
import io.foreshard.sidecar.items.ChangeLogWatermarks;
import io.foreshard.sidecar.items.ChangePartitioner;
import io.foreshard.sidecar.items.Key;
import io.foreshard.sidecar.items.RegionalCache;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Follows the change logs of all partitions: drops the copies in this process that were overwritten, and advances the watermarks. After a gap it starts again
 * at the end, and copies from before are no longer known to be current. Runs on one thread.
 */
public final class ChangeFollower implements Runnable, ChangeReader.Follower {

    private static final Logger LOG = LoggerFactory.getLogger(ChangeFollower.class);
    private static final Duration ASK_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration ELECTION_LOOK = Duration.ofSeconds(1);

    private final ConsumerLoop loop;
    private final String topic;
    /** Partitions of the topic. */
    private int streams = 1;

    private boolean hasTopicGrown;
    private final Map<String, String> remembered = new HashMap<>();
    private final Targets targets;
    private final InstantSource clock;
    private final ChangeReader reader;
    private final RegionalInvalidations invalidations;

    /**
     * What it keeps up to date.
     *
     * @param written gets the items written
     * @param holdsLease whether this process has a lease in etcd; otherwise it must assume that the region has no elected sidecar
     */
    public record Targets(
            ChangeLogWatermarks watermarks,
            LocalCache local,
            RegionalCache regional,
            Consumer<Key> written,
            BooleanSupplier holdsLease) {}

    public ChangeFollower(
            Map<String, String> clientProperties,
            String topic,
            Targets targets,
            SidecarSettings settings,
            SchemaSource schemas,
            InstantSource clock) {
        this.reader = new ChangeReader(schemas, Staleness.clockSkew(settings.stalenessBound()), clock);
        this.invalidations = new RegionalInvalidations(
                targets.regional(), settings.staleBounds(), targets.holdsLease(), Ticker.SYSTEM);
        this.loop = new ConsumerLoop(
                new ConsumerLoop.Settings(
                        ChangeReader.consumerProperties(clientProperties, settings.stalenessBound()),
                        Duration.ZERO,
                        "topic '" + topic + "' cannot be followed, and cached items expire until it can"),
                this::follow);
        this.topic = topic;
        this.targets = targets;

        this.clock = clock;
    }

    /** Returns the task for a region without a keeper. It needs an election, whose winner drops the outdated copies from the region's Redis too. */
    public Task invalidatingForRegion(String name) {
        return Task.every(name, ELECTION_LOOK, invalidations::lead).otherwise(invalidations::resign);
    }

    /** Until the thread is interrupted. */
    @Override
    public void run() {
        loop.runObserved(CurrentTask::reportProgress, CurrentTask::reportFailure);
    }

    private void follow(ConsumerLoop own, KafkaConsumer<byte[], byte[]> consumer) {
        List<TopicPartition> partitions = TopicFollower.partitions(consumer, topic);
        streams = partitions.size();
        targets.watermarks().spreadOver(new ChangePartitioner(streams));
        remembered.clear();
        hasTopicGrown = false;
        consumer.assign(partitions);
        Map<TopicPartition, Long> ends = consumer.endOffsets(partitions, ASK_TIMEOUT);
        ends.forEach(consumer::seek);
        partitions.forEach(partition -> reader.markGap(partition.partition(), this));
        LOG.info("following the changes of all partitions in topic '{}'", topic);
        own.markConnected();
        while (!own.isOver() && !hasTopicGrown) {
            consumer.poll(ChangeReader.QUIET_POLL).forEach(this::accept);
            invalidations.catchUp();
            own.markConnected();
        }
    }

    void accept(ConsumerRecord<byte[], byte[]> changed) {
        reader.read(changed, streams, this);
    }

    @Override
    public void changed(PartitionId home, RegionalCache.Logged change) {
        Key key = change.key();
        invalidations.accept(change);
        if (change.closing()) {
            targets.local().closing(key, change.itemVersion(), clock.millis());
            targets.regional().leaving(key);
        } else {
            targets.local().written(key, change.itemVersion(), clock.millis());
            targets.written().accept(key);
        }
    }

    @Override
    public void followFrom(int stream, long millis) {
        targets.watermarks().followFrom(stream, millis);
    }

    @Override
    public void followFrom(PartitionId partition, int stream, long millis) {
        targets.watermarks().followFrom(partition, stream, millis);
    }

    @Override
    public void advance(PartitionId partition, int stream, long untilMillis) {
        targets.watermarks().advance(partition, stream, untilMillis);
    }

    @Override
    public Optional<String> remember(String property, String value) {
        return Optional.ofNullable(remembered.put(property, value));
    }

    @Override
    public Optional<String> recall(String property) {
        return Optional.ofNullable(remembered.get(property));
    }

    @Override
    public void topicHasGrown() {
        hasTopicGrown = true;
    }
}
