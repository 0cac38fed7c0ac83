package io.foreshard.sidecar;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** What the traffic of frameworks leaves in etcd and in the metrics. The sidecar runs in us-east, and the hash of every customer names eu-west. */
class FrameworkDefaultsIT {

    private static SidecarWorld world;
    private static SidecarProcess sidecar;

    @BeforeAll
    static void start() throws InterruptedException {
        world = new SidecarWorld();
        sidecar = new SidecarProcess(
                world.document()
                        .set("shardMap.firstHome", "local")
                        .set("sidecar.boundedKeys", List.of())
                        .set("sidecar.keyRules", List.of("sess:{customer}", "user:{customer}:*"))
                        .toConfiguration(Map.of()),
                SidecarWorld.US,
                InstantSource.system());
    }

    @AfterAll
    static void stop() {
        sidecar.close();
        world.close();
    }

    /** A customer has an entry in etcd exactly if its home is not that of its hash. */
    @Test
    void sessions_take_no_entries_in_etcd_and_users_start_in_their_region() throws Exception {
        try (RawConnection client = SidecarWorld.connect(sidecar)) {
            // A customer stays at its hash if etcd is slow, so this tries new ones until one is placed.
            SidecarWorld.await("a user starts in us-east", Duration.ofMinutes(2), () -> {
                String key = "user:" + System.nanoTime() + ":cart";
                client.call("SET", key, "v");
                return FrameworkKeysIT.partitionOf(client, key).equals("us-1");
            });

            assertEquals("+OK\r\n", client.call("SET", "sess:a", "v", "EX", "600"));
            assertEquals(":1\r\n", client.call("HSET", ":1:django", "f", "v"));
            assertEquals(":1\r\n", client.call("EVAL", "return redis.call('incr', KEYS[1])", "1", "sess:b"));
            for (String key : List.of("sess:a", ":1:django", "sess:b")) {
                assertEquals("eu-1", FrameworkKeysIT.partitionOf(client, key), key);
            }
        }
    }

    @Test
    void every_refusal_is_counted_and_commands_that_clients_probe_keep_their_error() throws IOException {
        try (RawConnection client = SidecarWorld.connect(sidecar)) {
            assertEquals(
                    "-UNSUPPORTED commands that block are not supported; use their forms without the B, or a plain Redis for queues (ERR unknown command 'blpop')\r\n",
                    client.call("BLPOP", "c:list", "0"));
            assertEquals(
                    "-ERR unknown command 'WAIT', with args beginning with: '1' '0' \r\n",
                    client.call("WAIT", "1", "0"));
            assertTrue(client.call("FUNCTION", "LIST").startsWith("-ERR unknown command 'FUNCTION'"));
            assertTrue(client.call("JSON.GET", "c:a").startsWith("-ERR unknown command"));
            assertTrue(client.call("CONFIG", "SET", "notify-keyspace-events", "Egx")
                    .startsWith("-ERR unknown sub"));
        }
        String metrics = sidecar.metrics().registry().scrape();
        for (String command : List.of("blpop", "wait", "function", "unknown", "config")) {
            assertTrue(metrics.contains("foreshard_sidecar_refusals_total{command=\"" + command + "\"} 1.0"), command);
        }
    }
}
