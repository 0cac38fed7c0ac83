package io.foreshard.sidecar;

import static io.foreshard.sidecar.SidecarWorld.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.core.ItemId;
import io.foreshard.core.Region;
import io.foreshard.partitions.redis.CachedCopies;
import io.foreshard.runtime.Resources;
import io.foreshard.schemas.codec.Topic;
import io.foreshard.servers.RedisOptions;
import io.foreshard.servers.RedisServer;
import io.foreshard.servers.TemporaryFolder;
import io.foreshard.sidecar.items.Key;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.Pipeline;
import redis.clients.jedis.exceptions.JedisDataException;

/** Which commands the regions' Redis servers get, by their own count, and what holds if the keeper or the Redis fails. All items live in eu-west. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class InvalidationsIT {

    private static final Duration SOON = Duration.ofMinutes(1);
    private static final Resources RESOURCES = new Resources();

    /** The usual lease can lapse on a busy machine. The publisher then repeats its whole log, and each repeated change is one more invalidation. */
    private static final Duration LONG_LEASE = Duration.ofMinutes(2);

    private static SidecarWorld world;
    private static Jedis eu;
    private static Jedis us;
    private static Jedis euCache;
    private static Jedis usCache;

    @BeforeAll
    static void start() throws Exception {
        world = RESOURCES.add(new SidecarWorld());
        euCache = connect(world.euCache.port());
        usCache = connect(world.usCache.port());
        eu = connect(RESOURCES.add(sidecar(SidecarWorld.EU)).server().address().getPort());
        us = connect(RESOURCES.add(sidecar(SidecarWorld.US)).server().address().getPort());
        await("the first write", SOON, () -> reply(() -> eu.set("warm:up", "1")).equals("OK"));
        awaitKeeper(euCache);
        awaitKeeper(usCache);
    }

    @AfterAll
    static void stop() {
        RESOURCES.close();
    }

    private static SidecarProcess sidecar(Region region) throws InterruptedException {
        return new SidecarProcess(configuration(), region, InstantSource.system(), LONG_LEASE);
    }

    private static ForeshardConfiguration configuration() {
        return world.document()
                .set("sidecar.keyRules", List.of("{keys: *:kept, staleIfError: 1h}"))
                .set("sidecar.requestTimeout", Duration.ofSeconds(20))
                .set("sidecar.standingCopies.memory", "128KiB")
                .toConfiguration(Map.of());
    }

    private static Jedis connect(int port) {
        return RESOURCES.add(new Jedis("127.0.0.1", port, (int) SOON.toMillis()));
    }

    private static String reply(Supplier<String> command) {
        try {
            return String.valueOf(command.get());
        } catch (JedisDataException e) {
            return String.valueOf(e.getMessage());
        }
    }

    private static void awaitKeeper(Jedis cache) throws Exception {
        int streams = world.configuration().kafka().settings(Topic.ITEM_CHANGES).partitions();
        long now = System.currentTimeMillis();
        await(
                "the keeper",
                SOON,
                () -> streams
                        == cache.hgetAll(CachedCopies.PROGRESS).entrySet().stream()
                                .filter(field -> field.getKey().startsWith("until/eu-1/")
                                        && Long.parseLong(field.getValue()) > now)
                                .count());
    }

    /** Redis includes the commands that scripts call. */
    private static long calls(Jedis cache, String commandPattern) {
        return Pattern.compile("cmdstat_" + commandPattern + ":calls=(\\d+)")
                .matcher(cache.info("commandstats"))
                .results()
                .mapToLong(found -> Long.parseLong(found.group(1)))
                .sum();
    }

    @Test
    void a_local_request_causes_at_most_one_command_even_if_the_index_is_full() throws Exception {
        int items = 1500;
        euCache.configResetStat();
        try (Pipeline requests = eu.pipelined()) {
            for (int i = 0; i < items; i++) {
                requests.set("local" + i % 20 + ":" + i, "value");
                requests.get("local" + i % 20 + ":" + i);
            }
        }
        await("the notes", SOON, () -> euCache.type("fsc:#near").equals("zset"));
        awaitKeeper(euCache);

        // The two commands that are left out are those with which this test waits.
        long commands = calls(euCache, "(?!hgetall|type)[^:]+");
        assertTrue(commands <= 2L * items, () -> euCache.info("commandstats"));
        assertEquals(Set.of(), euCache.keys("fsc:local*"));
        assertTrue(Long.parseLong(euCache.hget("fsc:#info", "bytes")) <= 128 << 10);
    }

    /** This runs before any standing copy exists, whose refreshes would be counted too. */
    @Test
    @Order(1)
    void a_write_causes_one_invalidation_with_one_sidecar_and_with_three() throws Exception {
        assertOneInvalidationPerWrite("one");
        try (Resources more = new Resources()) {
            for (int i = 0; i < 2; i++) {
                awaitFollower(more.add(sidecar(SidecarWorld.US)));
            }
            assertOneInvalidationPerWrite("three");
        }
    }

    /** The read has the home track the key, so that it logs the write. */
    private static void awaitFollower(SidecarProcess sidecar) throws Exception {
        Key key = Key.of(new ItemId("warm", "up"));
        long before = sidecar.plane().local().token(key);
        await(
                "the follower",
                SOON,
                () -> eu.get("warm:up") != null
                        && eu.incr("warm:up") > 0
                        && sidecar.plane().local().token(key) > before);
    }

    /** Each invalidation of an entry reads its head once. Strict connections begin no standing copies, which would read it too. */
    private static void assertOneInvalidationPerWrite(String customer) throws Exception {
        awaitKeeper(usCache);
        usCache.configResetStat();
        us.readwrite();
        for (int i = 0; i < 100; i++) {
            usCache.set("fsc:" + customer + ":" + i, "1L" + "0".repeat(64));
            (i % 2 == 0 ? eu : us).set(customer + ":" + i, "value");
        }
        us.readonly();
        awaitKeeper(usCache);
        // After a timeout, the keeper repeats its last record.
        assertEquals(1.0, calls(usCache, "getrange") / 100.0, 0.05);
    }

    private static boolean hasOldCopy(String key) {
        return hasOldCopy(usCache, key);
    }

    private static boolean hasOldCopy(Jedis cache, String key) {
        return String.valueOf(cache.get("fsc:" + key)).endsWith("old");
    }

    /** A sidecar skips a slow Redis and then answers from its memory, so each attempt takes a new key. */
    private static String keyWithOldCopy(String pattern) throws Exception {
        List<String> keys = new ArrayList<>();
        await("a copy", SOON, () -> {
            String key = pattern.formatted(keys.size());
            keys.add(key);
            eu.set(key, "old");
            return reply(() -> us.get(key)).equals("old") && keys.stream().anyMatch(InvalidationsIT::hasOldCopy);
        });
        return keys.stream().filter(InvalidationsIT::hasOldCopy).findFirst().orElseThrow();
    }

    @Test
    void without_a_keeper_the_bound_holds_and_a_follower_drops_what_could_answer_stale_reads() throws Exception {
        String plain = keyWithOldCopy("anna%d:cart");
        String covered = keyWithOldCopy("anna%d:kept");
        // Each batch of the keeper begins with this command.
        usCache.aclSetUser("default", "-hget");
        try {
            eu.mset(plain, "new", covered, "new");
            await("the follower's invalidation", SOON, () -> !hasOldCopy(covered));
            assertTrue(hasOldCopy(plain));
            Thread.sleep(SidecarWorld.BOUND.toMillis());
            assertEquals("new", us.get(plain));
        } finally {
            usCache.aclSetUser("default", "+hget");
        }
    }

    /** The sidecar has a Redis of its own, which the keeper does not touch. */
    @Test
    void without_standing_copies_a_deleted_value_leaves_the_redis_too() throws Exception {
        TemporaryFolder folder = RESOURCES.add(TemporaryFolder.create("invalidations"));
        RedisServer server = RESOURCES.add(RedisServer.start(folder.resolve("cache"), RedisOptions.cache(8 << 20)));
        Jedis cache = connect(server.port());
        var configuration = world.document()
                .set("sidecar.standingCopies.lifetime", "0s")
                .set("sidecar.cacheTimeToLive", "1h")
                .set("sidecar.localCache", "0B")
                .set("caches.us-east.port", server.port())
                .toConfiguration(Map.of());
        String key = "cleo:cart";
        eu.set(key, "old");
        try (var sidecar = new SidecarProcess(configuration, SidecarWorld.US, InstantSource.system())) {
            Jedis reader = connect(sidecar.server().address().getPort());
            await("a copy", SOON, () -> reply(() -> reader.get(key)).equals("old") && hasOldCopy(cache, key));
            // The changes are repeated, because the election may not be over yet.
            await("the invalidation", SOON, () -> {
                eu.set(key, "old");
                return eu.del(key) == 1 && !hasOldCopy(cache, key);
            });
        }
    }

    @Test
    void no_client_learns_of_a_change_while_the_old_copy_cannot_be_dropped() throws Exception {
        String key = keyWithOldCopy("ben%d:kept");
        List.of(euCache, usCache).forEach(cache -> cache.aclSetUser("default", "-evalsha", "-del"));
        us.readwrite();
        try {
            assertThrows(JedisDataException.class, () -> us.set(key, "new"));
            assertEquals("OK", eu.set(key, "new"));
            assertEquals("new", eu.get(key));
            assertEquals("OK", us.set("ben:cart", "new"));
            assertEquals(
                    "UNAVAILABLE '" + key + "' has staleIfError, and the region's cache does not answer",
                    reply(() -> us.get(key)));
            assertTrue(hasOldCopy(key));
        } finally {
            List.of(euCache, usCache).forEach(cache -> cache.aclSetUser("default", "+evalsha", "+del"));
            us.readonly();
        }
        await("the new value", SOON, () -> reply(() -> us.get(key)).equals("new"));
        assertFalse(hasOldCopy(key));
    }

    /** This runs last, because the region is left without a keeper for a while. */
    @Test
    @Order(Integer.MAX_VALUE)
    void without_etcd_a_deleted_value_leaves_the_redis() throws Exception {
        SidecarProcess withUsualLease =
                RESOURCES.add(new SidecarProcess(configuration(), SidecarWorld.US, InstantSource.system()));
        awaitFollower(withUsualLease);
        String key = keyWithOldCopy("dora%d:cart");
        usCache.persist("fsc:" + key);
        // The keeper fails from here on, so the deletion also falls into the time before the lease ends.
        usCache.aclSetUser("default", "-hget");
        eu.del(key);
        awaitFollower(withUsualLease);
        world.etcd.pause();
        try {
            await("the invalidation", SOON, () -> !hasOldCopy(key));
        } finally {
            world.etcd.resume();
            usCache.aclSetUser("default", "+hget");
        }
    }
}
