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

    static String partitionOf(RawConnection client, String key) throws IOException {
        return client.call("FORESHARD.HOME", key).split("\r\n", -1)[4];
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
            assertEquals(2, other.plane.local().entries(), "only the carts are cached");
        }
    }

    @Test
    void a_rule_spreads_sessions_and_keeps_the_keys_of_a_user_together() throws IOException {
        try (ModelSidecar sidecar = new ModelSidecar(List.of(ModelSidecar.EU_1, ModelSidecar.US_1), RULES);
                RawConnection client = new RawConnection(sidecar.port())) {
            Set<String> sessions = new HashSet<>();
            Set<String> ofUser = new HashSet<>();
            for (int i = 0; i < 30; i++) {
                sessions.add(partitionOf(client, "sess:u" + i));
                ofUser.add(partitionOf(client, "user:42:item" + i));
            }

            assertEquals(2, sessions.size());
            assertEquals(Set.of(partitionOf(client, "42:any")), ofUser);
        }
    }

    @Test
    void a_client_can_ask_what_the_rules_make_of_a_key() throws IOException {
        try (ModelSidecar sidecar = new ModelSidecar(List.of(ModelSidecar.EU_1), RULES);
                RawConnection client = new RawConnection(sidecar.port())) {
            assertEquals(
                    "*8 customer 2001%3Adb8 item 2001%3Adb8:#key#0#sess:2001:db8#cbbc2aeb rule sess:{customer} reads strict ",
                    client.call("FORESHARD.KEY", "sess:2001:db8").replaceAll("\r\n(\\$\\d+\r\n)?", " "));
            assertEquals(
                    "*8 customer session item session:a rule none reads bounded ",
                    client.call("FORESHARD.KEY", "session:a").replaceAll("\r\n(\\$\\d+\r\n)?", " "));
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
            assertTrue(client.call("GET", "cust42:#key#0#sess:cust42#23d5d2e3").startsWith("-NOPERM"));
        }
    }

    @Test
    void keys_of_earlier_releases_that_look_encoded_keep_their_own_data_listing_and_rights() throws IOException {
        Map<String, Object> alice =
                Map.of("sidecar.users.alice.password", "wonder", "sidecar.users.alice.keyPatterns", List.of("c:*"));
        try (ModelSidecar open = new ModelSidecar(List.of(ModelSidecar.EU_1));
                ModelSidecar guarded = open.with(alice);
                RawConnection anybody = new RawConnection(open.port());
                RawConnection client = new RawConnection(guarded.port())) {
            client.call("AUTH", "alice", "wonder");
            assertEquals("+OK\r\n", client.call("SET", "c:#key#0#c", "old"));
            assertEquals("+OK\r\n", anybody.call("SET", "c", "new"));
            assertEquals("$3\r\nold\r\n", client.call("GET", "c:#key#0#c"));
            assertEquals(List.of("c:#key#0#c"), names(client.call("KEYS", "c:*")));
        }
    }
}
