package io.foreshard.sidecar;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.configuration.CacheConfiguration;
import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.core.store.StoreException;
import io.foreshard.partitions.PartitionOptions;
import io.foreshard.partitions.redis.CacheCheck;
import io.foreshard.partitions.redis.CachedCopies;
import io.foreshard.runtime.Resources;
import io.foreshard.servers.Await;
import io.foreshard.servers.RedisSwitchover;
import io.foreshard.servers.TemporaryFolder;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.exceptions.JedisDataException;

/** A sidecar whose partition and cache both switch over while a client counts. */
class SwitchoverIT {

    private static final Duration SOON = Duration.ofSeconds(90);
    private static final String KEY = "alice:visits";
    private static final String CAUSE = "is a read-only replica";

    private final Resources resources = new Resources();
    private final TemporaryFolder folder = resources.add(TemporaryFolder.create("switchover"));
    private final SidecarWorld world = resources.add(new SidecarWorld(List.of(SidecarWorld.US_1)));
    private final AtomicLong acknowledged = new AtomicLong();
    private final AtomicLong unknown = new AtomicLong();
    private final AtomicBoolean counts = new AtomicBoolean(true);

    @AfterEach
    void stop() {
        counts.set(false);
        resources.close();
    }

    @Test
    void the_sidecar_follows_and_no_write_is_lost_or_repeated() throws Exception {
        RedisSwitchover store = resources.add(new RedisSwitchover(world.usStore, folder.resolve("store")));
        RedisSwitchover cache = resources.add(new RedisSwitchover(world.euCache, folder.resolve("cache")));
        int port = SidecarWorld.freePort();
        ForeshardConfiguration configuration =
                world.document().set("sidecars.eu-west.port", port).toConfiguration(Map.of());
        resources.add(new SidecarProcess(configuration, SidecarWorld.EU, InstantSource.system()));
        Jedis writer = connect(port);
        Jedis bounded = connect(port);
        Jedis strict = connect(port);
        strict.readwrite();
        CompletableFuture<Void> counting = CompletableFuture.runAsync(
                () -> count(writer), Thread.ofPlatform().daemon()::start);
        awaitMoreWrites();
        awaitCopy(bounded, "bob");

        store.demote();
        cache.demote();
        String refusal = String.valueOf(
                assertThrows(JedisDataException.class, () -> strict.get(KEY)).getMessage());
        assertTrue(refusal.startsWith("TRYAGAIN ") && refusal.contains("read-only replica"), refusal);
        assertThatCommandsRefuse(configuration.cache(SidecarWorld.EU).orElseThrow());

        cache.moveAddress();
        store.moveAddress();
        awaitMoreWrites();
        counts.set(false);
        counting.join();
        long total = Long.parseLong(strict.get(KEY));
        assertTrue(
                total >= acknowledged.get() && total <= acknowledged.get() + unknown.get(),
                total + " of " + acknowledged);
        awaitCopy(bounded, "carol");
        Await.atMost(SOON)
                .until(
                        "the end of the scripts' old connections",
                        () -> !store.clientsOfOldServer().contains("cmd=eval"));
        Await.atMost(SOON)
                .until(
                        "the end of the cache's old connections",
                        () -> !cache.clientsOfOldServer().contains("name=foreshard"));
    }

    private static void assertThatCommandsRefuse(CacheConfiguration cache) {
        StoreException checked = assertThrows(
                StoreException.class, () -> CacheCheck.ask(cache, SidecarWorld.EU, PartitionOptions.Timeouts.DEFAULT));
        assertTrue(checked.toString().contains(CAUSE), checked::toString);
        assertThrows(StoreException.class, () -> CachedCopies.erase(cache, SidecarWorld.EU, "nobody"));
    }

    private Jedis connect(int port) {
        return resources.add(new Jedis("127.0.0.1", port, (int) SOON.toMillis()));
    }

    private void count(Jedis writer) {
        while (counts.get()) {
            try {
                writer.incr(KEY);
                acknowledged.incrementAndGet();
            } catch (JedisDataException e) {
                if (String.valueOf(e.getMessage()).startsWith("UNKNOWN")) {
                    unknown.incrementAndGet();
                }
            }
        }
    }

    private void awaitMoreWrites() {
        long before = acknowledged.get();
        Await.atMost(SOON).until("writes", () -> acknowledged.get() > before + 10);
    }

    /** Reads new keys, since the sidecar answers a known one from its own memory. */
    private void awaitCopy(Jedis client, String customer) {
        CacheConfiguration cache = world.configuration().cache(SidecarWorld.EU).orElseThrow();
        AtomicLong keys = new AtomicLong();
        Await.atMost(SOON).until("a copy in the cache", () -> {
            String key = customer + ":" + keys.incrementAndGet();
            client.set(key, "value");
            assertEquals("value", client.get(key));
            return !CachedCopies.find(
                            cache, SidecarWorld.EU, item -> item.customerId().equals(customer), 1)
                    .isEmpty();
        });
    }
}
