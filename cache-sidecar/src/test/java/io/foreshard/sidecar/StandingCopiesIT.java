package io.foreshard.sidecar;

import static io.foreshard.sidecar.SidecarWorld.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.configuration.document.ConfigurationDocument;
import io.foreshard.core.ItemId;
import io.foreshard.core.access.ItemVersion;
import io.foreshard.core.store.Fence;
import io.foreshard.core.store.ItemSnapshot;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.core.store.StoreCommand;
import io.foreshard.partitions.redis.CachedCopies;
import io.foreshard.partitions.redis.ReadCounts;
import io.foreshard.schemas.codec.CopyHeader;
import io.foreshard.schemas.codec.Topic;
import io.foreshard.sidecar.access.ReadPath;
import io.foreshard.sidecar.items.ChangePartitioner;
import io.foreshard.sidecar.items.Key;
import io.foreshard.sidecar.items.Tier;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import redis.clients.jedis.Jedis;

/** A region keeps what it has used, on real servers. Plain copies live for one second here, so every later hit is that of a standing copy. */
class StandingCopiesIT {

    private static final Duration SOON = Duration.ofMinutes(1);
    private static final long BEYOND_BOUND_MILLIS = SidecarWorld.BOUND.toMillis() + 500;

    private static SidecarWorld world;
    private static SidecarProcess eu;
    private static SidecarProcess us;
    private static Jedis cache;

    @BeforeAll
    static void start() throws Exception {
        world = new SidecarWorld();
        cache = new Jedis("127.0.0.1", world.usCache.port(), 30_000);
        eu = world.start(SidecarWorld.EU);
        await("the first write", SOON, () -> call(eu, "SET", "warm:up", "1").equals("+OK\r\n"));
        us = startUs();
    }

    private static SidecarProcess startUs() throws Exception {
        var configuration = world.document()
                .set("sidecar.cacheTimeToLive", Duration.ofSeconds(1))
                .set("sidecar.standingCopies.refreshes", 2)
                .set("sidecar.standingCopies.memory", "256KiB")
                .toConfiguration(Map.of());
        SidecarProcess started = new SidecarProcess(configuration, SidecarWorld.US, InstantSource.system());
        awaitKeeper();
        return started;
    }

    /** Waits until the keeper has applied all changes up to now, and vouches for what is read from now on. */
    private static void awaitKeeper() throws Exception {
        int streams = world.configuration().kafka().settings(Topic.ITEM_CHANGES).partitions();
        long begun = System.currentTimeMillis();
        await("the keeper", SOON, () -> {
            Map<String, String> progress = cache.hgetAll(CachedCopies.PROGRESS);
            long since = Math.max(begun, times(progress, "since/").max().orElse(0));
            return times(progress, "until/").filter(until -> until > since).count() == 2L * streams;
        });
    }

    private static LongStream times(Map<String, String> progress, String prefix) {
        return progress.entrySet().stream()
                .filter(field -> field.getKey().startsWith(prefix))
                .mapToLong(field -> Long.parseLong(field.getValue()));
    }

    @AfterAll
    static void stop() {
        cache.close();
        us.close();
        eu.close();
        world.close();
    }

    private static String call(SidecarProcess sidecar, String... command) throws IOException {
        try (RawConnection client = SidecarWorld.connect(sidecar)) {
            return client.call(command);
        }
    }

    private static String read(String key) throws IOException {
        return call(us, "GET", key).lines().reduce("", (first, last) -> last);
    }

    private static void assertReadWithoutWaiting(String value, String key) throws Exception {
        awaitKeeper();
        long remote = us.metrics().reads(Tier.REMOTE_HOME);
        assertEquals(value, read(key));
        assertEquals(remote, us.metrics().reads(Tier.REMOTE_HOME), "reads at the home");
    }

    private static boolean stands(String key, String value) {
        return cache.ttl("fsc:" + key) > 100
                && String.valueOf(cache.get("fsc:" + key)).endsWith(value);
    }

    private static void use(String key, String value) throws Exception {
        call(eu, "SET", key, value);
        await("a standing copy", SOON, () -> read(key).equals(value) && stands(key, value));
    }

    @Test
    @Tag("release")
    void a_change_is_fetched_before_the_next_read_until_nobody_reads_it() throws Exception {
        use("anna:cart", "first");
        call(eu, "SET", "anna:cart", "second");
        await("the refresh", SOON, () -> stands("anna:cart", "second"));
        Thread.sleep(BEYOND_BOUND_MILLIS);
        assertReadWithoutWaiting("second", "anna:cart");

        for (String unread : List.of("third", "fourth")) {
            call(eu, "SET", "anna:cart", unread);
            await("the refresh", SOON, () -> stands("anna:cart", unread));
        }
        call(eu, "SET", "anna:cart", "fifth");
        awaitKeeper();
        await("the decision", SOON, () -> cache.zscore("fsc:#due", "fsc:anna:cart") == null);

        assertFalse(stands("anna:cart", "fifth"));
        assertEquals("fifth", read("anna:cart"));
    }

    @Test
    @Tag("release")
    void copies_survive_a_restart_and_what_has_changed_meanwhile_is_not_served() throws Exception {
        use("ben:kept", "same");
        use("bea:changed", "old");
        us.close();
        call(eu, "SET", "bea:changed", "new");
        Thread.sleep(BEYOND_BOUND_MILLIS);
        us = startUs();

        assertEquals("new", read("bea:changed"));
        assertReadWithoutWaiting("same", "ben:kept");
    }

    @Test
    @Tag("release")
    void a_cache_that_returns_to_an_earlier_state_is_brought_up_to_date() throws Exception {
        use("carl:cart", "old");
        cache.eval("for _, key in ipairs(redis.call('KEYS', 'fsc:*')) do redis.call('COPY', key, 'old:' .. key) end");
        call(eu, "SET", "carl:cart", "new");
        await("the refresh", SOON, () -> stands("carl:cart", "new"));

        cache.eval("""
                redis.call('DEL', unpack(redis.call('KEYS', 'fsc:*')))
                for _, key in ipairs(redis.call('KEYS', 'old:*')) do redis.call('RENAME', key, string.sub(key, 5)) end""");
        awaitKeeper();

        assertFalse(stands("carl:cart", "old"));
    }

    @Test
    @Tag("release")
    void a_copy_is_not_served_if_the_topic_has_lost_changes_since() throws Exception {
        use("dora:cart", "old");
        us.close();
        call(eu, "SET", "dora:cart", "new");
        Thread.sleep(BEYOND_BOUND_MILLIS);
        Map<String, Object> client = Map.copyOf(world.configuration().kafka().clientProperties(SidecarWorld.EU));
        int stream = new ChangePartitioner(world.configuration()
                        .kafka()
                        .settings(Topic.ITEM_CHANGES)
                        .partitions())
                .of("dora");
        try (Admin admin = Admin.create(client)) {
            admin.deleteRecords(Map.of(
                            new TopicPartition(world.name(Topic.ITEM_CHANGES), stream),
                            RecordsToDelete.beforeOffset(-1)))
                    .all()
                    .get();
        }
        us = startUs();

        assertEquals("new", read("dora:cart"));
    }

    @Test
    @Tag("release")
    void the_region_that_an_item_leaves_gets_a_copy() throws Exception {
        ItemId item = new ItemId("emil", "cart");
        call(eu, "SET", item.key(), "moved");
        Fence fence = new Fence(1_000_000, 1);
        try (PartitionStore source = world.store(SidecarWorld.EU_1);
                PartitionStore target = world.store(SidecarWorld.US_1);
                Jedis left = new Jedis("127.0.0.1", world.euCache.port(), 30_000)) {
            await(
                    "the use",
                    SOON,
                    () -> call(eu, "SET", item.key(), "moved").startsWith("+")
                            && left.zscore("fsc:#near", "fsc:emil:cart") != null);
            ItemSnapshot copy = source.inspect(item).snapshot().orElseThrow();
            assertTrue(target.execute(item, new StoreCommand.InstallShadow(fence, copy, System.currentTimeMillis()))
                    .done());
            assertTrue(source.execute(item, new StoreCommand.Freeze(fence)).done());
            assertTrue(
                    target.execute(item, new StoreCommand.Prepare(fence, copy)).done());
            assertTrue(target.execute(item, new StoreCommand.Activate(fence)).done());
            assertTrue(source.execute(item, new StoreCommand.Release(fence, SidecarWorld.US_1))
                    .done());

            await(
                    "the copy",
                    SOON,
                    () -> left.ttl("fsc:emil:cart") > 86_400
                            && left.get("fsc:emil:cart").endsWith("us-1moved"));
        }
    }

    @Test
    @Tag("release")
    void copies_end_with_their_item_and_stay_within_their_memory() throws Exception {
        call(eu, "SET", "fay:token", "short", "EX", "300");
        await("a standing copy", SOON, () -> read("fay:token").equals("short") && stands("fay:token", "short"));
        assertTrue(cache.ttl("fsc:fay:token") <= 301);

        for (int i = 0; i < 60; i++) {
            use("many" + i + ":page", "x".repeat(10_000));
        }
        Thread.sleep(BEYOND_BOUND_MILLIS);

        long bytes =
                cache.keys("fsc:many*").stream().mapToLong(cache::memoryUsage).sum();
        assertTrue(bytes > 128 << 10 && bytes <= 256 << 10, bytes + " bytes");
        assertTrue(stands("many59:page", "x"));
    }

    @Test
    void a_strict_key_gets_no_copy_and_an_erasure_leaves_no_name() throws Exception {
        call(us, "SET", "session-without-colon", "secret");
        assertEquals("secret", read("session-without-colon"));
        use("gus:cart", "secret");

        assertEquals(
                1,
                CachedCopies.erase(world.configuration().cache(SidecarWorld.US).orElseThrow(), SidecarWorld.US, "gus"));

        String names = cache.keys("*") + " " + cache.hkeys("fsc:#info") + cache.zrange("fsc:#far", 0, -1);
        assertFalse(names.contains("gus") || names.contains("session"), names);
    }

    /** It runs beside sidecars whose patterns cover all these keys, as during a rolling restart. */
    @Test
    void a_key_that_no_pattern_names_gets_no_copy_and_its_distant_reads_are_counted() throws Exception {
        var configuration = world.document()
                .set("sidecar.boundedKeys", List.of("*:profile"))
                .toConfiguration(Map.of());
        call(eu, "MSET", "kim:profile", "p", "kim:balance", "1", "kim:token", "t");
        try (SidecarProcess sidecar = new SidecarProcess(configuration, SidecarWorld.US, InstantSource.system())) {
            call(sidecar, "SET", "kim:token", "u");
            for (int read = 0; read < 3; read++) {
                assertEquals("$1\r\n1\r\n", call(sidecar, "GET", "kim:balance"));
            }
            await("a standing copy of the profile", SOON, () -> {
                call(sidecar, "SET", "kim:profile", "p");
                call(sidecar, "GET", "kim:profile");
                return cache.hkeys("fsc:#info").toString().contains("kim:profile");
            });
            var ofRegion = configuration.cache(SidecarWorld.US).orElseThrow();
            await(
                    "the count for foreshard status",
                    SOON,
                    () -> ReadCounts.read(ReadCounts.Kind.DISTANT_STRICT, ofRegion, SidecarWorld.US, Instant.now())
                            .filter(counts -> counts.lastHour() >= 3)
                            .isPresent());

            String names = cache.keys("*") + " " + cache.hkeys("fsc:#info");
            assertFalse(names.contains("kim:balance") || names.contains("kim:token"), names);
            assertTrue(
                    sidecar.metrics().registry().scrape().contains("foreshard_sidecar_distant_strict_reads_total 3.0"));
        }
    }

    /** The sidecar learns of the others as it does from the change logs, and then no longer knows which version of this item it has seen. */
    @Test
    @Tag("release")
    void a_copy_survives_two_million_other_items() throws Exception {
        use("hanna:cart", "kept");
        Thread.sleep(BEYOND_BOUND_MILLIS);
        for (int i = 0; i < 2_000_000; i++) {
            us.plane()
                    .local()
                    .written(
                            Key.of(new ItemId("other" + i, "cart")), new ItemVersion(1, 1), System.currentTimeMillis());
        }
        Thread.sleep(BEYOND_BOUND_MILLIS);

        assertReadWithoutWaiting("kept", "hanna:cart");
    }

    @Test
    @Tag("release")
    void the_first_read_after_a_restart_is_no_reason_to_move_unless_it_is_strict() throws Exception {
        List<Key> key = List.of(Key.of(new ItemId("ida", "cart")));
        call(eu, "SET", "ida:cart", "read only");
        us.close();
        try (SidecarProcess started =
                new SidecarProcess(world.configuration(), SidecarWorld.US, InstantSource.system())) {
            ReadPath reads = started.plane().reads();
            assertEquals(CopyHeader.KEPT, reads.read(key, false).get(0).get().header());
            assertEquals(CopyHeader.NONE, reads.read(key, true).get(0).get().header());
        } finally {
            us = startUs();
        }
    }

    @Test
    void a_connection_without_touch_begins_no_standing_copy() throws Exception {
        call(eu, "SET", "report:read", "one");
        try (RawConnection report = SidecarWorld.connect(us)) {
            report.call("CLIENT", "NO-TOUCH", "ON");
            assertEquals("$3\r\none\r\n", report.call("GET", "report:read"));
            report.call("SET", "report:written", "two");
        }
        use("later:used", "three");
        assertFalse(stands("report:read", "one"));
        assertFalse(stands("report:written", "two"));
    }

    /** It runs beside sidecars that lack the option, as during a rolling restart. */
    private static SidecarProcess startWithStaleIfError(ConfigurationDocument document) throws InterruptedException {
        List<String> rules = List.of("{keys: *:brief, staleIfError: 5001ms}", "{keys: *:kept*, staleIfError: 1h}");
        return new SidecarProcess(
                document.set("sidecar.keyRules", rules).toConfiguration(Map.of()),
                SidecarWorld.US,
                InstantSource.system());
    }

    private static void assertUnavailable(SidecarProcess sidecar, String... command) throws IOException {
        String reply = call(sidecar, command);
        assertTrue(reply.startsWith("-UNAVAILABLE"), List.of(command) + ": " + reply);
    }

    @Test
    void copies_outlive_a_silent_home_where_a_key_rule_says_so() throws Exception {
        try {
            String afterWrite;
            try (SidecarProcess first = startWithStaleIfError(world.document())) {
                prepareCopies(first);
                world.postgres.pause();
                String write = writeWhileReading(first);
                // A slow machine can lose the connection before the write is sent, and then the copy stays valid.
                afterWrite = write.startsWith("-UNKNOWN") ? "-UNAVAILABLE" : "$3";
                CachedCopies.erase(
                        world.configuration().cache(SidecarWorld.US).orElseThrow(), SidecarWorld.US, "erased");
                assertOnlyAllowedCopiesAnswer(first);
                assertUnavailable(us, "GET", "jo:kept");
                assertTrue(call(first, "GET", "jo:kept-written").startsWith(afterWrite), write);
            }
            List<String> noKafka = List.of("127.0.0.1:" + SidecarWorld.freePort());
            try (SidecarProcess next = startWithStaleIfError(world.document().set("kafka.bootstrapServers", noKafka))) {
                assertOnlyAllowedCopiesAnswer(next);
                assertCounted(next);
                assertTrue(call(next, "GET", "jo:kept-written").startsWith(afterWrite));
            }
        } finally {
            world.postgres.resume();
            for (SidecarProcess sidecar : List.of(eu, us)) {
                await(
                        "the home",
                        SOON,
                        () -> call(sidecar, "SET", "warm:up", "1").equals("+OK\r\n"));
            }
            awaitKeeper();
        }
    }

    private static void prepareCopies(SidecarProcess reader) throws Exception {
        for (String key : List.of("jo:kept", "jo:brief", "jo:other", "jo:kept-written", "erased:kept")) {
            use(key, "old");
            await("a read", SOON, () -> call(reader, "GET", key).equals("$3\r\nold\r\n"));
        }
        call(eu, "HSET", "jo:kept-hash", "name", "Jo");
        await("a copy", SOON, () -> call(us, "HLEN", "jo:kept-hash").equals(":1\r\n") && stands("jo:kept-hash", "Jo"));
        await("a miss", SOON, () -> call(reader, "GET", "nobody:kept").equals("$-1\r\n"));
        call(eu, "SET", "jo:kept-expiring", "old", "EX", "4");
        call(reader, "GET", "jo:kept-expiring");
        call(reader, "SET", "warm:up", "1");
    }

    /** Returns the reply to the write. Every read of the outage's first seconds has to be served. */
    private static String writeWhileReading(SidecarProcess sidecar) throws Exception {
        var write = new FutureTask<>(() -> call(sidecar, "SET", "jo:kept-written", "new"));
        new Thread(write).start();
        long until = System.currentTimeMillis() + BEYOND_BOUND_MILLIS;
        while (System.currentTimeMillis() < until || !write.isDone()) {
            assertEquals("$3\r\nold\r\n", call(sidecar, "GET", "jo:kept"), () -> doubtsOf(sidecar));
            Thread.sleep(100);
        }
        return write.get();
    }

    /** No copy answers while the region's Redis is slower than its timeout, or while the clocks seem to differ. */
    private static String doubtsOf(SidecarProcess sidecar) {
        return sidecar.metrics()
                .registry()
                .scrape()
                .lines()
                .filter(line -> line.startsWith("foreshard_regional_cache") || line.startsWith("foreshard_clock"))
                .collect(Collectors.joining("\n"));
    }

    private static void assertOnlyAllowedCopiesAnswer(SidecarProcess sidecar) throws Exception {
        await("the probe", SOON, () -> sidecar.plane().homes().isDown(SidecarWorld.EU_1));
        await("the policies", SOON, () -> call(sidecar, "EXISTS", "jo:kept").equals(":1\r\n"));
        assertUnavailable(sidecar, "SET", "jo:kept", "new");
        assertUnavailable(sidecar, "WATCH", "jo:kept");
        assertUnavailable(sidecar, "MGET", "jo:kept", "session-without-colon");
        for (String key : List.of("jo:brief", "jo:other", "jo:kept-expiring", "erased:kept", "nobody:kept")) {
            assertUnavailable(sidecar, "GET", key);
        }
        assertEquals("*2\r\n$3\r\nold\r\n$3\r\nold\r\n", call(sidecar, "MGET", "jo:kept", "jo:kept"));
        assertEquals("$2\r\nJo\r\n", call(sidecar, "HGET", "jo:kept-hash", "name"));
        assertEquals(":-1\r\n", call(sidecar, "TTL", "jo:kept"));
    }

    private static void assertCounted(SidecarProcess sidecar) throws Exception {
        assertTrue(call(sidecar, "INFO", "stats").contains("stale_reads:5\r\n"));
        assertTrue(sidecar.metrics().registry().scrape().contains("foreshard_sidecar_stale_reads_total 5.0"));
        var ofRegion = world.configuration().cache(SidecarWorld.US).orElseThrow();
        await(
                "the counts of both sidecars",
                SOON,
                () -> ReadCounts.read(ReadCounts.Kind.STALE, ofRegion, SidecarWorld.US, Instant.now())
                        .filter(counts -> counts.lastHour() >= 10)
                        .isPresent());
    }
}
