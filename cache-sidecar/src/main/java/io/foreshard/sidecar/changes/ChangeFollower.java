package io.foreshard.sidecar.changes;

import io.foreshard.core.PartitionId;
import io.foreshard.core.access.Stamp;
import io.foreshard.runtime.CurrentTask;
import io.foreshard.schemas.codec.SchemaSource;
import io.foreshard.schemas.topics.ConsumerLoop;
import io.foreshard.schemas.topics.TopicFollower;
import io.foreshard.sidecar.items.Key;
import io.foreshard.sidecar.items.LocalCache;
import io.foreshard.sidecar.items.RegionalCache;
import io.foreshard.sidecar.items.Streams;
import io.foreshard.sidecar.items.Watermarks;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Follows the change logs of all partitions: drops copies that were overwritten, and advances the watermarks. After a gap it starts again
 * at the end, and copies from before are no longer known to be current. Runs on one thread.
 */
public final class ChangeFollower implements Runnable, ChangeReader.Follower {

    private static final Logger LOG = LoggerFactory.getLogger(ChangeFollower.class);
    private static final Duration POLL = Duration.ofMillis(200);
    private static final Duration ASK_TIMEOUT = Duration.ofSeconds(5);

    private final ConsumerLoop loop;
    private final String topic;
    /** Partitions of the topic. */
    private int streams = 1;

    private boolean hasTopicGrown;
    private final Map<String, String> senders = new HashMap<>();
    private final Targets targets;
    private final InstantSource clock;
    private final ChangeReader reader;

    /**
     * What it keeps up to date.
     *
     * @param written gets the items written
     */
    public record Targets(Watermarks watermarks, LocalCache local, RegionalCache regional, Consumer<Key> written) {}

    public ChangeFollower(
            Map<String, String> clientProperties,
            String topic,
            Targets targets,
            Duration clockSkew,
            SchemaSource schemas,
            InstantSource clock) {
        this.reader = new ChangeReader(schemas, clockSkew, clock);
        this.loop = new ConsumerLoop(
                new ConsumerLoop.Settings(
                        TopicFollower.properties(clientProperties),
                        Duration.ZERO,
                        "topic '" + topic + "' cannot be followed, and cached items expire until it can"),
                this::follow);
        this.topic = topic;
        this.targets = targets;

        this.clock = clock;
    }

    /** Until the thread is interrupted. */
    @Override
    public void run() {
        loop.runObserved(CurrentTask::reportProgress, CurrentTask::reportFailure);
    }

    private void follow(ConsumerLoop own, KafkaConsumer<byte[], byte[]> consumer) {
        List<TopicPartition> partitions = TopicFollower.partitions(consumer, topic);
        streams = partitions.size();
        targets.watermarks().spreadOver(new Streams(streams));
        senders.clear();
        hasTopicGrown = false;
        consumer.assign(partitions);
        Map<TopicPartition, Long> ends = consumer.endOffsets(partitions, ASK_TIMEOUT);
        ends.forEach(consumer::seek);
        partitions.forEach(partition -> followFrom(partition.partition(), reader.latestMillis()));
        LOG.info("following the changes of all partitions in topic '{}'", topic);
        own.markConnected();
        while (!own.isOver() && !hasTopicGrown) {
            consumer.poll(POLL).forEach(this::accept);
            own.markConnected();
        }
    }

    void accept(ConsumerRecord<byte[], byte[]> changed) {
        reader.read(changed, streams, this);
    }

    @Override
    public void changed(PartitionId home, Key key, Stamp stamp, boolean closing) {
        if (closing) {
            targets.local().closing(key, stamp, clock.millis());
        } else {
            targets.local().written(key, stamp, clock.millis());
            targets.written().accept(key);
        }
        targets.regional().invalidate(key, stamp, closing);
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
        return Optional.ofNullable(senders.put(property, value));
    }

    @Override
    public void topicHasGrown() {
        hasTopicGrown = true;
    }
}
