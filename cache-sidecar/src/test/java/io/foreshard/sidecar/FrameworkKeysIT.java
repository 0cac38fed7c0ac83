package io.foreshard.sidecar;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Keys as frameworks write them. Two sidecars share the stores and no change log, so only a strict read sees the other one's write immediately. */
class FrameworkKeysIT {

    private static final Map<String, Object> RULES = Map.of(
            "sidecar.keyRules",
            List.of("sess:{customer}", "user:{customer}:* bounded"),
            "sidecar.stalenessBound",
            Duration.ofHours(1));

    private static List<String> names(String reply) {
        assertTrue(reply.startsWith("*"), reply);
        return Arrays.stream(reply.split("\r\n", -1))
                .filter(line -> !line.isEmpty() && !line.startsWith("*") && !line.startsWith("$"))
                .sorted()
                .toList();
    }

    @Test
    void sessions_and_keys_without_a_customer_are_read_strictly() throws IOException {
        try (ModelSidecar one = new ModelSidecar(List.of(ModelSidecar.EU_1), RULES);
                ModelSidecar other = one.with(RULES);
                RawConnection writer = new RawConnection(one.port());
                RawConnection reader = new RawConnection(other.port())) {
            for (String key : List.of(
                    "sess:abc",
                    "plain",
                    ":1:django",
                    "c:\u00ff",
                    "c:" + "x".repeat(600),
                    "user:42:cart",
                    "cust42:cart")) {
                writer.call("SET", key, "v");
                assertEquals("$1\r\nv\r\n", reader.call("GET", key));
                writer.call("DEL", key);

                assertEquals(key.endsWith(":cart") ? "$1\r\nv\r\n" : "$-1\r\n", reader.call("GET", key), key);
            }
        }
    }

    @Test
    void a_rule_spreads_sessions_and_keeps_the_keys_of_a_user_together() throws IOException {
        try (ModelSidecar sidecar = new ModelSidecar(List.of(ModelSidecar.EU_1, ModelSidecar.US_1), RULES);
                RawConnection client = new RawConnection(sidecar.port())) {
            Set<String> sessions = new HashSet<>();
            Set<String> ofUser = new HashSet<>();
            for (int i = 0; i < 30; i++) {
                sessions.add(client.call("FORESHARD.HOME", "sess:u" + i));
                ofUser.add(client.call("FORESHARD.HOME", "user:42:item" + i));
            }

            assertEquals(2, sessions.size());
            assertEquals(Set.of(client.call("FORESHARD.HOME", "42:any")), ofUser);
        }
    }

    @Test
    void listings_return_keys_as_they_were_written_and_per_database() throws IOException {
        try (ModelSidecar sidecar = new ModelSidecar(List.of(ModelSidecar.EU_1, ModelSidecar.US_1), RULES);
                RawConnection client = new RawConnection(sidecar.port())) {
            client.call(
                    "MSET",
                    "sess:a",
                    "1",
                    "sess:b",
                    "1",
                    "user:42:cart",
                    "1",
                    "user:42:list",
                    "1",
                    "user:7:cart",
                    "1",
                    "%\u00ff",
                    "1");
            client.call("SET", "sess:expired", "1", "PX", "1");
            client.call("SELECT", "1");
            client.call("MSET", "sess:a", "2", "long".repeat(200), "3");
            List<String> longKeys = names(client.call("KEYS", "longlong*"));

            assertEquals(":1\r\n", client.call("DEL", longKeys.get(0)));
            assertEquals(List.of("sess:a"), names(client.call("KEYS", "*")));
            client.call("RESET");
            while (client.call("EXISTS", "sess:expired").equals(":1\r\n")) {
                Thread.onSpinWait();
            }
            assertEquals("$1\r\n1\r\n", client.call("GET", "sess:a"));
            assertEquals(List.of("sess:a", "sess:b"), names(client.call("KEYS", "sess:*")));
            assertEquals(
                    List.of("0", "user:42:cart", "user:42:list"),
                    names(client.call("SCAN", "0", "MATCH", "user:42:*")));
            assertEquals(List.of("user:42:cart", "user:7:cart"), names(client.call("KEYS", "*:cart")));
            assertEquals(List.of("%\u00ff"), names(client.call("KEYS", "%?")));
        }
    }

    @Test
    void the_identity_of_an_item_is_no_way_around_the_patterns_of_a_user() throws IOException {
        Map<String, Object> options = new HashMap<>(RULES);
        options.put("sidecar.users.alice.password", "wonder");
        options.put("sidecar.users.alice.keyPatterns", List.of("cust42:*"));
        try (ModelSidecar sidecar = new ModelSidecar(List.of(ModelSidecar.EU_1), options);
                RawConnection client = new RawConnection(sidecar.port())) {
            client.call("AUTH", "alice", "wonder");

            assertTrue(client.call("GET", "sess:cust42").startsWith("-NOPERM"));
            assertTrue(client.call("GET", "cust42:#key#0#sess:cust42").startsWith("-NOPERM"));
        }
    }
}
