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
        assertEquals("c:#key#0#c:%FF%25#393792eb strict", mapped(KeyRules.NONE, 0, "c:\u00ff%"));
        // From: printf 'a%.0s' $(seq 600) | sha256sum
        String digest = "ba35c170729417f1499e0886e7e12fcdb4ab00ad411110ae1e888c766d4ed70d";
        assertEquals(
                "a".repeat(30) + "~" + digest.substring(0, 32) + ":#key#0#" + "a".repeat(100) + "%%" + digest
                        + "#1c2e4193 strict",
                mapped(KeyRules.NONE, 0, "a".repeat(600)));
    }

    @Test
    void the_text_before_the_first_colon_is_the_customer_of_every_key() {
        for (String customer : List.of("anna", "a%3A~b", "a\u0001b", "c".repeat(129), "c".repeat(400))) {
            for (String rest : List.of("", "cart", "\u00ff\u00fe", "q".repeat(600), "#key#0#bert:x#00000000")) {
                for (KeyRules rules : List.of(KeyRules.NONE, rules("{customer}:*"))) {
                    for (int database : List.of(0, 15)) {
                        byte[] key = (customer + ":" + rest).getBytes(ISO_8859_1);
                        ItemId item = rules.map(database, key).item();
                        assertEquals(customer, item.customerId());
                        assertTrue(ClientKey.of(item).name().utf8().startsWith(customer + ":"), "as SCAN sees it");
                    }
                }
            }
        }
    }

    @Test
    void a_customer_that_is_binary_or_too_long_for_an_id_has_one_id_for_all_its_keys() {
        // From: printf 'a%.0s' $(seq 450) | sha256sum
        Map.of("\u00ff\u0000", "%FF%00", "a".repeat(450), "a".repeat(30) + "~fd25d24d7b509c188fe1b2f27b271df8")
                .forEach((customer, id) -> {
                    for (String rest : List.of("", "x", "q".repeat(600))) {
                        byte[] key = (customer + ":" + rest).getBytes(ISO_8859_1);
                        assertEquals(id, KeyRules.NONE.map(0, key).item().customerId());
                        assertFalse(KeyRules.NONE.isPlain(0, key));
                        assertTrue(KeyRules.NONE.customersOf(key).orElseThrow().contains(id));
                    }
                });
    }

    /** The items are from the stored data of releases 0.3 and 0.6. */
    @Test
    void former_items_are_those_that_earlier_releases_have_stored() {
        FormerItems former = new FormerItems(RULES);
        Map.of(
                        "edge:\u00ff\u0000binary", "edge%3A%FF%00binary:#key#0#edge:%FF%00binary#99570b1a",
                        "bin\u00ff\u0000:\u00fe", "bin%FF%00%3A%FE:#key#0#bin%FF%00:%FE#d58078b5",
                        "user:bert:\u00ff\u0001", "bert:#key#0#user:bert:%FF%01#2eb60b12",
                        "no-colon", "no-colon:#key#0#no-colon#7ffd6db5",
                        "anna:cart", "anna:cart")
                .forEach((key, item) -> assertEquals(
                        item, former.of(0, key.getBytes(ISO_8859_1)).key()));
    }

    @Test
    void a_former_item_leads_to_the_present_item_of_its_key_unless_too_little_of_that_was_kept() {
        Random random = new Random(3);
        List<KeyRules> all = List.of(KeyRules.NONE, RULES, rules("{customer}"), rules("{customer}:*"));
        int changed = 0;
        for (int i = 0; i < 30_000; i++) {
            String name = text(
                    random,
                    5,
                    "user:",
                    "sess:",
                    "anna:",
                    ":",
                    "{",
                    "}",
                    "%".repeat(41),
                    "~",
                    "\u00ff",
                    "\u00c3\u00a9",
                    "\0",
                    "b".repeat(140),
                    "c".repeat(300),
                    "\u00fe".repeat(45));
            byte[] key = name.getBytes(ISO_8859_1);
            int database = random.nextInt(2);
            KeyRules rules = all.get(random.nextInt(all.size()));
            FormerItems former = new FormerItems(rules);
            ItemId before = former.of(database, key);
            ItemId present = rules.map(database, key).item();

            Optional<ItemId> successor = former.successorOf(before);

            assertEquals(present, successor.orElse(present), name);
            assertEquals(present, former.successorOf(present).orElse(present), "a second run changes nothing");
            assertTrue(successor.isPresent() || !ClientKey.of(before).complete(), name);
            if (rules.equals(KeyRules.NONE) && name.startsWith("anna:") && !name.contains("%")) {
                assertTrue(successor.isPresent(), name);
            }
            if (successor.isPresent() && !ClientKey.of(before).complete()) {
                assertEquals(
                        present,
                        rules.map(database, before.key().getBytes(UTF_8)).item(),
                        "as an export has it");
            }
            changed += before.equals(present) ? 0 : 1;
        }
        assertTrue(changed > 3_000, "only " + changed);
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
