package io.foreshard.stack.soak;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.controlplane.recovery.MapSurvey;
import io.foreshard.controlplane.shardmap.ShardMap;
import io.foreshard.core.ItemId;
import io.foreshard.core.Region;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.partitions.AsyncPartitionStore;
import io.foreshard.servers.Await;
import io.foreshard.servers.TemporaryFolder;
import io.foreshard.stack.DirectStores;
import io.foreshard.stack.FlinkMode;
import io.foreshard.stack.LocalStack;
import io.foreshard.stack.Progress;
import io.foreshard.stack.StackOptions;
import io.foreshard.stack.StoreKind;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.Pipeline;
import redis.clients.jedis.Transaction;
import redis.clients.jedis.params.SetParams;

/**
 * A deployment with a PostgreSQL and a Redis forgets 20,000 keys: sessions, locks, windows, deleted hashes and tokens that have moved. Each key is a customer,
 * and those with a colon get a home in the client's region. The grace period and the cooldown are short, but the test waits for the shipped retry window.
 */
@Tag("release")
class ForgettingIT {

    private static final Region US = new Region("us-east");
    private static final Region EU = new Region("eu-west");
    private static final int KEYS_OF_EACH_KIND = 4_500;
    private static final int MOVED_KEYS = 2_000;
    private static final int KEYS_PER_PIPELINE = 50;
    private static final int LIVE_KEYS = 100;
    private static final Await PATIENTLY = Await.atMost(Duration.ofMinutes(8)).everyMillis(2_000);

    @Test
    @Timeout(value = 25, unit = TimeUnit.MINUTES)
    void keys_that_have_ended_leave_nothing_and_can_be_used_again() throws Exception {
        try (TemporaryFolder folder = TemporaryFolder.create("forgetting-it");
                LocalStack stack = LocalStack.start(options(folder), Progress.SILENT);
                DirectStores stores = DirectStores.open(stack.configuration());
                Jedis client = new Jedis("127.0.0.1", stack.sidecarPort(EU), 60_000)) {
            List<String> tokens = IntStream.range(0, MOVED_KEYS + LIVE_KEYS)
                    .mapToObj(i -> "token" + i + ":key")
                    .toList();
            tokens.forEach(key -> client.set(key, "stays"));
            move(tokens, stack, stores);
            List<String> live = tokens.subList(0, LIVE_KEYS);
            tokens.subList(LIVE_KEYS, tokens.size()).forEach(key -> assertEquals(1, client.del(key)));
            fill(client);

            Set<String> expected =
                    live.stream().map(key -> ItemId.parse(key).customerId()).collect(Collectors.toSet());
            PATIENTLY.until(
                    () -> "only live keys are left, not those of "
                            + customersInStores(stores).size() + " customers in the stores and "
                            + customersInMap(stores).size() + " in etcd",
                    () -> customersInMap(stores).equals(expected)
                            && customersInStores(stores).equals(expected));

            for (int i = 0; i < LIVE_KEYS; i++) {
                assertEquals("stays", client.get(live.get(i)));
                assertEquals(1, client.incr(tokens.get(LIVE_KEYS + i)));
                useAgain(client, i);
            }
        }
    }

    private static StackOptions options(TemporaryFolder folder) {
        return StackOptions.defaults(folder.resolve("run")).with(options -> {
            options.regions = List.of(US, EU);
            options.roundTrips = Map.of(US, Map.of(EU, Duration.ofMillis(2)));
            options.store = StoreKind.MIXED;
            options.flink = FlinkMode.NONE;
            options.executors = 1;
            options.settings.putAll(
                    Map.of("shardMap.forgetAfter", "10s", "executor.cooldown", "10s", "controlGroup.share", "0"));
        });
    }

    private static void move(List<String> keys, LocalStack stack, DirectStores stores) throws InterruptedException {
        ShardMap map = new ShardMap(stores.etcd());
        Set<ItemId> waiting = keys.stream().map(ItemId::parse).collect(Collectors.toCollection(HashSet::new));
        try (MoveRequester requester = new MoveRequester(stack.configuration(), map)) {
            waiting.forEach(requester::request);
            PATIENTLY.until(() -> waiting.size() + " more moves", () -> {
                waiting.removeIf(item -> map.entryOf(item).isPresent());
                return waiting.isEmpty();
            });
        }
    }

    /** A key that is created and deleted within one pipeline may never reach its store. */
    private static void fill(Jedis client) {
        for (int first = 0; first < KEYS_OF_EACH_KIND; first += KEYS_PER_PIPELINE) {
            try (Pipeline pipeline = client.pipelined()) {
                for (int i = first; i < first + KEYS_PER_PIPELINE; i++) {
                    var _ = List.of(
                            pipeline.set(
                                    "session" + i,
                                    "secret",
                                    SetParams.setParams().ex(2)),
                            pipeline.set(
                                    "lock" + i,
                                    "mine",
                                    SetParams.setParams().nx().ex(600)),
                            pipeline.incr("window" + i),
                            pipeline.hset("cart" + i + ":key", "pen", "1"));
                }
                pipeline.sync();
                for (int i = first; i < first + KEYS_PER_PIPELINE; i++) {
                    var _ = List.of(
                            pipeline.del("lock" + i),
                            pipeline.expire("window" + i, 1),
                            pipeline.hdel("cart" + i + ":key", "pen"));
                }
            }
        }
    }

    private static void useAgain(Jedis client, int i) {
        assertNull(client.get("session" + i));
        assertEquals(
                "OK", client.set("lock" + i, "mine", SetParams.setParams().nx().ex(600)));
        assertEquals(1, client.incr("window" + i));
        assertEquals("OK", client.watch("cart" + i + ":key"));
        try (Transaction transaction = client.multi()) {
            var added = transaction.hset("cart" + i + ":key", "ink", "2");
            assertTrue(transaction.exec() != null && added.get() == 1);
        }
        assertEquals(Map.of("ink", "2"), client.hgetAll("cart" + i + ":key"));
    }

    private static Set<String> customersInMap(DirectStores stores) {
        Set<String> customers = new HashSet<>();
        new MapSurvey(stores.etcd(), stores.rule(), Optional.empty()).changedSince(0, customers::addAll);
        return customers;
    }

    private static Set<String> customersInStores(DirectStores stores) {
        Set<String> customers = new HashSet<>();
        for (PartitionStore store : stores.byPartition().values()) {
            String cursor = "";
            do {
                AsyncPartitionStore.CustomerPage page = ((AsyncPartitionStore) store).listCustomers(cursor, 5_000);
                customers.addAll(page.customers());
                cursor = page.next();
            } while (!cursor.isEmpty());
        }
        return customers;
    }
}
