package io.foreshard.stack.residency;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.shardmap.ShardMap;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.store.ChangeLogPage;
import io.foreshard.core.store.PartitionStore;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.commands.ProtocolCommand;
import redis.clients.jedis.exceptions.JedisDataException;
import redis.clients.jedis.params.SetParams;

/** With a policy that allows only eu-west, clients in us-east create items: nothing of them is ever in us-east. */
@Tag("stack")
class FirstHomesIT {

    private static final int CUSTOMERS = 50;
    private static final ProtocolCommand SETNX = () -> "SETNX".getBytes(UTF_8);

    private static TwoRegions world;
    private static EtcdClient etcd;
    private static final Map<PartitionId, PartitionStore> STORES = new HashMap<>();
    private static int first;
    private static int second;

    @BeforeAll
    static void start() throws Exception {
        world = new TwoRegions();
        first = world.startSidecar("sidecar-1", "us-east");
        second = world.startSidecar("sidecar-2", "us-east");
        etcd = world.etcd();
        TwoRegions.AMERICAN.forEach(id -> STORES.put(id, world.store(id, etcd)));
        STORES.put(TwoRegions.EUROPEAN, world.store(TwoRegions.EUROPEAN, etcd));
        world.run("policy", "set", "german", "--customers", "de-*", "--regions", "eu-west");
        world.await("the policy in force", () -> isInForce("sidecar-1") && isInForce("sidecar-2"));
    }

    private static boolean isInForce(String sidecar) throws Exception {
        return world.log(sidecar).contains("1 placement policies are in force");
    }

    @AfterAll
    static void stop() throws Exception {
        STORES.values().forEach(PartitionStore::close);
        etcd.close();
        world.close();
    }

    private static PartitionStore store(PartitionId id) {
        return requireNonNull(STORES.get(id));
    }

    /** Repeats what was not done, as clients do. */
    private static void write(Runnable command) {
        for (int attempt = 1; ; attempt++) {
            try {
                command.run();
                return;
            } catch (JedisDataException e) {
                boolean again = String.valueOf(e.getMessage()).startsWith("TRYAGAIN") && attempt < 20;
                assertTrue(again, () -> e + world.logs());
            }
        }
    }

    private static void assertOnlyInEurope(List<ItemId> items) {
        Set<String> customers =
                Set.copyOf(items.stream().map(ItemId::customerId).toList());
        for (PartitionId american : TwoRegions.AMERICAN) {
            PartitionStore store = store(american);
            for (ItemId item : items) {
                assertEquals(Optional.empty(), store.inspect(item).snapshot(), item + " in " + american);
            }
            for (ChangeLogPage.Entry change : store.changesSince(0, 10_000).entries()) {
                assertTrue(!customers.contains(change.item().customerId()), change + " in " + american);
            }
        }
        for (ItemId item : items) {
            assertTrue(store(TwoRegions.EUROPEAN).inspect(item).snapshot().isPresent(), item + " in eu-1");
        }
        try (Jedis cache = TwoRegions.connect(world.cache.port())) {
            assertEquals(Set.of(), cache.keys("*de-*"));
        }
    }

    private static List<ItemId> items(String prefix) {
        List<ItemId> items = new ArrayList<>();
        for (int i = 0; i < CUSTOMERS; i++) {
            items.add(new ItemId("de-" + prefix + i, "x"));
        }
        return items;
    }

    @Test
    void whatever_command_creates_an_item_of_a_new_customer_it_is_created_where_the_policy_allows() {
        List<ItemId> items = items("a");
        try (Jedis client = TwoRegions.connect(first)) {
            client.readwrite();
            for (int i = 0; i < CUSTOMERS - 2; i++) {
                String key = items.get(i).key();
                switch (i % 6) {
                    case 0 -> write(() -> assertEquals("OK", client.set(key, "secret")));
                    case 1 -> write(() -> assertEquals(1, client.incr(key)));
                    case 2 -> write(() -> assertEquals(1, client.hset(key, "name", "secret")));
                    case 3 -> write(() -> assertEquals(6, client.append(key, "secret")));
                    case 4 -> write(() -> assertEquals(1L, client.sendCommand(SETNX, key, "secret")));
                    default -> write(() -> assertEquals(1, client.hincrBy(key, "visits", 1)));
                }
            }
            String[] last = {
                items.get(CUSTOMERS - 2).key(), "one", items.get(CUSTOMERS - 1).key(), "two"
            };
            write(() -> assertEquals("OK", client.mset(last)));
            assertEquals(List.of("one", "two"), client.mget(last[0], last[2]));
            assertEquals("1", client.get(items.get(1).key()));
        }
        assertOnlyInEurope(items);
    }

    @Test
    void two_sidecars_that_write_the_same_new_customers_agree() {
        List<ItemId> items = items("b");
        List<CompletableFuture<Void>> both = List.of(increments(first, items), increments(second, items));
        both.forEach(CompletableFuture::join);
        try (Jedis client = TwoRegions.connect(first)) {
            client.readwrite();
            items.forEach(item -> assertEquals("2", client.get(item.key())));
        }
        assertOnlyInEurope(items);
        ShardMap map = new ShardMap(etcd);
        items.forEach(item ->
                assertEquals(TwoRegions.EUROPEAN, map.locate(item).home().partition()));
    }

    private static CompletableFuture<Void> increments(int port, List<ItemId> items) {
        return CompletableFuture.runAsync(
                () -> {
                    try (Jedis client = TwoRegions.connect(port)) {
                        items.forEach(item -> write(() -> client.incr(item.key())));
                    }
                },
                Thread.ofPlatform().daemon()::start);
    }

    @Test
    void a_sidecar_that_is_killed_in_the_middle_leaves_nothing_that_another_one_does_not_complete() throws Exception {
        List<ItemId> items = items("c");
        int port = world.startSidecar("sidecar-killed", "us-east");
        world.await("the policy in force", () -> isInForce("sidecar-killed"));
        CompletableFuture<Void> writes = CompletableFuture.runAsync(
                () -> {
                    try (Jedis client = TwoRegions.connect(port)) {
                        var pipeline = client.pipelined();
                        items.forEach(item -> pipeline.set(item.key(), "secret"));
                        pipeline.sync();
                    }
                },
                Thread.ofPlatform().daemon()::start);
        ShardMap map = new ShardMap(etcd);
        world.await(
                "the first assignment",
                () -> items.stream()
                        .anyMatch(item -> map.customer(item.customerId()).isPresent()));
        world.kill("sidecar-killed");
        boolean _ = writes.handle((done, failure) -> failure == null).join();
        try (Jedis client = TwoRegions.connect(first)) {
            client.readwrite();
            items.forEach(item -> write(() -> assertEquals("OK", client.set(item.key(), "again"))));
            items.forEach(item -> assertEquals("again", client.get(item.key())));
        }
        assertOnlyInEurope(items);
    }

    @Test
    void a_new_item_of_a_customer_with_data_elsewhere_is_created_where_its_policy_allows() throws Exception {
        world.startExecutor();
        world.run("policy", "set", "cards", "--customers", "mixed-*", "--items", "card*", "--regions", "eu-west");
        world.await(
                "both policies in force", () -> world.log("sidecar-1").contains("2 placement policies are in force"));
        List<ItemId> cards = new ArrayList<>();
        ShardMap map = new ShardMap(etcd);
        try (Jedis client = TwoRegions.connect(first)) {
            client.readwrite();
            for (int i = 0; cards.size() < 6; i++) {
                ItemId other = new ItemId("mixed-" + i, "profile");
                if (!map.locate(other).home().partition().equals(TwoRegions.EUROPEAN)) {
                    ItemId card = new ItemId(other.customerId(), "card");
                    cards.add(card);
                    write(() -> assertEquals("OK", client.set(other.key(), "anywhere")));
                    write(() -> assertEquals("OK", client.set(card.key(), "secret", new SetParams().nx())));
                    write(() -> assertEquals(12, client.append(card.key(), "secret")));
                    assertEquals("secretsecret", client.get(card.key()));
                    assertEquals("anywhere", client.get(other.key()));
                }
            }
        }
        for (ItemId card : cards) {
            assertEquals(TwoRegions.EUROPEAN, map.locate(card).home().partition());
            for (PartitionId american : TwoRegions.AMERICAN) {
                long bytes = store(american)
                        .inspect(card)
                        .snapshot()
                        .flatMap(copy -> copy.value())
                        .map(value -> value.size())
                        .orElse(0L);
                assertEquals(0, bytes, "an item without content is all that was ever there");
            }
        }
    }

    @Test
    void a_sidecar_that_starts_without_kafka_takes_the_policies_from_etcd() throws Exception {
        try (Jedis client = TwoRegions.connect(first)) {
            write(() -> assertEquals("OK", client.set("fr-1:old", "one")));
        }
        world.kafka.kill();
        try {
            int port = world.startSidecar("sidecar-alone", "us-east");
            try (Jedis client = TwoRegions.connect(port)) {
                write(() -> assertEquals("OK", client.set("fr-1:old", "two")));
                world.await(
                        "the policies", () -> world.log("sidecar-alone").contains("placement policies are in force"));
                write(() -> assertEquals("OK", client.set("fr-1:new", "three")));
            }
        } finally {
            world.kafka.restart();
        }
    }
}
