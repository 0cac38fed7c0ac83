package io.foreshard.sidecar;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.controlplane.client.ConfiguredEtcd;
import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.members.ForgettingSwitch;
import io.foreshard.core.PartitionId;
import io.foreshard.partitions.AsyncPartitionStore;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.Pipeline;
import redis.clients.jedis.Transaction;
import redis.clients.jedis.params.SetParams;

/**
 * Running sidecars have PostgreSQL and Redis forget sessions, locks, windows and deleted hashes. Each key is a customer, and the hash spreads them over both
 * stores. It waits for the shipped retry window, below which no key is forgotten.
 */
@Tag("release")
class ForgettingIT {

    private static final int KEYS_OF_EACH_KIND = 5_000;
    private static final int KEYS_PER_PIPELINE = 50;
    private static final int LIVE_KEYS = 100;

    @Test
    @Timeout(value = 15, unit = TimeUnit.MINUTES)
    @SuppressWarnings("try") // the second sidecar only has to run
    void keys_that_have_ended_leave_nothing_and_can_be_used_again() throws Exception {
        try (SidecarWorld world = new SidecarWorld(List.of(SidecarWorld.EU_1, SidecarWorld.US_1))) {
            ForeshardConfiguration configuration = world.document()
                    .set("shardMap.forgetAfter", Duration.ofSeconds(1))
                    .toConfiguration(Map.of());
            try (SidecarProcess eu = new SidecarProcess(configuration, SidecarWorld.EU, InstantSource.system());
                    SidecarProcess us = new SidecarProcess(configuration, SidecarWorld.US, InstantSource.system());
                    Jedis client = new Jedis("127.0.0.1", eu.server().address().getPort(), 60_000);
                    EtcdClient etcd =
                            EtcdClient.connect(ConfiguredEtcd.options(configuration.etcd(), SidecarWorld.EU))) {
                fill(client);
                assertEquals(
                        4 * KEYS_OF_EACH_KIND + LIVE_KEYS,
                        customersWithRecords(world).size());

                new ForgettingSwitch(etcd).turnOn();
                SidecarWorld.await("only the live keys have records", Duration.ofMinutes(8), () -> {
                    Thread.sleep(2_000);
                    return customersWithRecords(world).size() == LIVE_KEYS;
                });

                for (int i = 0; i < LIVE_KEYS; i++) {
                    assertEquals("stays", client.get("live" + i + ":key"));
                    useAgain(client, i);
                }
            }
        }
    }

    /** A key that is created and deleted within one pipeline may never reach its store. */
    private static void fill(Jedis client) {
        for (int first = 0; first < KEYS_OF_EACH_KIND; first += KEYS_PER_PIPELINE) {
            try (Pipeline pipeline = client.pipelined()) {
                for (int i = first; i < first + KEYS_PER_PIPELINE; i++) {
                    var unused = List.of(
                            pipeline.set(
                                    "session" + i + ":key",
                                    "secret",
                                    SetParams.setParams().ex(2)),
                            pipeline.set(
                                    "lock" + i + ":key",
                                    "mine",
                                    SetParams.setParams().nx().ex(600)),
                            pipeline.incr("window" + i + ":key"),
                            pipeline.hset("cart" + i + ":key", "pen", "1"));
                }
                pipeline.sync();
                for (int i = first; i < first + KEYS_PER_PIPELINE; i++) {
                    var unused = List.of(
                            pipeline.del("lock" + i + ":key"),
                            pipeline.expire("window" + i + ":key", 1),
                            pipeline.hdel("cart" + i + ":key", "pen"));
                }
            }
        }
        for (int i = 0; i < LIVE_KEYS; i++) {
            assertEquals("OK", client.set("live" + i + ":key", "stays"));
        }
    }

    private static void useAgain(Jedis client, int i) {
        assertEquals(null, client.get("session" + i + ":key"));
        assertEquals(
                "OK",
                client.set(
                        "lock" + i + ":key", "mine", SetParams.setParams().nx().ex(600)));
        assertEquals(1, client.incr("window" + i + ":key"));
        assertEquals("OK", client.watch("cart" + i + ":key"));
        try (Transaction transaction = client.multi()) {
            var added = transaction.hset("cart" + i + ":key", "ink", "2");
            assertTrue(transaction.exec() != null && added.get() == 1);
        }
        assertEquals(Map.of("ink", "2"), client.hgetAll("cart" + i + ":key"));
    }

    private static Set<String> customersWithRecords(SidecarWorld world) {
        Set<String> customers = new HashSet<>();
        for (PartitionId partition : List.of(SidecarWorld.EU_1, SidecarWorld.US_1)) {
            try (AsyncPartitionStore store = (AsyncPartitionStore) world.store(partition)) {
                String cursor = "";
                do {
                    AsyncPartitionStore.CustomerPage page = store.listCustomers(cursor, 5_000);
                    customers.addAll(page.customers());
                    cursor = page.next();
                } while (!cursor.isEmpty());
            }
        }
        return customers;
    }
}
