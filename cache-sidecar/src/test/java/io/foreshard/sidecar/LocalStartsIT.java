package io.foreshard.sidecar;

import static io.foreshard.sidecar.FrameworkKeysIT.partitionOf;
import static io.foreshard.sidecar.SidecarWorld.EU;
import static io.foreshard.sidecar.SidecarWorld.EU_1;
import static io.foreshard.sidecar.SidecarWorld.US_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.controlplane.client.ConfiguredEtcd;
import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.shardmap.ShardMap;
import io.foreshard.runtime.Resources;
import io.foreshard.servers.RedisServer;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** FORESHARD.NEAR in eu-west. The default rule has eu-1 and us-1; eu-2 was added later, so it gets customers only through etcd. */
class LocalStartsIT {

    private static final String OK = "+OK\r\n";
    private static final Resources OPEN = new Resources();

    private static SidecarWorld world;
    private static ShardMap map;
    private static RawConnection client;

    @BeforeAll
    static void start() throws Exception {
        world = OPEN.add(new SidecarWorld(List.of(EU_1, US_1)));
        RedisServer added = OPEN.add(RedisServer.start(world.usStore.folder().resolveSibling("eu-2")));
        ForeshardConfiguration configuration = world.document()
                .set("partitions.eu-2.region", "eu-west")
                .set("partitions.eu-2.kind", "redis")
                .set("partitions.eu-2.host", "127.0.0.1")
                .set("partitions.eu-2.port", added.port())
                .set("shardMap.firstHome", "local")
                .set("sidecar.boundedKeys", List.of())
                .set("sidecar.keyRules", List.of("sess:{customer}"))
                .toConfiguration(Map.of());
        map = new ShardMap(OPEN.add(EtcdClient.open(ConfiguredEtcd.options(configuration.etcd(), EU))));
        client =
                OPEN.add(SidecarWorld.connect(OPEN.add(new SidecarProcess(configuration, EU, InstantSource.system()))));
        for (String key : keys("sess:warm", "", 8)) {
            SidecarWorld.await(
                    "a first write",
                    Duration.ofMinutes(1),
                    () -> client.call("SET", key, "1").equals(OK));
        }
    }

    @AfterAll
    static void stop() {
        OPEN.close();
    }

    private static List<String> keys(String before, String after, int count) {
        return IntStream.range(0, count).mapToObj(i -> before + i + after).toList();
    }

    private static Optional<String> near(List<String> keys) throws IOException {
        String reply = client.call(
                Stream.concat(Stream.of("FORESHARD.NEAR"), keys.stream()).toArray(String[]::new));
        assertTrue(reply.startsWith("$"), reply);
        return reply.lines().skip(1).findFirst();
    }

    @Test
    void it_names_the_first_session_whose_home_is_in_this_region() throws IOException {
        List<String> local = new ArrayList<>();
        List<String> distant = new ArrayList<>();
        for (String key : keys("sess:a", "", 20)) {
            boolean isNamed = near(List.of(key)).isPresent();
            assertEquals(isNamed ? "eu-1" : "us-1", partitionOf(client, key), key);
            (isNamed ? local : distant).add(key);
        }

        assertEquals(Optional.of(local.get(1)), near(List.of(distant.get(0), local.get(1), local.get(0))));
        assertEquals(Optional.empty(), near(distant));
    }

    @Test
    void a_customer_is_named_exactly_if_it_gets_no_entry_in_etcd() throws IOException {
        for (String customer : keys("customer", "", 24)) {
            boolean isNamed = near(List.of(customer + ":cart")).isPresent();
            assertEquals(OK, client.call("SET", customer + ":cart", "book"));

            assertEquals(isNamed, map.customer(customer).isEmpty(), customer);
        }
    }

    @Test
    void a_store_that_stops_syncing_gets_no_write_and_no_customer_that_the_rule_would_give_it() throws Exception {
        String existing = near(keys("sess:c", "", 32)).orElseThrow();
        assertEquals(OK, client.call("SET", existing, "old"));
        world.postgres.execute("ALTER SYSTEM SET fsync = off;\nSELECT pg_reload_conf();");
        try {
            SidecarWorld.await(
                    "the refusal",
                    Duration.ofMinutes(1),
                    () -> client.call("SET", existing, "old").contains("fsync is off"));
            assertEquals("$3\r\nold\r\n", client.call("GET", existing));
            for (String key : keys("unsynced", ":cart", 12)) {
                assertEquals(OK, client.call("SET", key, "book"));
                // The sidecar's copy of the map may name the former home for a moment.
                SidecarWorld.await(
                        key + " in eu-2",
                        Duration.ofSeconds(10),
                        () -> partitionOf(client, key).equals("eu-2"));
            }
        } finally {
            world.postgres.execute("ALTER SYSTEM RESET fsync;\nSELECT pg_reload_conf();");
            SidecarWorld.await(
                    "a write",
                    Duration.ofMinutes(1),
                    () -> client.call("SET", existing, "new").equals(OK));
        }
    }

    @Test
    void a_named_session_is_created_while_etcd_and_the_other_region_are_silent() throws Exception {
        world.etcd.pause();
        world.usStore.pause();
        try {
            String key = near(keys("sess:b", "", 32)).orElseThrow();
            assertEquals(OK, client.call("SET", key, "ann", "EX", "600"));
            assertEquals("$3\r\nann\r\n", client.call("GET", key));
        } finally {
            world.etcd.resume();
            world.usStore.resume();
        }
    }

    @Test
    void it_needs_a_key_and_creates_none() throws IOException {
        assertTrue(client.call("FORESHARD.NEAR").startsWith("-ERR wrong number of arguments"));
        String key = near(keys("sess:d", "", 32)).orElseThrow();

        assertEquals(":0\r\n", client.call("EXISTS", key));
    }
}
