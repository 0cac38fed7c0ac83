package io.foreshard.sidecar.regional;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.util.concurrent.Uninterruptibles;
import io.foreshard.configuration.CacheConfiguration;
import io.foreshard.core.Home;
import io.foreshard.core.PartitionId;
import io.foreshard.core.Region;
import io.foreshard.core.access.ItemVersion;
import io.foreshard.core.access.Watermark;
import io.foreshard.core.store.Bytes;
import io.foreshard.core.store.ItemValue;
import io.foreshard.servers.Await;
import io.foreshard.servers.BreakingRelay;
import io.foreshard.servers.Programs;
import io.foreshard.servers.RedisOptions;
import io.foreshard.servers.RedisServer;
import io.foreshard.servers.TemporaryFolder;
import io.foreshard.sidecar.Configured;
import io.foreshard.sidecar.items.ChangeLogWatermarks;
import io.foreshard.sidecar.items.ItemCopy;
import io.foreshard.sidecar.items.Key;
import io.foreshard.sidecar.items.RegionalCache.Found;
import io.foreshard.sidecar.transport.EventLoops;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import redis.clients.jedis.RedisClient;

/** Two sidecars' caches on one real Redis: fills by token, invalidations that win, and what happens when it is gone. */
class RedisRegionalCacheIT {

    private static final PartitionId HOME = new PartitionId("eu-1");
    private static final long SOON_MILLIS = 60_000;

    private final TemporaryFolder folder = TemporaryFolder.create("regional-it");
    private final ScheduledExecutorService timer = Executors.newScheduledThreadPool(1);
    private final EventLoops loops = new EventLoops(2);
    private final SimpleMeterRegistry registry = new SimpleMeterRegistry();
    private RedisServer server = RedisServer.start(folder.resolve("redis"), RedisOptions.cache(8L << 20));
    private RedisRegionalCache one = cache();
    private RedisRegionalCache other = cache();
    private RedisClient redis = RedisClient.create("127.0.0.1", server.port());

    private RedisRegionalCache cache() {
        return cacheAt(server.port());
    }

    private RedisRegionalCache cacheAt(int port) {
        return new RedisRegionalCache(
                settings(Map.of("caches.eu-west.port", port)),
                ChangeLogWatermarks.none(),
                registry,
                loops,
                timer,
                InstantSource.system());
    }

    private static CacheConfiguration settings(Map<String, Object> options) {
        Map<String, Object> all = new HashMap<>(options);
        all.put("caches.eu-west.host", "127.0.0.1");
        return Configured.with(all).cache(new Region("eu-west")).orElseThrow();
    }

    @BeforeEach
    void connect() {
        await("an answer", () -> read(one, key("warm:up")).token().length() > 0);
        await("an answer", () -> read(other, key("warm:up")).token().length() > 0);
    }

    @AfterEach
    void stop() {
        one.close();
        other.close();
        loops.close();
        redis.close();
        server.close();
        timer.shutdownNow();
        folder.close();
    }

    private static Key key(String text) {
        return new Key(text.getBytes(UTF_8));
    }

    private static ItemCopy copy(Key key, @Nullable ItemValue value, long epoch, long version) {
        long now = System.currentTimeMillis();
        return new ItemCopy(key, value, new Home(HOME, epoch), version, ItemCopy.NEVER, now, Watermark.NONE)
                .keptUntil(now + 60_000);
    }

    private static ItemCopy copy(Key key, long epoch, long version) {
        return copy(key, new ItemValue.StringValue(Bytes.utf8("v" + version)), epoch, version);
    }

    private static Found read(RedisRegionalCache cache, Key key) {
        CompletableFuture<Found> found = new CompletableFuture<>();
        cache.read(key, found::complete);
        return found.join();
    }

    private static void await(String what, BooleanSupplier condition) {
        Await.atMost(Duration.ofMillis(SOON_MILLIS)).until(what, condition::getAsBoolean);
    }

    private static void pause() {
        Uninterruptibles.sleepUninterruptibly(Duration.ofMillis(10));
    }

    private double count(String name) {
        return registry.counter("foreshard.regional.cache." + name).count();
    }

    /** Fills, and waits until Redis has judged it. */
    private void fill(RedisRegionalCache cache, ItemCopy copy, Bytes token) {
        double judged = count("fills") + count("fills.refused");
        cache.fill(copy, token);
        await("the fill", () -> count("fills") + count("fills.refused") > judged);
    }

    /** Invalidates, and waits until a later change of the same lane is through. */
    private void invalidate(RedisRegionalCache cache, Key key, ItemVersion itemVersion, boolean closing) {
        cache.invalidate(key, itemVersion, closing);
        Key behind = key("behind:" + System.nanoTime());
        fill(cache, copy(behind, 1, 1), read(cache, behind).token());
    }

    private static long version(Found found) {
        ItemCopy copy = found.copy();
        return copy == null ? 0 : copy.version();
    }

    @Test
    void what_one_sidecar_has_filled_the_other_finds_with_all_it_said() {
        Key key = key("c:x");
        Bytes binary = Bytes.wrap(new byte[] {0, -1, '1', 'C', 13, 10});
        long now = System.currentTimeMillis();
        ItemCopy filled = new ItemCopy(
                        key, new ItemValue.StringValue(binary), new Home(HOME, 7), 3, now + 5000, now, Watermark.NONE)
                .keptUntil(now + 60_000);
        fill(one, filled, read(one, key).token());
        Copies.assertSame(filled, read(other, key).copy());
    }

    @Test
    void a_redis_that_is_slow_to_connect_to_is_skipped_at_first_and_then_used() throws IOException {
        Key key = key("c:x");
        fill(one, copy(key, 1, 5), read(one, key).token());

        try (BreakingRelay relay = BreakingRelay.slowToConnect(server.port(), Duration.ofSeconds(2));
                RedisRegionalCache distant = cacheAt(relay.port())) {
            assertNull(read(distant, key).copy());
            await("the copy", () -> version(read(distant, key)) == 5);
        }
    }

    @Test
    void hashes_and_the_knowledge_that_there_is_nothing_are_kept_too() {
        ItemValue hash = ItemValue.CollectionValue.hash(
                Map.of(Bytes.utf8("name"), Bytes.utf8("Ann"), Bytes.wrap(new byte[] {-1, 0}), Bytes.EMPTY));
        fill(one, copy(key("c:hash"), hash, 1, 1), read(one, key("c:hash")).token());
        fill(one, copy(key("c:none"), null, 1, 2), read(one, key("c:none")).token());
        assertEquals(
                hash,
                java.util.Objects.requireNonNull(read(other, key("c:hash")).copy())
                        .value());
        assertNull(java.util.Objects.requireNonNull(read(other, key("c:none")).copy())
                .value());
        assertNull(read(other, key("c:new")).copy());
    }

    /** In Danish, "aa" sorts after "ab". The last pair is beyond what the numbers of Lua tell apart. */
    @Test
    void versions_are_compared_as_numbers() throws IOException {
        Path locales = Files.createDirectories(folder.resolve("locales"));
        String localedef = Programs.require("localedef", "libc-bin").toString();
        Programs.Result compiled = Programs.run(List.of(
                localedef,
                "-i",
                "da_DK",
                "-f",
                "ISO-8859-1",
                locales.resolve("da_DK").toString()));
        assertEquals(0, compiled.exitCode(), compiled.output());
        RedisOptions options = RedisOptions.cache(8L << 20)
                .with("databases", "4")
                .withPassword("dansk")
                .withEnvironment(Map.of("LOCPATH", locales.toString(), "LC_ALL", "da_DK"));
        try (RedisServer danish = RedisServer.start(folder.resolve("danish"), options)) {
            RedisRegionalCache cache = cache(danish, "dansk");
            await("an answer", () -> read(cache, key("c:x")).token().length() > 0);
            for (long version : List.of(0xaaL, 0xffff_ffffL, 1L << 60)) {
                Key key = key("c:" + version);
                fill(cache, copy(key, 1, version), read(cache, key).token());
                invalidate(cache, key, new ItemVersion(1, version), false);
                assertEquals(version, version(read(cache, key)));
                invalidate(cache, key, new ItemVersion(1, version + 1), false);
                assertNull(read(cache, key).copy());
            }
            cache.close();
        }
    }

    @Test
    void an_invalidation_between_read_and_fill_wins() {
        Key key = key("c:x");
        Bytes token = read(one, key).token();
        invalidate(other, key, new ItemVersion(1, 5), false);
        fill(one, copy(key, 1, 4), token);
        assertNull(read(other, key).copy());
        fill(one, copy(key, 1, 5), token);
        assertEquals(5, version(read(other, key)));
    }

    @Test
    void an_invalidation_drops_what_is_below_it_and_leaves_what_is_not() {
        Key key = key("c:x");
        Bytes token = read(one, key).token();
        fill(one, copy(key, 1, 5), token);
        invalidate(other, key, new ItemVersion(1, 5), false);
        assertEquals(5, version(read(one, key)));
        invalidate(other, key, new ItemVersion(1, 6), false);
        assertNull(read(one, key).copy());
        fill(one, copy(key, 1, 5), token);
        assertNull(read(one, key).copy());
    }

    @Test
    void a_closing_home_takes_its_last_words_back_and_the_fills_that_heard_them() {
        Key key = key("c:x");
        Bytes token = read(one, key).token();
        fill(one, copy(key, 1, 5), token);
        Bytes refreshing = read(other, key).token();
        invalidate(one, key, new ItemVersion(1, 5), true);
        fill(other, copy(key, 1, 5), refreshing);
        Found after = read(other, key);
        assertNull(after.copy());
        fill(other, copy(key, 2, 6), after.token());
        assertEquals(6, version(read(one, key)));
        invalidate(one, key, new ItemVersion(1, 5), true);
        assertEquals(6, version(read(one, key)), "the next home's words are not the closed one's");
    }

    @Test
    void a_fill_without_the_token_of_a_read_is_refused() {
        Key key = key("c:x");
        one.fill(copy(key, 1, 4), Bytes.EMPTY);
        fill(one, copy(key, 1, 4), Bytes.utf8("0123456789abcdef"));
        assertNull(read(one, key).copy());
        fill(one, copy(key, 1, 4), Bytes.utf8("0123456789abcdef"));
        assertNull(read(one, key).copy());
        assertEquals(0, count("fills"));
    }

    @Test
    void an_entry_never_goes_back_whoever_fills_last() {
        Key key = key("c:x");
        Bytes first = read(one, key).token();
        Bytes second = read(other, key).token();
        fill(one, copy(key, 2, 6), first);
        fill(other, copy(key, 2, 5), second);
        fill(other, copy(key, 1, 6), second);
        ItemCopy found = read(one, key).copy();
        assertNotNull(found);
        assertEquals(new ItemVersion(2, 6), found.itemVersion());
    }

    @Test
    void copies_of_two_lives_of_a_key_remove_each_other() {
        Key key = key("c:x");
        Bytes token = read(one, key).token();
        fill(one, copy(key, 1, 1_000_000_001), token);
        fill(other, copy(key, 70, 6), token);

        var afterwards = read(one, key);
        assertNull(afterwards.copy());
        fill(one, copy(key, 1, 1_000_000_001), afterwards.token());
        assertNotNull(read(one, key).copy());
    }

    /** Readers that are slow, writers whose invalidations come in any order: what is there afterwards is the latest, or nothing. */
    @Test
    @Tag("random")
    void after_all_invalidations_have_come_nothing_but_the_latest_state_is_there() {
        long seed = Long.getLong("foreshard.test.seed", 1);
        Random random = new Random(seed);
        for (int round = 0; round < 40; round++) {
            Key key = key("c:" + round);
            long version = 1;
            Bytes[] tokens = {Bytes.EMPTY, Bytes.EMPTY};
            long[] seen = new long[2];
            for (int step = 0; step < 12; step++) {
                int who = random.nextInt(2);
                RedisRegionalCache cache = who == 0 ? one : other;
                switch (random.nextInt(3)) {
                    case 0 -> {
                        tokens[who] = read(cache, key).token();
                        seen[who] = version;
                    }
                    case 1 -> {
                        version++;
                        invalidate(cache, key, new ItemVersion(1, version), false);
                    }
                    default -> {
                        if (tokens[who].length() > 0) {
                            fill(cache, copy(key, 1, seen[who]), tokens[who]);
                        }
                    }
                }
                long found = version(read(one, key));
                assertTrue(found == 0 || found == version, "seed " + seed + ": " + found + " of " + version);
            }
        }
    }

    @Test
    void an_entry_goes_when_its_time_is_over() {
        Key key = key("c:x");
        fill(one, copy(key, 1, 1), read(one, key).token());
        long left = redis.pttl("fsc:c:x");
        assertTrue(left > 50_000 && left <= 60_000, () -> left + " ms");
        assertTrue(redis.pttl("fsc:warm:up") > 0, "markers go, too");
    }

    @Test
    void memory_stays_below_the_limit_of_the_server() {
        ItemValue large = new ItemValue.StringValue(Bytes.wrap(new byte[100_000]));
        for (int i = 0; i < 300; i++) {
            Key key = key("c:large" + i);
            fill(one, copy(key, large, 1, 1), read(one, key).token());
        }
        assertTrue(one.isUp());
        assertTrue(redis.dbSize() < 100);
    }

    @Test
    void a_server_that_takes_no_more_is_a_cache_without_hits_and_not_an_error() {
        redis.configSet("maxmemory-policy", "noeviction");
        redis.configSet("maxmemory", "1mb");
        for (int i = 0; i < 5; i++) {
            Found found = read(one, key("c:full" + i));
            assertNull(found.copy());
            one.fill(copy(key("c:full" + i), 1, 1), found.token());
        }
        assertTrue(one.isUp());
        assertEquals(0, count("failures"));
    }

    @Test
    void a_value_that_is_not_ours_is_overwritten() {
        redis.set("fsc:c:x", "something else");
        fill(one, copy(key("c:x"), 1, 1), read(one, key("c:x")).token());
        assertEquals(1, version(read(other, key("c:x"))));
    }

    @Test
    void a_dead_server_is_skipped_at_once_and_used_again_when_it_is_back() {
        Key key = key("c:x");
        fill(one, copy(key, 1, 1), read(one, key).token());
        server.kill();
        await("giving up", () -> {
            assertNull(read(one, key).copy());
            return !one.isUp();
        });
        for (int i = 0; i < 1000; i++) {
            assertNull(read(one, key).copy());
        }
        assertTrue(count("skipped") >= 1000);
        server.restart();
        await("its return", () -> one.isUp());
        fill(one, copy(key, 1, 2), read(one, key).token());
        assertEquals(2, version(read(one, key)));
    }

    @Test
    void a_server_that_hangs_is_given_up_after_a_few_reads() {
        server.pause();
        for (int waits = 0; one.isUp(); waits++) {
            assertTrue(waits < 20, "reads still wait for it");
            assertNull(read(one, key("c:x")).copy());
        }
        server.resume();
        await("its return", () -> one.isUp());
    }

    @Test
    void a_purge_takes_what_is_forbidden_and_nothing_else_also_if_the_server_was_away() {
        for (String name : List.of("german:x", "german:y", "french:x")) {
            fill(one, copy(key(name), 1, 1), read(one, key(name)).token());
        }
        one.purge(List.of("german*:*"), key -> key.toString().endsWith(":x"));
        await("the purge", () -> !redis.exists("fsc:german:x"));
        assertTrue(redis.exists("fsc:german:y"));
        assertTrue(redis.exists("fsc:french:x"));
        server.pause();
        await("giving up", () -> {
            assertNull(read(one, key("c:x")).copy());
            return !one.isUp();
        });
        one.purge(List.of("french*:*"), key -> true);
        pause();
        server.resume();
        await("the purge that was due", () -> !redis.exists("fsc:french:x"));
        assertFalse(redis.exists("fsc:german:x"));
    }

    @Test
    void a_purge_passes_over_a_name_that_is_no_item() {
        fill(one, copy(key("german:x"), 1, 1), read(one, key("german:x")).token());
        await("the copy", () -> redis.exists("fsc:german:x"));
        redis.set("fsc::x", "another program's");
        one.purge(List.of("*:*"), key -> key.item().customerId().equals("german"));
        await("the purge", () -> !redis.exists("fsc:german:x"));
        assertTrue(redis.exists("fsc::x"));
    }

    /** What an event loop finds that reads all of them in one turn, in the order of the answers. */
    private List<Found> askInOneTurn(RedisRegionalCache cache, List<Key> keys) throws Exception {
        List<Found> heard = new ArrayList<>();
        CompletableFuture<List<Found>> all = new CompletableFuture<>();
        loops.all().get(0).execute(() -> {
            for (Key key : keys) {
                cache.read(key, found -> {
                    heard.add(found);
                    if (heard.size() == keys.size()) {
                        all.complete(heard);
                    }
                });
            }
        });
        return all.get(SOON_MILLIS, TimeUnit.MILLISECONDS);
    }

    private long mgets() {
        return redis.info("commandstats")
                .lines()
                .filter(line -> line.startsWith("cmdstat_mget:calls="))
                .mapToLong(line -> Long.parseLong(line.substring(line.indexOf('=') + 1, line.indexOf(','))))
                .sum();
    }

    @Test
    void what_an_event_loop_asks_in_one_turn_goes_together_and_is_answered_in_order() throws Exception {
        List<Key> keys = new ArrayList<>();
        for (int i = 0; i < 250; i++) {
            keys.add(key("c:" + i));
            one.fill(copy(keys.get(i), 1, i + 1), read(one, keys.get(i)).token());
        }
        await("the fills", () -> count("fills") == 250);
        long before = mgets();
        List<Found> found = askInOneTurn(one, keys);
        for (int i = 0; i < 250; i++) {
            assertEquals(i + 1, version(found.get(i)));
        }
        assertEquals(3, mgets() - before, "of at most a hundred keys each");
    }

    @Test
    void a_key_that_many_ask_for_at_once_is_fetched_once() throws Exception {
        Key key = key("c:hot");
        fill(one, copy(key, 1, 7), read(one, key).token());
        double before = count("hits");
        List<Found> found = askInOneTurn(one, Collections.nCopies(50, key));
        found.forEach(each -> assertEquals(7, version(each)));
        await("the count", () -> count("hits") - before == 1);
    }

    @Test
    void an_event_loop_that_finds_nothing_has_the_token_of_a_fill() throws Exception {
        Key key = key("c:new");
        Bytes token = askInOneTurn(one, List.of(key)).get(0).token();
        fill(one, copy(key, 1, 3), token);
        assertEquals(3, version(askInOneTurn(other, List.of(key)).get(0)));
    }

    @Test
    void a_password_and_a_database_are_used_and_a_wrong_password_is_a_server_that_is_down() {
        RedisOptions options =
                RedisOptions.cache(8L << 20).with("databases", "4").withPassword("open-sesame");
        try (RedisServer locked = RedisServer.start(folder.resolve("locked"), options)) {
            RedisRegionalCache allowed = cache(locked, "open-sesame");
            Key key = key("c:x");
            await("an answer", () -> read(allowed, key).token().length() > 0);
            fill(allowed, copy(key, 1, 5), read(allowed, key).token());
            assertEquals(5, version(read(allowed, key)));
            allowed.close();
            RedisRegionalCache refused = cache(locked, "wrong");
            await("giving up", () -> read(refused, key).copy() == null && !refused.isUp());
            refused.close();
        }
    }

    private RedisRegionalCache cache(RedisServer at, String password) {
        return new RedisRegionalCache(
                settings(Map.of(
                        "caches.eu-west.port",
                        at.port(),
                        "caches.eu-west.database",
                        3,
                        "caches.eu-west.password",
                        password)),
                ChangeLogWatermarks.none(),
                registry,
                loops,
                timer,
                InstantSource.system());
    }
}
