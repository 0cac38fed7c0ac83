package io.foreshard.core.keys;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.ItemId;
import io.foreshard.core.store.Bytes;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class KeyRulesTest {

    private static final KeyRules RULES =
            rules("user:{customer}:* bounded", "sess:{customer}", "*{{customer}}*", "{customer}:lock:*");

    private static KeyRules rules(String... texts) {
        return new KeyRules(Arrays.stream(texts).map(KeyRule::parse).toList());
    }

    private static String mapped(KeyRules rules, int database, String key) {
        KeyRules.Mapped mapped = rules.map(database, key.getBytes(ISO_8859_1));
        return mapped.item().key() + (mapped.strict() ? " strict" : "");
    }

    /** These identities are stored, so they must never change. The checksums are from Python's zlib.crc32. */
    @Test
    void keys_have_the_documented_identities() {
        assertEquals("cust42:cart", mapped(RULES, 0, "cust42:cart"));
        assertEquals("cust42:lock:a strict", mapped(RULES, 0, "cust42:lock:a"));
        assertEquals("42:#key#0#user:42:cart#9432943a", mapped(RULES, 0, "user:42:cart"));
        assertEquals("abc:#key#0#sess:abc#0058f44a strict", mapped(RULES, 0, "sess:abc"));
        assertEquals("abc%3Adef:#key#0#sess:abc:def#7d22ad76 strict", mapped(RULES, 0, "sess:abc:def"));
        assertEquals("u%3A7:#key#0#cart:{u:7}:a#911a34ee strict", mapped(RULES, 0, "cart:{u:7}:a"));
        assertEquals("cust42:#key#3#cust42:cart#23a4a7a2", mapped(RULES, 3, "cust42:cart"));
        assertEquals("plain:#key#0#plain#67bffb03 strict", mapped(KeyRules.NONE, 0, "plain"));
        assertEquals("%3A1%3Aa:#key#0#:1:a#4836e13d strict", mapped(KeyRules.NONE, 0, ":1:a"));
        assertEquals("%:#key#0##a6cbe87c strict", mapped(KeyRules.NONE, 0, ""));
        assertEquals("c%3A%FF%:#key#0#c:%FF%25#96cd81d5 strict", mapped(KeyRules.NONE, 0, "c:\u00ff%"));
        // From: printf 'a%.0s' $(seq 600) | sha256sum
        String digest = "ba35c170729417f1499e0886e7e12fcdb4ab00ad411110ae1e888c766d4ed70d";
        assertEquals(
                "a".repeat(30) + "~" + digest.substring(0, 32) + ":#key#0#" + "a".repeat(100) + "%%" + digest
                        + "#1c2e4193 strict",
                mapped(KeyRules.NONE, 0, "a".repeat(600)));
    }

    @Test
    void a_key_of_an_earlier_release_that_looks_encoded_is_an_ordinary_key() {
        for (String key : List.of(
                "c:#key#", "c:#key#0#a", "plain:#key#0#plain", "c:#key#3#c:a#00000000", "d:#key#0#plain#67bffb03")) {
            assertEquals(key, mapped(KeyRules.NONE, 0, key));
            assertEquals(new ClientKey(0, Bytes.utf8(key), true), ClientKey.of(ItemId.parse(key)));
        }
    }

    @Test
    void the_longest_customer_and_key_fit_into_an_identity() {
        String key = "\u0001".repeat(100) + "{" + "c".repeat(128) + "}" + "x".repeat(500);
        assertEquals(
                ItemId.MAX_BYTES + " strict".length(), mapped(RULES, 15, key).length());
    }

    @Test
    void a_customer_that_is_one_key_starts_at_its_hash_unless_its_rule_says_otherwise() {
        KeyRules rules = rules(
                "sess:{customer}",
                "lock:{customer}*",
                "user:{customer}:*",
                "me:{customer} local bounded",
                "ip:{customer}:* hash");
        assertEquals(
                List.of("user:1:cart", "me:1", "cust1:cart"),
                Stream.of("sess:1", "lock:1", "user:1:cart", "me:1", "ip:1:2", "cust1:cart", "plain")
                        .filter(key -> rules.map(0, key.getBytes(UTF_8)).local())
                        .toList());
        rules.rules().forEach(rule -> assertEquals(rule, KeyRule.parse(rule.toString())));
    }

    @Test
    void no_two_keys_share_an_item_and_each_can_be_listed() {
        Random random = new Random(1);
        Map<ItemId, String> owners = new HashMap<>();
        for (int i = 0; i < 30_000; i++) {
            String name = text(
                    random,
                    6,
                    "user:",
                    "sess:",
                    ":",
                    "{",
                    "}",
                    "%",
                    "25",
                    "#",
                    "a",
                    "\u00ff",
                    "\u00c3\u00a9",
                    "\0",
                    "b".repeat(200),
                    "\u00fe".repeat(90));
            int database = random.nextInt(2);
            byte[] key = name.getBytes(ISO_8859_1);
            KeyRules.Mapped mapped = RULES.map(database, key);
            ClientKey listed = ClientKey.of(mapped.item());
            byte[] again = listed.complete()
                    ? listed.name().array()
                    : mapped.item().key().getBytes(UTF_8);

            assertEquals(database + name, owners.computeIfAbsent(mapped.item(), item -> database + name));
            assertEquals(database, listed.database());
            assertEquals(mapped.item(), RULES.map(database, again).item());
            if (RULES.isPlain(database, key)) {
                assertEquals(name, mapped(RULES, database, name));
            }
        }
    }

    @Test
    void a_rule_matches_as_a_regular_expression_does_and_knows_what_a_prefix_allows() {
        Random random = new Random(2);
        for (int i = 0; i < 50_000; i++) {
            String before = text(random, 3, "a", "b", ":", "*");
            String after = text(random, 3, "a", "b", ":", "*");
            String key = text(random, 7, "a", "b", ":");
            char stop = (after + "\n").replace('*', ':').charAt(0);
            Matcher expected = Pattern.compile(
                            before.replace("*", ".*?") + "([^" + stop + "]++)" + after.replace("*", ".*?"))
                    .matcher(key);
            KeyRule rule = KeyRule.parse(before + "{customer}" + after);

            Optional<String> customer = rule.customerOf(key.getBytes(UTF_8)).map(bytes -> new String(bytes, UTF_8));

            assertEquals(
                    expected.matches() ? Optional.of(expected.group(1)) : Optional.empty(), customer, rule + " " + key);
            KeyRule.Reach reach = rule.reachOf(
                    key.substring(0, random.nextInt(key.length() + 1)).getBytes(UTF_8));
            if (customer.isPresent() && !(reach instanceof KeyRule.Reach.AnyCustomer)) {
                assertEquals(new KeyRule.Reach.OneCustomer(Bytes.utf8(customer.get())), reach, rule + " " + key);
            }
        }
    }

    @Test
    void a_change_of_rules_matters_only_for_keys_that_get_another_item() {
        KeyRules sessions = rules("sess:{customer}");
        ItemId byRule = sessions.map(0, "sess:abc".getBytes(UTF_8)).item();

        assertTrue(KeyRules.NONE.differsFor(new ItemId("sess", "abc"), sessions));
        assertTrue(sessions.differsFor(new ItemId("sess", "abc"), KeyRules.NONE), "an old session would come back");
        assertTrue(sessions.differsFor(byRule, KeyRules.NONE));
        assertFalse(sessions.differsFor(byRule, rules("sess:{customer} bounded", "{customer}:*")));
        assertFalse(KeyRules.NONE.differsFor(new ItemId("cust42", "cart"), RULES));
    }

    @Test
    void a_text_that_is_no_rule_is_refused() {
        for (String text : List.of(
                "",
                "sess:*",
                "{customer}:{customer}",
                "{customer} fast",
                "{customer} strict x",
                "{customer} strict bounded",
                "{customer} local hash")) {
            assertThrows(IllegalArgumentException.class, () -> KeyRule.parse(text), text);
        }
    }

    private static String text(Random random, int maxParts, String... parts) {
        StringBuilder text = new StringBuilder();
        for (int i = random.nextInt(maxParts + 1); i > 0; i--) {
            text.append(parts[random.nextInt(parts.length)]);
        }
        return text.toString();
    }
}
