package io.foreshard.sidecar;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.configuration.SidecarSettings;
import io.foreshard.configuration.document.SettingRecords;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Keys as frameworks write them. Two sidecars share the stores and no change log, so only a strict read sees the other one's write immediately. */
class FrameworkKeysIT {

    private static final Map<String, Object> RULES = Map.of(
            "sidecar.keyRules",
            List.of("sess:{customer}", "user:{customer}:* bounded"),
            "sidecar.boundedKeys",
            List.of("*:cart"),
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
    void only_the_keys_that_may_be_stale_are_cached() throws IOException {
        try (ModelSidecar one = new ModelSidecar(List.of(ModelSidecar.EU_1), RULES);
                ModelSidecar other = one.with(RULES);
                RawConnection writer = new RawConnection(one.port());
                RawConnection reader = new RawConnection(other.port())) {
            for (String key : List.of(
                    "sess:abc",
                    "session:abc",
                    "42:balance",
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

    /** Each turn of a lock's holder would lose an update if a cache answered it. */
    @Test
    void without_any_option_a_logout_stays_and_a_lock_protects_its_value() throws IOException {
        Map<String, Object> defaults = Map.of(
                "sidecar.boundedKeys",
                SettingRecords.defaults(SidecarSettings.class).boundedKeyPatterns());
        try (ModelSidecar one = new ModelSidecar(List.of(ModelSidecar.EU_1), defaults);
                ModelSidecar other = one.with(defaults);
                RawConnection near = new RawConnection(one.port());
                RawConnection far = new RawConnection(other.port())) {
            near.call("MSET", "sess:a", "logged in", "42:balance", "0");
            far.call("GET", "sess:a");
            near.call("DEL", "sess:a");
            assertEquals("$-1\r\n", far.call("GET", "sess:a"));

            for (int turn = 0; turn < 40; turn++) {
                RawConnection holder = turn % 2 == 0 ? near : far;
                int balance = Integer.parseInt(holder.call("GET", "42:balance").split("\r\n", -1)[1]);
                holder.call("SET", "42:balance", Integer.toString(balance + 1));
            }
            assertEquals("$2\r\n40\r\n", near.call("GET", "42:balance"));
            assertEquals(0, one.plane.local().entries() + other.plane.local().entries());
        }
    }

    /** @param cached the keys whose deletion by the other sidecar a read does not show */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            PING            | 42:cart user:42:x
            READWRITE       | ''
            READONLY        | 42:cart user:42:x 42:balance
            READONLY RESET  | 42:cart user:42:x
            READWRITE RESET | 42:cart user:42:x
            """)
    void a_connection_can_choose_more_or_fewer_cached_reads(String commands, String cached) throws IOException {
        try (ModelSidecar one = new ModelSidecar(List.of(ModelSidecar.EU_1), RULES);
                ModelSidecar other = one.with(RULES);
                RawConnection writer = new RawConnection(one.port());
                RawConnection reader = new RawConnection(other.port())) {
            for (String command : commands.split(" ", -1)) {
                reader.call(command);
            }
            List<String> stale = new ArrayList<>();
            for (String key : List.of("42:cart", "user:42:x", "42:balance", "sess:a", "plain")) {
                writer.call("SET", key, "v");
                reader.call("GET", key);
                writer.call("DEL", key);
                if (reader.call("EXISTS", key).equals(":1\r\n")) {
                    stale.add(key);
                }
            }
            assertEquals(cached, String.join(" ", stale));
        }
    }

    @Test
    void one_strict_key_makes_a_read_strict_and_no_later_read_goes_back_behind_it() throws IOException {
        try (ModelSidecar one = new ModelSidecar(List.of(ModelSidecar.EU_1), RULES);
                ModelSidecar other = one.with(RULES);
                RawConnection writer = new RawConnection(one.port());
                RawConnection reader = new RawConnection(other.port());
                RawConnection readOnly = new RawConnection(other.port())) {
            writer.call("MSET", "42:cart", "a", "42:balance", "1");
            readOnly.call("READONLY");
            readOnly.call("MGET", "42:cart", "42:balance");
            writer.call("MSET", "42:cart", "b", "42:balance", "2");

            assertEquals(List.of("2", "b"), names(reader.call("MGET", "42:cart", "42:balance")));
            reader.call("READONLY");
            assertEquals(List.of("2", "b"), names(reader.call("MGET", "42:cart", "42:balance")));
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
                    "*8 customer session item session:a rule none reads strict ",
                    client.call("FORESHARD.KEY", "session:a").replaceAll("\r\n(\\$\\d+\r\n)?", " "));
            assertTrue(client.call("FORESHARD.KEY", "42:cart").endsWith("bounded\r\n"));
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
