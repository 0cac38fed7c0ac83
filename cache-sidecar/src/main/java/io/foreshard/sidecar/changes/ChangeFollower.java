package io.foreshard.sidecar.changes;

import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.access.Stamp;
import io.foreshard.schemas.ChangeKind;
import io.foreshard.schemas.ItemChange;
import io.foreshard.schemas.codec.Decoded;
import io.foreshard.schemas.codec.RecordCodec;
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
public final class ChangeFollower implements Runnable {

    private static final Logger LOG = LoggerFactory.getLogger(ChangeFollower.class);
    private static final Duration POLL = Duration.ofMillis(200);
    private static final Duration ASK_TIMEOUT = Duration.ofSeconds(5);

    private final ConsumerLoop loop;
    private final String topic;
    /** Partitions of the topic. */
    private int streams = 1;
    /** Over how many streams the latest heartbeat of each partition, in each stream, says that changes are spread. */
    private final Map<String, Integer> spreads = new HashMap<>();

    private final Targets targets;
    private final long clockSkewMillis;
    private final InstantSource clock;
    private final RecordCodec<ItemChange> codec;

    /** The server of each partition, by partition and stream. */
    private final Map<String, String> servers = new HashMap<>();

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
        this.codec = RecordCodec.of(ItemChange.class, schemas);
        this.loop = new ConsumerLoop(
                new ConsumerLoop.Settings(
                        TopicFollower.properties(clientProperties),
                        Duration.ZERO,
                        "topic '" + topic + "' cannot be followed, and cached items expire until it can"),
                this::follow);
        this.topic = topic;
        this.targets = targets;
        this.clockSkewMillis = clockSkew.toMillis();
        this.clock = clock;
    }

    /** Until the thread is interrupted. */
    @Override
    public void run() {
        loop.run();
    }

    private void follow(ConsumerLoop own, KafkaConsumer<byte[], byte[]> consumer) {
        List<TopicPartition> partitions = TopicFollower.partitions(consumer, topic);
        streams = partitions.size();
        targets.watermarks().spreadOver(new Streams(streams));
        spreads.clear();
        consumer.assign(partitions);
        Map<TopicPartition, Long> ends = consumer.endOffsets(partitions, ASK_TIMEOUT);
        ends.forEach(consumer::seek);
        partitions.forEach(partition -> gap(partition.partition()));
        LOG.info("following the changes of all partitions in topic '{}'", topic);
        own.markConnected();
        while (!own.isOver() && !hasTopicGrown()) {
            consumer.poll(POLL).forEach(this::accept);
        }
    }

    private boolean hasTopicGrown() {
        return spreads.values().stream().anyMatch(spread -> spread > streams);
    }

    private void gap(int stream) {
        targets.watermarks().followFrom(stream, clock.millis() + clockSkewMillis);
    }

    /** A record that cannot be understood may have been any change. */
    void accept(ConsumerRecord<byte[], byte[]> changed) {
        try {
            if (codec.tryDecode(changed.value()) instanceof Decoded.Value<ItemChange> decoded) {
                apply(decoded.value(), changed.partition());
                return;
            }
        } catch (IllegalArgumentException e) {
            LOG.debug("an invalid name or id", e);
        }
        LOG.warn("record {} of topic '{}' cannot be read; treated as a gap", changed.offset(), topic);
        gap(changed.partition());
    }

    /** Another server may lack the latest changes of the one before, which are in copies. */
    private void noteServer(PartitionId partition, int stream, String server) {
        if (server.isEmpty()) {
            return; // a store or a publisher that does not show it
        }
        String before = servers.put(partition + "/" + stream, server);
        if (before != null && !before.equals(server)) {
            targets.watermarks().followFrom(partition, stream, clock.millis() + clockSkewMillis);
        }
    }

    private void apply(ItemChange change, int stream) {
        String customer = change.getCustomerId();
        String item = change.getItemId();
        if (change.getKind() == ChangeKind.HEARTBEAT) {
            heartbeat(new PartitionId(change.getPartition()), stream, change);
        } else if (customer == null || item == null || change.getKind() == ChangeKind.UNKNOWN) {
            gap(stream);
        } else {
            Key key = Key.of(new ItemId(customer, item));
            Stamp stamp = new Stamp(change.getEpoch(), change.getVersion());
            boolean closing = change.getKind() == ChangeKind.FREEZE;
            if (closing) {
                targets.local().closing(key, stamp, clock.millis());
            } else {
                targets.local().written(key, stamp, clock.millis());
                targets.written().accept(key);
            }
            targets.regional().invalidate(key, stamp, closing);
        }
    }

    /**
     * Vouches only for what is spread as it is looked up here: otherwise a customer's changes are in another stream, which may be read
     * later. For the same reason nothing from before a change of the spread is vouched for.
     */
    private void heartbeat(PartitionId partition, int stream, ItemChange change) {
        noteServer(partition, stream, change.getServer());
        int spread = change.getStreams() == 0 ? streams : change.getStreams();
        Integer before = spreads.put(partition + "/" + stream, spread);
        if (before == null || before != spread) {
            targets.watermarks().followFrom(partition, stream, clock.millis() + clockSkewMillis);
        }
        if (spread == streams) {
            long notAhead = Math.min(change.getWatermark(), clock.millis() + clockSkewMillis);
            targets.watermarks().advance(partition, stream, notAhead);
        }
    }
}
