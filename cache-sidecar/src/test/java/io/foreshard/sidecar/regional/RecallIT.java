package io.foreshard.sidecar.regional;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.configuration.document.SettingRecords;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.Region;
import io.foreshard.core.access.ItemVersion;
import io.foreshard.core.access.Watermark;
import io.foreshard.core.prefetch.StandingRule;
import io.foreshard.core.store.Bytes;
import io.foreshard.core.store.ItemValue;
import io.foreshard.partitions.redis.CachedCopies;
import io.foreshard.schemas.ChangeKind;
import io.foreshard.schemas.ItemChange;
import io.foreshard.schemas.codec.RecordCodec;
import io.foreshard.schemas.codec.SchemaSource;
import io.foreshard.servers.Await;
import io.foreshard.servers.KafkaServer;
import io.foreshard.servers.RedisOptions;
import io.foreshard.servers.RedisServer;
import io.foreshard.servers.TemporaryFolder;
import io.foreshard.sidecar.Configured;
import io.foreshard.sidecar.changes.CacheInvalidator;
import io.foreshard.sidecar.items.ChangeLogWatermarks;
import io.foreshard.sidecar.items.ChangePartitioner;
import io.foreshard.sidecar.items.ItemCopy;
import io.foreshard.sidecar.items.Key;
import io.foreshard.sidecar.items.RegionalCache;
import io.foreshard.sidecar.items.RegionalCache.Found;
import io.foreshard.sidecar.transport.EventLoops;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import redis.clients.jedis.Jedis;

/** What a sidecar can prove about a copy from the region's Redis alone, by what a keeper has left there. */
class RecallIT {

    private static final PartitionId HOME = new PartitionId("eu-1");
    private static final Duration SOON = Duration.ofMinutes(1);

    private final TemporaryFolder folder = TemporaryFolder.create("recall-it");
    private final ScheduledExecutorService timer = Executors.newScheduledThreadPool(1);
    private final EventLoops loops = new EventLoops(1);
    private final RedisServer server = RedisServer.start(folder.resolve("redis"), RedisOptions.cache(8L << 20));
    private final RedisRegionalCache one = cache();
    private final RedisRegionalCache other = cache();
    private final StandingIndex index = keepStanding(one);
    private final long readAt = System.currentTimeMillis() - 60_000;

    RecallIT() {
        keepStanding(other);
        knowServerSinceLongAgo();
    }

    private void knowServerSinceLongAgo() {
        try (Jedis redis = connect()) {
            String id = redis.info("replication").replaceFirst("(?s).*master_replid:(\\w+).*", "$1");
            redis.hset(CachedCopies.PROGRESS, "server", id);
        }
    }

    /** Leaves the progress as release 0.4 stored it. */
    private void removeCountsOfGaps() {
        try (Jedis redis = connect()) {
            assertEquals(2, redis.hdel(CachedCopies.PROGRESS, "gaps/0", "gaps/eu-1/0"));
        }
    }

    private Jedis connect() {
        return new Jedis("127.0.0.1", server.port(), (int) SOON.toMillis());
    }

    private RedisRegionalCache cache() {
        var settings = Configured.with(Map.of("caches.eu-west.host", "127.0.0.1", "caches.eu-west.port", server.port()))
                .cache(new Region("eu-west"))
                .orElseThrow();
        return new RedisRegionalCache(
                settings, ChangeLogWatermarks.none(), new SimpleMeterRegistry(), loops, timer, InstantSource.system());
    }

    private static StandingIndex keepStanding(RedisRegionalCache cache) {
        return cache.keepStanding(SettingRecords.defaults(StandingRule.class), item -> true);
    }

    @AfterEach
    void stop() {
        one.close();
        other.close();
        loops.close();
        server.close();
        timer.shutdownNow();
        folder.close();
    }

    private static Key cartOf(String customer) {
        return Key.of(new ItemId(customer, "cart"));
    }

    private Found read(Key key) {
        CompletableFuture<Found> found = new CompletableFuture<>();
        one.read(key, found::complete);
        return found.join();
    }

    private Key fill(String customer) {
        Key key = cartOf(customer);
        var value = new ItemValue.StringValue(Bytes.utf8("old"));
        ItemCopy copy = new ItemCopy(key, value, new Home(HOME, 1), 1, ItemCopy.NEVER, readAt, Watermark.NONE)
                .keptUntil(readAt + 3_600_000);
        Await.atMost(SOON).until("a copy", () -> {
            one.fill(copy, read(key).token());
            return other.recall(key).join().isPresent();
        });
        return key;
    }

    private void whileRedisIsSilent(Runnable changes) {
        server.pause();
        Await.atMost(SOON).until("the outage", () -> !read(cartOf("probe")).isKnown() && !one.isUp());
        changes.run();
        server.resume();
        Await.atMost(SOON).until("its end", one::isUp);
    }

    @Test
    void a_copy_is_as_young_as_the_last_keeper_has_proven_with_any_number_of_streams() throws Exception {
        Key key = fill("anna");
        int stream = new ChangePartitioner(7).of("anna");
        InvalidationProgress progress = index.progress();
        progress.spreadOver(7);
        progress.followFrom(stream, readAt);
        progress.followFrom(HOME, stream, readAt);
        progress.advance(HOME, stream, readAt + 30_000);
        assertTrue(index.follow(List.of(), progress));
        assertEquals(readAt + 30_000, other.recall(key).join().orElseThrow().asOfMillis());

        progress.followFrom(stream, readAt + 1);
        assertTrue(index.follow(List.of(), progress));
        assertEquals(readAt, other.recall(key).join().orElseThrow().asOfMillis());
    }

    @Test
    void the_progress_of_a_topic_with_the_most_partitions_is_stored_in_one_step() throws Exception {
        int streams = 10_000;
        InvalidationProgress progress = index.progress();
        for (int stream = 0; stream < streams; stream++) {
            progress.followFrom(stream, stream);
        }
        assertTrue(index.follow(List.of(), progress));

        InvalidationProgress stored = index.progress();
        for (int stream = 0; stream < streams; stream++) {
            assertEquals(Optional.of(Integer.toString(stream)), stored.get("since/" + stream));
        }
    }

    @Test
    void a_gap_that_a_keeper_has_found_while_its_clock_was_behind_ends_the_proof() throws Exception {
        Key key = fill("anna");
        try (KafkaServer kafka = KafkaServer.start(folder.resolve("kafka"));
                Keeper keeper = new Keeper(kafka)) {
            keeper.restartAt(readAt - 10_000);
            keeper.followHeartbeatAt(readAt - 9_000);
            keeper.followHeartbeatAt(readAt + 1_000);
            removeCountsOfGaps();
            keeper.restartAt(readAt + 1_500);
            keeper.followHeartbeatAt(readAt + 2_000);
            assertEquals(readAt + 2_000, other.recall(key).join().orElseThrow().asOfMillis(), "a restart is no gap");

            keeper.loseRecords();
            keeper.restartAt(readAt - 5_000); // the true time is 25 s later
            keeper.followHeartbeatAt(readAt + 21_000);
            assertEquals(readAt, other.recall(key).join().orElseThrow().asOfMillis());
        }
    }

    @Test
    void another_record_at_the_stored_offset_ends_the_proof() throws Exception {
        Key key = fill("anna");
        try (KafkaServer kafka = KafkaServer.start(folder.resolve("kafka"));
                Keeper keeper = new Keeper(kafka);
                Jedis redis = connect()) {
            keeper.restartAt(readAt - 10_000);
            keeper.followHeartbeatAt(readAt - 9_000);
            keeper.followHeartbeatAt(readAt + 1_000);
            assertEquals(readAt + 1_000, other.recall(key).join().orElseThrow().asOfMillis());

            redis.hset(CachedCopies.PROGRESS, InvalidationProgress.latestIn(0), "2 0 0");
            keeper.restartAt(readAt + 20_000);
            keeper.followHeartbeatAt(readAt + 21_000);
            assertEquals(readAt, other.recall(key).join().orElseThrow().asOfMillis());
        }
    }

    @Test
    void a_change_that_redis_has_missed_is_repeated_before_any_copy_is_recalled() {
        Key changed = fill("anna");
        Key same = fill("ben");
        whileRedisIsSilent(() -> one.invalidate(changed, new ItemVersion(1, 2), false));

        Await.atMost(SOON).until("the other copy", () -> one.recall(same).join().isPresent());
        assertEquals(Optional.empty(), other.recall(changed).join());
    }

    @Test
    void after_more_missed_changes_than_are_kept_no_earlier_copy_is_recalled() {
        Key changed = fill("anna");
        whileRedisIsSilent(() -> {
            for (int i = 0; i < MissedInvalidations.MAX_KEPT; i++) {
                one.invalidate(cartOf("other" + i), new ItemVersion(1, 2), false);
            }
            one.invalidate(changed, new ItemVersion(1, 2), false);
        });

        Await.atMost(SOON).until("the record of the loss", () -> {
            one.catchUp();
            return index.progress().get("missed").isPresent();
        });
        assertEquals(Optional.empty(), other.recall(changed).join());
    }

    @Test
    void what_a_restart_brings_back_is_recalled_only_after_a_keeper_has_caught_up() throws Exception {
        Key changed = fill("anna");
        Key same = fill("ben");
        try (Jedis redis = connect()) {
            redis.save();
        }
        one.invalidate(changed, new ItemVersion(1, 2), false);
        Await.atMost(SOON).until("the invalidation", () -> one.flush().join());
        server.kill();
        server.restart();
        Await.atMost(SOON)
                .until(
                        "the dropped copy",
                        () -> read(changed).copy() != null && one.flush().join());

        assertEquals(Optional.empty(), one.recall(changed).join());

        Await.atMost(SOON).until("the other copy", () -> {
            InvalidationProgress progress = index.progress();
            progress.spreadOver(1);
            progress.followFrom(0, readAt);
            progress.followFrom(HOME, 0, readAt);
            progress.advance(HOME, 0, System.currentTimeMillis());
            return index.follow(
                            List.of(new StandingIndex.Change(changed, new ItemVersion(1, 2), false, true)), progress)
                    && one.recall(same).join().isPresent();
        });
    }

    @Test
    void a_server_that_hides_its_id_keeps_its_index_and_recalls_nothing() {
        Key key = fill("anna");
        try (Jedis redis = connect()) {
            redis.aclSetUser("default", "-info");
        }
        Await.atMost(SOON).until("a standing copy", () -> {
            one.used(new RegionalCache.Use(key, true, true));
            return index.take(1).copies() == 1;
        });

        assertEquals(Optional.empty(), one.recall(key).join());
    }

    @Test
    void an_item_that_leaves_before_its_use_is_noted_becomes_due() {
        Await.atMost(SOON).until("a due item", () -> {
            one.used(new RegionalCache.Use(cartOf("anna"), false, true));
            one.leaving(cartOf("anna"));
            return one.flush().join() && !index.take(1).due().isEmpty();
        });
    }

    /** A keeper whose clock and topic the test controls. */
    private final class Keeper implements AutoCloseable {
        private static final TopicPartition STREAM = new TopicPartition("item-changes", 0);
        private static final Duration POLL = Duration.ofMillis(100);

        private final AtomicLong clockMillis = new AtomicLong();
        private final Admin admin;
        private final KafkaProducer<byte[], byte[]> producer;
        private final CacheInvalidator invalidator;

        Keeper(KafkaServer kafka) throws Exception {
            Map<String, String> client = Map.of("bootstrap.servers", kafka.bootstrapServers());
            admin = Admin.create(Map.<String, Object>copyOf(client));
            admin.createTopics(List.of(new NewTopic(STREAM.topic(), 1, (short) 1)))
                    .all()
                    .get();
            producer = new KafkaProducer<>(
                    Map.<String, Object>copyOf(client), new ByteArraySerializer(), new ByteArraySerializer());
            sendHeartbeat(0); // it returns once the partition has a leader
            InstantSource clock = () -> Instant.ofEpochMilli(clockMillis.get());
            invalidator = new CacheInvalidator(
                    client, STREAM.topic(), index, Set.of(), Duration.ofSeconds(5), SchemaSource.NONE, clock);
        }

        void restartAt(long millis) throws IOException {
            invalidator.close();
            clockMillis.set(millis);
            invalidator.follow(POLL);
        }

        void followHeartbeatAt(long millis) throws Exception {
            clockMillis.set(millis);
            sendHeartbeat(millis);
            Await.atMost(SOON).until("the heartbeat", () -> {
                invalidator.follow(POLL);
                return index.progress().get("until/eu-1/0").equals(Optional.of(Long.toString(millis)));
            });
        }

        void loseRecords() throws Exception {
            admin.deleteRecords(Map.of(STREAM, RecordsToDelete.beforeOffset(-1)))
                    .all()
                    .get();
        }

        private void sendHeartbeat(long untilMillis) throws Exception {
            ItemChange heartbeat = ItemChange.newBuilder()
                    .setPartition(HOME.name())
                    .setKind(ChangeKind.HEARTBEAT)
                    .setWatermark(untilMillis)
                    .setEpoch(0)
                    .setVersion(0)
                    .setSequence(0)
                    .build();
            producer.send(new ProducerRecord<>(
                            STREAM.topic(), RecordCodec.of(ItemChange.class).encode(heartbeat)))
                    .get();
        }

        @Override
        public void close() {
            invalidator.close();
            producer.close();
            admin.close();
        }
    }
}
