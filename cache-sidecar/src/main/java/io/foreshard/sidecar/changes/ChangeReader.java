package io.foreshard.sidecar.changes;

import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.access.ItemVersion;
import io.foreshard.schemas.ChangeKind;
import io.foreshard.schemas.ItemChange;
import io.foreshard.schemas.codec.Decoded;
import io.foreshard.schemas.codec.RecordCodec;
import io.foreshard.schemas.codec.SchemaSource;
import io.foreshard.schemas.topics.TopicFollower;
import io.foreshard.sidecar.items.Key;
import io.foreshard.sidecar.items.RegionalCache;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Says what the records of {@code item-changes} mean for a cache: which copies are outdated, and until when the others are current. For one thread. */
final class ChangeReader {

    /** A poll returns at most this many records. The keeper applies them in one script, which keeps Redis from answering reads. */
    static final int BATCH = 500;

    static final Duration QUIET_POLL = Duration.ofMillis(500);

    private static final Logger LOG = LoggerFactory.getLogger(ChangeReader.class);

    private final RecordCodec<ItemChange> codec;
    private final long clockSkewMillis;
    private final InstantSource clock;

    /** A cache that follows the change logs. A stream is a partition of the topic, and times are clock milliseconds. */
    interface Follower {
        /** A change is closing if the home is about to change, so that its log no longer covers the item. */
        void changed(PartitionId home, RegionalCache.Logged change);

        /** Any change in this stream may have been missed until then. */
        void followFrom(int stream, long millis);

        /** The same holds for the changes of one partition. */
        void followFrom(PartitionId partition, int stream, long millis);

        /** All changes of the partition up to this time have been passed on. */
        void advance(PartitionId partition, int stream, long untilMillis);

        /** Stores a value for as long as the follower's progress lasts, and returns the one before it. */
        Optional<String> remember(String property, String value);

        /** Returns the value that was last remembered. */
        Optional<String> recall(String property);

        /** A publisher spreads its changes over more streams than are followed. */
        void topicHasGrown();
    }

    ChangeReader(SchemaSource schemas, Duration clockSkew, InstantSource clock) {
        this.codec = RecordCodec.of(ItemChange.class, schemas);
        this.clockSkewMillis = clockSkew.toMillis();
        this.clock = clock;
    }

    /** Returns the properties of a consumer whose fetches wait at Kafka until they are large, or their time is up. A fetch costs as much as hundreds of records. */
    static Map<String, Object> consumerProperties(Map<String, String> client, Duration stalenessBound) {
        Map<String, Object> properties = TopicFollower.properties(client);
        PublishingPace pace = PublishingPace.of(stalenessBound);
        if (pace.isTight()) {
            properties.put(ConsumerConfig.FETCH_MIN_BYTES_CONFIG, 1);
        }
        Duration wait = pace.isTight() ? QUIET_POLL : pace.poll();
        properties.put(ConsumerConfig.FETCH_MAX_WAIT_MS_CONFIG, (int) wait.toMillis());
        properties.put(ConsumerConfig.MAX_POLL_RECORDS_CONFIG, BATCH);
        return properties;
    }

    /** Returns the latest time that any process's clock may show now. */
    private long latestMillis() {
        return clock.millis() + clockSkewMillis;
    }

    /** Records that any change in this stream may have been missed until now. Gaps are counted, so that each partition's next heartbeat learns of this one. */
    void markGap(int stream, Follower follower) {
        follower.followFrom(stream, latestMillis());
        follower.remember("gaps/" + stream, Long.toString(gapsIn(stream, follower) + 1));
    }

    private static long gapsIn(int stream, Follower follower) {
        return follower.recall("gaps/" + stream).map(Long::parseLong).orElse(0L);
    }

    /** A record that cannot be understood may have been any change. */
    void read(ConsumerRecord<byte[], byte[]> changed, int streams, Follower follower) {
        try {
            if (codec.tryDecode(changed.value()) instanceof Decoded.Value<ItemChange> decoded) {
                apply(decoded.value(), changed.partition(), streams, follower);
                return;
            }
        } catch (IllegalArgumentException e) {
            LOG.debug("an invalid name or id", e);
        }
        LOG.warn("record {} of topic '{}' cannot be read; treated as a gap", changed.offset(), changed.topic());
        markGap(changed.partition(), follower);
    }

    private void apply(ItemChange change, int stream, int streams, Follower follower) {
        String customer = change.getCustomerId();
        String item = change.getItemId();
        if (change.getKind() == ChangeKind.HEARTBEAT) {
            heartbeat(change, stream, streams, follower);
        } else if (customer == null || item == null || change.getKind() == ChangeKind.UNKNOWN) {
            markGap(stream, follower);
        } else {
            follower.changed(
                    new PartitionId(change.getPartition()),
                    new RegionalCache.Logged(
                            Key.of(new ItemId(customer, item)),
                            new ItemVersion(change.getEpoch(), change.getVersion()),
                            change.getKind() == ChangeKind.FREEZE));
        }
    }

    /**
     * Vouches only for what is spread as it is looked up here: otherwise a customer's changes are in another stream, which may be read later. For the same
     * reason nothing from before a change of the spread is vouched for. Nor is anything from before another server, which may lack the latest changes of
     * its predecessor. Some stores and publishers do not name their server.
     *
     * <p>A gap is first dated by this clock alone, which may be behind, so the next heartbeat dates it again with the store's time. A heartbeat from the
     * future shows that one of the two clocks is wrong, so the heartbeat after it does the same. A slow clock goes unnoticed here only while the
     * watermarks lag by even more.
     */
    private void heartbeat(ItemChange change, int stream, int streams, Follower follower) {
        PartitionId partition = new PartitionId(change.getPartition());
        String log = partition + "/" + stream;
        String server = change.getServer();
        int spread = change.getStreams() == 0 ? streams : change.getStreams();
        boolean isSameServer = server.isEmpty()
                || follower.remember("server/" + log, server)
                        .map(server::equals)
                        .orElse(true);
        boolean isSameSpread = follower.remember("spread/" + log, Integer.toString(spread))
                .equals(Optional.of(Integer.toString(spread)));
        long latestMillis = latestMillis();
        boolean followsOneFromFuture = follower.remember(
                        "future/" + log, Boolean.toString(change.getWatermark() > latestMillis))
                .map(Boolean::parseBoolean)
                .orElse(false);
        String gaps = Long.toString(gapsIn(stream, follower));
        boolean followsGap = !follower.remember("gaps/" + log, gaps).orElse("0").equals(gaps);
        if (!isSameServer || !isSameSpread || followsGap || followsOneFromFuture) {
            follower.followFrom(partition, stream, Math.max(change.getWatermark(), latestMillis));
        }
        if (spread == streams) {
            follower.advance(partition, stream, Math.min(change.getWatermark(), latestMillis));
        } else if (spread > streams) {
            follower.topicHasGrown();
        }
    }
}
