package io.foreshard.sidecar;

import static io.foreshard.sidecar.SidecarWorld.EU;
import static io.foreshard.sidecar.SidecarWorld.EU_1;
import static io.foreshard.sidecar.SidecarWorld.US_1;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTimeout;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.configuration.PartitionConfiguration;
import io.foreshard.configuration.Secret;
import io.foreshard.controlplane.client.ConfiguredEtcd;
import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.recovery.StoreRegister;
import io.foreshard.controlplane.shardmap.ShardMap;
import io.foreshard.core.DefaultRule;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.recovery.KnownStores;
import io.foreshard.core.recovery.StoreProof;
import io.foreshard.core.recovery.StoreStamp;
import io.foreshard.core.store.CommandOutcome;
import io.foreshard.core.store.Fence;
import io.foreshard.core.store.ItemSnapshot;
import io.foreshard.core.store.StoreCommand;
import io.foreshard.partitions.AsyncPartitionStore;
import io.foreshard.partitions.ConfiguredPartitions;
import io.foreshard.partitions.PartitionOptions;
import io.foreshard.partitions.PartitionStores;
import io.foreshard.partitions.tables.TableGroupInstallation;
import io.foreshard.runtime.Resources;
import io.foreshard.servers.RedisServer;
import io.foreshard.sidecar.routing.HomeRouter;
import io.foreshard.workflows.homes.CustomerAssignments;
import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/**
 * etcd and the default partition fall silent, and eu-west keeps serving what its PostgreSQL and its Redis own. The tests follow one outage from its first
 * second, and no read or write of a customer of the region is repeated. Rows are adopted in us-2, which stays in reach.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class OwnCustomersIT {

    private static final Duration SOON = Duration.ofMinutes(1);
    private static final PartitionId EU_2 = new PartitionId("eu-2");
    private static final PartitionId US_2 = new PartitionId("us-2");
    private static final String OK = "+OK\r\n";
    private static final Resources OPEN = new Resources();
    private static final Map<PartitionId, AsyncPartitionStore> STORES = new HashMap<>();

    private static SidecarWorld world;
    private static RedisServer euRedis;
    private static SidecarProcess sidecar;
    private static RawConnection client;
    private static long epoch = 10_000;

    @BeforeAll
    static void start() throws Exception {
        world = OPEN.add(new SidecarWorld(List.of(US_1)));
        euRedis = OPEN.add(RedisServer.start(world.usStore.folder().resolveSibling("eu-2")));
        world.postgres.execute("CREATE DATABASE far");
        ForeshardConfiguration configuration = configuration();
        try (EtcdClient etcd = EtcdClient.open(ConfiguredEtcd.options(configuration.etcd(), EU))) {
            ShardMap map = new ShardMap(etcd);
            DefaultRule rule = map.changeRule(map.rule().orElseThrow().withTableGroups(Map.of("shop", US_2)))
                    .orElseThrow();
            KnownStores known = new StoreRegister(etcd).update(before -> before.issuing("test", rule.epoch()));
            for (PartitionConfiguration partition : configuration.partitions().values()) {
                open(configuration, partition, rule, known);
            }
            new CustomerAssignments(etcd, STORES)
                    .assignNew(
                            Map.of("ann", EU_1, "bob", EU_2, "eve", EU_1, "gus", EU_2, "ida", EU_2, "joe", EU_2),
                            (customer, home) -> {});
        }
        sidecar = OPEN.add(new SidecarProcess(configuration, EU, InstantSource.system()));
        client = strict(sidecar);
        for (String key : List.of("seen:a", "seen:b", "seen:c", "eve:abroad", "ida:abroad")) {
            SidecarWorld.await(
                    "a first write", SOON, () -> client.call("SET", key, "1").equals(OK));
        }
        move("seen:a", US_1, EU_1);
        move("seen:b", US_1, EU_2);
        move("eve:abroad", EU_1, US_1);
        move("ida:abroad", EU_2, US_1);
        move("1:shop", US_2, EU_1);
        prepare("3:shop", US_2, EU_1);
    }

    private static ForeshardConfiguration configuration() {
        return world.document()
                .set("partitions.eu-2.region", "eu-west")
                .set("partitions.eu-2.kind", "redis")
                .set("partitions.eu-2.host", "127.0.0.1")
                .set("partitions.eu-2.port", euRedis.port())
                .set("partitions.us-2.region", "us-east")
                .set("partitions.us-2.kind", "postgres")
                .set("partitions.us-2.host", "127.0.0.1")
                .set("partitions.us-2.port", world.postgres.port())
                .set("partitions.us-2.database", "far")
                .set("partitions.us-2.user", world.postgres.user())
                .set("partitions.us-2.password", new Secret(world.postgres.password()))
                .set("tables.shop.key", "id")
                .set("tables.shop.tables", List.of("accounts"))
                .toConfiguration(Map.of());
    }

    private static void open(
            ForeshardConfiguration configuration, PartitionConfiguration partition, DefaultRule rule, KnownStores known)
            throws SQLException {
        PartitionOptions options = ConfiguredPartitions.optionsUnverified(configuration, partition, EU);
        AsyncPartitionStore store = OPEN.add(PartitionStores.open(options));
        STORES.put(partition.id(), store);
        store.initialize(rule);
        StoreProof proof = store.stamps().prove();
        assertTrue(store.stamps()
                .write(proof, new StoreStamp(known.deployment(), known.issued(), Instant.now(), proof.server())));
        if (store.tables().isPresent()) {
            createAccounts(partition);
            try (var installation = new TableGroupInstallation(
                    options, requireNonNull(configuration.tables().get("shop")), world.postgres.user())) {
                installation.install(Optional.of(US_2));
            }
        }
    }

    private static void createAccounts(PartitionConfiguration partition) throws SQLException {
        String url = "jdbc:postgresql://127.0.0.1:" + world.postgres.port() + "/" + partition.database();
        try (Connection connection =
                        DriverManager.getConnection(url, world.postgres.user(), world.postgres.password());
                Statement statement = connection.createStatement()) {
            statement.execute("CREATE TABLE public.accounts (id bigint PRIMARY KEY)");
            if (partition.id().equals(US_2)) {
                statement.execute("INSERT INTO public.accounts VALUES (1), (2), (3)");
            }
        }
    }

    private static RawConnection strict(SidecarProcess to) throws IOException {
        RawConnection connection = OPEN.add(SidecarWorld.connect(to));
        assertEquals(OK, connection.call("READWRITE"));
        return connection;
    }

    private static AsyncPartitionStore store(PartitionId id) {
        return requireNonNull(STORES.get(id));
    }

    private static Fence prepare(String key, PartitionId from, PartitionId to) {
        ItemId item = ItemId.parse(key);
        Fence fence = new Fence(++epoch, 1);
        ItemSnapshot copy = store(from).inspect(item).snapshot().orElseThrow();
        CommandOutcome installed = store(to).execute(item, new StoreCommand.InstallShadow(fence, copy, 1));
        assertTrue(installed.done(), () -> copy + ": " + installed);
        ItemSnapshot last = store(from)
                .execute(item, new StoreCommand.Freeze(fence))
                .finalCopy()
                .orElseThrow();
        assertTrue(
                store(to).execute(item, new StoreCommand.Prepare(fence, last)).done());
        return fence;
    }

    /** The sidecar's map does not hear of this move, as if its watch had been cut off first. */
    private static void move(String key, PartitionId from, PartitionId to) {
        Fence fence = prepare(key, from, to);
        assertTrue(store(to)
                .execute(ItemId.parse(key), new StoreCommand.Activate(fence))
                .done());
        assertTrue(store(from)
                .execute(ItemId.parse(key), new StoreCommand.Release(fence, to))
                .done());
    }

    @AfterAll
    static void stop() {
        world.etcd.resume();
        world.usStore.resume();
        OPEN.close();
    }

    @Test
    @Order(1)
    void in_the_first_seconds_an_item_that_has_just_arrived_is_written_once_and_cold_customers_are_served()
            throws Exception {
        world.etcd.pause();
        world.usStore.pause();
        // Only the former home, which has got this write, could tell whether it came before the move.
        assertError("UNKNOWN", client.call("INCR", "seen:a"));
        assertEquals("$1\r\n1\r\n", client.call("GET", "seen:a"));
        assertEquals(":2\r\n", client.call("INCR", "seen:a"));
        assertServed(client);
    }

    @Test
    @Order(2)
    void they_are_still_served_once_the_other_region_counts_as_down() throws Exception {
        SidecarWorld.await(
                "that us-1 is down", SOON, () -> sidecar.plane().homes().isDown(US_1));
        assertServed(client);
    }

    /** The pause outlasts the 1.8 s that a store gets while the default partition could answer instead. */
    @Test
    @Order(2)
    @Tag("release")
    void a_busy_store_of_the_region_is_waited_for_while_the_default_partition_is_down() throws Exception {
        world.etcd.pause();
        world.usStore.pause();
        SidecarWorld.await("that us-1 is down", SOON, () -> {
            client.call("GET", "seen:c");
            return sidecar.plane().homes().isDown(US_1);
        });
        try (RawConnection admin = new RawConnection(euRedis.port())) {
            assertEquals(OK, admin.call("CLIENT", "PAUSE", "2200"));
        }
        assertEquals(
                EU_2,
                sidecar.plane().homes().locate(ItemId.parse("joe:x")).get().partition());
    }

    @Test
    @Order(3)
    void a_home_is_answered_only_if_the_map_had_it_or_a_store_confirms_it() throws Exception {
        assertHome(US_1, client.call("FORESHARD.HOME", "seen:c"));
        assertHome(EU_2, client.call("FORESHARD.HOME", "seen:b"));
        assertHome(US_2, client.call("FORESHARD.HOME", "2:shop"));
        SidecarWorld.await(
                "the home of another spelling",
                SOON,
                () -> client.call("FORESHARD.HOME", "01:shop").contains("eu-1"));
        assertEquals(
                "-TRYAGAIN the home of '3:shop' is not known: etcd does not answer, and no verified partition in reach owns it\r\n",
                client.call("FORESHARD.HOME", "3:shop"));
        assertError("TRYAGAIN", client.call("FORESHARD.HOME", "stranger:x"));
    }

    @Test
    @Order(4)
    void nothing_is_created_denied_or_left_out_without_the_partition_that_decides() throws Exception {
        assertError("UNAVAILABLE", client.call("GET", "stranger:x"));
        assertError("UNAVAILABLE", client.call("SET", "stranger:x", "1"));
        assertError("UNAVAILABLE", client.call("GET", "eve:abroad"));
        assertError("UNAVAILABLE", client.call("KEYS", "eve:*"));
        assertError("UNAVAILABLE", client.call("KEYS", "seen:*"));
        assertError("TRYAGAIN", client.call("FORESHARD.SIGNUP", "4:shop"));
    }

    @Test
    @Order(6)
    void a_sidecar_that_starts_now_believes_only_the_store_that_cannot_have_gone_back() throws Exception {
        assertEquals(OK, client.call("SET", "gus:x", "1"));
        euRedis.stop();
        euRedis.restart();
        RawConnection late = strict(OPEN.add(new SidecarProcess(configuration(), EU, InstantSource.system())));
        assertEquals(":3\r\n", late.call("INCR", "seen:a"));
        assertHome(EU_1, late.call("FORESHARD.HOME", "1:shop"));
        String unchanged = store(EU_1).stamps().prove().incarnation();
        SidecarWorld.await(
                "a verdict",
                SOON,
                () -> late.call("FORESHARD.SERVER", "eu-1", unchanged).equals(OK));

        String restarted = store(EU_2).stamps().prove().incarnation();
        SidecarWorld.await(
                "that eu-2 is admitted without an audit",
                SOON,
                () -> !late.call("FORESHARD.SERVER", "eu-2", restarted).startsWith("-TRYAGAIN"));
        assertError("TRYAGAIN", late.call("FORESHARD.HOME", "gus:x"));
        assertError("UNAVAILABLE", late.call("INCR", "gus:x"));
        assertError("ERR", late.call("FORESHARD.SERVER", "eu-2", restarted));
    }

    /** Without the redirect, the second read would wait until the silent default partition counts as down. */
    @Test
    @Order(9)
    void only_the_first_request_for_a_lost_home_visits_the_default_partition() throws Exception {
        HomeRouter homes = sidecar.plane().homes();
        world.usStore.resume();
        euRedis.stop();
        SidecarWorld.await("that only eu-2 is down", SOON, () -> homes.isDown(EU_2) && !homes.isDown(US_1));
        assertError("UNAVAILABLE", client.call("GET", "gus:lost"));

        world.usStore.pause();
        assertTimeout(Duration.ofSeconds(2), () -> assertError("UNAVAILABLE", client.call("GET", "gus:lost")));
    }

    private static void assertServed(RawConnection to) throws IOException {
        for (String customer : List.of("ann", "bob")) {
            assertEquals("$-1\r\n", to.call("GET", customer + ":gone"));
            assertEquals(OK, to.call("SET", customer + ":gone", "1"));
            assertEquals(":1\r\n", to.call("DEL", customer + ":gone"));
            assertEquals(OK, to.call("SET", customer + ":x", "1"));
            assertEquals(
                    "*2\r\n$1\r\n0\r\n*1\r\n$5\r\n" + customer + ":x\r\n",
                    to.call("SCAN", "0", "MATCH", customer + ":*"));
        }
        assertEquals("$1\r\n1\r\n", to.call("GET", "seen:b"));
        assertHome(EU_1, to.call("FORESHARD.HOME", "1:shop"));
        assertHome(EU_1, to.call("FORESHARD.SIGNUP", "1:shop"));
    }

    private static void assertHome(PartitionId expected, String reply) {
        assertTrue(reply.contains("partition\r\n$4\r\n" + expected + "\r\n"), reply);
    }

    private static void assertError(String code, String reply) {
        assertTrue(reply.startsWith("-" + code + " "), reply);
    }
}
