package io.foreshard.stack.residency;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.core.PartitionId;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.core.store.PartitionStore.ItemPage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLongArray;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.exceptions.JedisDataException;

/** A policy that comes after the data, while clients of the forbidden region use it. */
@Tag("stack")
class LaterPolicyIT {

    private static final int ITEMS = 60;

    private final TwoRegions world = new TwoRegions();

    LaterPolicyIT() throws IOException {}

    @AfterEach
    void stop() throws Exception {
        world.close();
    }

    private static String key(int item) {
        return "de-" + item + ":visits";
    }

    @Test
    void stores_and_caches_of_a_forbidden_region_lose_everything_and_clients_lose_nothing() throws Exception {
        try (EtcdClient etcd = world.etcd()) {
            // Only a sidecar without a cache of its own puts local items into the region's Redis.
            int port = world.startSidecar(
                    "sidecar-1", "us-east", Map.of("sidecar.localCache", "0B", "sidecar.boundedKeys", "de-*"));
            world.startExecutor();
            AtomicLongArray written = new AtomicLongArray(ITEMS);
            try (Jedis client = TwoRegions.connect(port);
                    Jedis cache = TwoRegions.connect(world.cache.port())) {
                for (int item = 0; item < ITEMS; item++) {
                    client.incr(key(item));
                    written.incrementAndGet(item);
                }
                world.await("copies in the cache", () -> {
                    for (int item = 0; item < ITEMS; item++) {
                        client.get(key(item));
                    }
                    return !cache.keys("*de-*").isEmpty();
                });
                assertNotEquals(0, held(world, etcd));

                AtomicBoolean stopped = new AtomicBoolean();
                CompletableFuture<Void> writer = CompletableFuture.runAsync(
                        () -> increment(port, written, stopped),
                        Thread.ofPlatform().daemon()::start);
                world.run("policy", "set", "german", "--customers", "de-*", "--regions", "eu-west");
                world.await("the last value to leave", () -> held(world, etcd) == 0);
                assertEquals(
                        "policy german: all 60 items are where it allows them\n", world.run("policy", "violations"));
                stopped.set(true);
                writer.join();

                client.readwrite();
                for (int item = 0; item < ITEMS; item++) {
                    assertEquals(Long.toString(written.get(item)), client.get(key(item)), key(item));
                }
                client.readonly();
                for (int item = 0; item < ITEMS; item++) {
                    assertEquals(Long.toString(written.get(item)), client.get(key(item)), key(item));
                }
                assertEquals(Set.of(), cache.keys("*de-*"));
            }
        }
    }

    /** Values in the stores of us-east. */
    private static int held(TwoRegions world, EtcdClient etcd) {
        List<String> held = new ArrayList<>();
        for (PartitionId american : TwoRegions.AMERICAN) {
            try (PartitionStore store = world.store(american, etcd)) {
                ItemPage page = store.listAll(ItemPage.START, PartitionStore.MAX_PAGE);
                assertTrue(page.isLast());
                page.items().forEach(listed -> held.add(listed.item().key()));
            }
        }
        return held.size();
    }

    /** Adds one to each item in turn, and repeats what certainly did not happen. */
    private static void increment(int port, AtomicLongArray written, AtomicBoolean stopped) {
        try (Jedis client = TwoRegions.connect(port)) {
            for (int turn = 0; !stopped.get(); turn++) {
                int item = turn % ITEMS;
                try {
                    client.incr(key(item));
                    written.incrementAndGet(item);
                } catch (JedisDataException e) {
                    assertTrue(String.valueOf(e.getMessage()).startsWith("TRYAGAIN"), e::toString);
                }
            }
        }
    }
}
