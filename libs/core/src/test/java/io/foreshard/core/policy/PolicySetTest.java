package io.foreshard.core.policy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.Glob;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.Region;
import io.foreshard.core.Topology;
import io.foreshard.core.keys.KeyRule;
import io.foreshard.core.keys.KeyRules;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class PolicySetTest {
    private static final Region EU = new Region("eu");
    private static final Region US = new Region("us");
    private static final AllowedHomes HOMES = new AllowedHomes(new Topology(
            List.of(EU, US),
            Map.of(EU, Map.of(US, Duration.ofMillis(80))),
            Map.of(new PartitionId("eu-1"), EU, new PartitionId("us-1"), US)));

    private final PolicySet policies = new PolicySet();

    private static OperatorPolicy only(String id, String customers, Region region) {
        return new OperatorPolicy(id, customers, "*", Set.of(region), null, false, null, null);
    }

    private static OperatorPolicy cooldown(String id, String customers) {
        return new OperatorPolicy(id, customers, "*", null, null, false, null, Duration.ofHours(1));
    }

    private static OperatorPolicy pin(String id, String customers, String partition) {
        return new OperatorPolicy(id, customers, "*", null, new PartitionId(partition), false, null, null);
    }

    private OperatorPolicy of(String customer) {
        return policies.of(new ItemId(customer, "cart")).orElseThrow();
    }

    @Test
    void a_policy_without_residency_follows_the_wider_one_as_it_comes_changes_and_goes() {
        policies.put(cooldown("slow", "*-vip"));
        policies.put(cooldown("slower", "de-7-vip"));
        policies.put(only("de", "de-*", EU));
        assertEquals("slower", of("de-7-vip").id());
        assertEquals("de", of("de-7-vip").residencyId());
        assertEquals(Duration.ofHours(1), of("de-7-vip").cooldownOrNull());
        assertEquals(Optional.of(Set.of(EU)), of("de-7-vip").allowedRegions());
        assertFalse(of("fr-vip").restricts());

        policies.put(only("de", "de-*", US));
        assertEquals(Optional.of(Set.of(US)), of("de-7-vip").allowedRegions());
        policies.remove("de");
        assertFalse(of("de-7-vip").restricts());
    }

    @Test
    void a_narrower_policy_allows_nothing_that_a_wider_one_forbids() {
        policies.replaceAll(List.of(
                only("germany", "de-*", EU),
                new OperatorPolicy("carts", "*", "cart", Set.of(EU, US), null, false, null, null),
                pin("pinned", "de-8", "eu-1")));

        assertEquals(Optional.of(Set.of(EU)), of("de-2").allowedRegions());
        assertEquals("germany", of("de-2").residencyId());
        assertEquals(Optional.of(Set.of(EU, US)), of("fr-2").allowedRegions());
        OperatorPolicy pinned = policies.of(new ItemId("de-8", "profile")).orElseThrow();
        assertEquals(List.of(new PartitionId("eu-1")), HOMES.of(pinned));
        assertFalse(pinned.allowsRegion(US), "a pin does not free the copies");
    }

    @Test
    void a_pattern_for_items_covers_long_and_binary_keys_and_other_databases() {
        policies.replaceAll(List.of(
                new OperatorPolicy("searches", "anna", "search:*", Set.of(EU), null, false, null, null),
                new OperatorPolicy("secrets", "bert", "*:secret", Set.of(EU), null, false, null, null),
                new OperatorPolicy("open", "anna", "*:open", null, null, false, null, null)
                        .exempting(Set.of("searches"))));
        String filler = "q".repeat(600);

        assertTrue(restricts(0, "anna:search:" + filler), "an exemption that only may match lifts nothing");
        assertTrue(restricts(0, "anna:search:\u00ff"));
        assertTrue(restricts(3, "anna:search:x"));
        assertTrue(restricts(0, "bert:" + filler + ":secret"));
        assertFalse(restricts(0, "anna:search:\u00ff:open"));
        assertFalse(restricts(0, "anna:other:" + filler));
        assertFalse(restricts(3, "bert:cart"));
    }

    @Test
    void a_pattern_for_items_covers_the_keys_of_key_rules() {
        policies.replaceAll(List.of(
                new OperatorPolicy("cards", "*", "card*", Set.of(EU), null, false, null, null),
                new OperatorPolicy("open", "*", "open", null, null, false, null, null).exempting(Set.of("cards"))));
        KeyRules rules = new KeyRules(Stream.of("user:{customer}:*", "u{customer}:*", "*:of:{customer}:*")
                .map(KeyRule::parse)
                .toList());
        String filler = "q".repeat(600);

        assertTrue(restricts(rules, 0, "user:42:card"));
        assertTrue(restricts(rules, 3, "user:42:card:" + filler));
        assertTrue(restricts(rules, 0, "user:\u00ff:card"));
        assertTrue(restricts(rules, 3, "user:user:card"));
        assertTrue(restricts(rules, 0, "u42:card"));
        assertTrue(restricts(rules, 0, filler + ":of:42:card"));
        assertTrue(restricts(rules, 0, "v1." + filler + ":of:1:card"));
        assertTrue(restricts(rules, 0, "user:42:card:42:open"), "an exemption that only may match lifts nothing");
        assertFalse(restricts(rules, 0, "user:42:cart"));
        assertFalse(restricts(rules, 0, "user:42:old:card"));
        assertFalse(restricts(rules, 0, "user:42:cart:" + filler));
        assertFalse(restricts(rules, 0, filler));
    }

    @Test
    void a_pattern_for_items_covers_keys_whose_customer_ends_at_another_separator() {
        policies.replaceAll(List.of(
                new OperatorPolicy("cards", "*", "card*", Set.of(EU), null, false, null, null),
                new OperatorPolicy("open", "*", "card-open", null, null, false, null, null)
                        .exempting(Set.of("cards"))));
        KeyRules rules = new KeyRules(Stream.of("user/{customer}/*", "u.{customer}.*", "user:{customer}:*")
                .map(KeyRule::parse)
                .toList());

        assertTrue(restricts(rules, 0, "user/42/card"));
        assertTrue(restricts(rules, 3, "u.42.card." + "q".repeat(600)));
        assertTrue(restricts(rules, 0, "user/\u00ff/card"));
        assertTrue(restricts(rules, 0, "user:user:card"), "this key is its own identity");
        assertTrue(restricts(rules, 0, "user/42/card-open"), "a stored exemption does not grow");
        assertFalse(restricts(rules, 0, "user/42/cart"));
        assertFalse(restricts(rules, 0, "user/42/old/card"));
        assertFalse(restricts(rules, 0, "user:user:cart"));
    }

    private boolean restricts(int database, String key) {
        return restricts(KeyRules.NONE, database, key);
    }

    private boolean restricts(KeyRules rules, int database, String key) {
        ItemId item =
                rules.map(database, key.getBytes(StandardCharsets.ISO_8859_1)).item();
        return policies.of(item).filter(OperatorPolicy::restricts).isPresent();
    }

    @Test
    void two_pins_allow_no_home() {
        policies.replaceAll(List.of(pin("wide", "de-*", "eu-1"), pin("narrow", "de-8", "us-1")));
        assertEquals(List.of(), HOMES.of(of("de-8")));
    }

    @Test
    void an_exemption_lifts_only_the_policies_that_it_names() {
        policies.replaceAll(
                List.of(only("de", "de-*", EU), cooldown("free", "de-7").exempting(Set.of("de"))));
        assertFalse(of("de-7").restricts());
        assertTrue(of("de-8").restricts());

        policies.put(only("later", "*", EU));
        assertEquals(Optional.of(Set.of(EU)), of("de-7").allowedRegions());
    }

    @Test
    void the_first_rule_of_a_fence_that_matches_decides_as_the_policies_do() {
        policies.replaceAll(List.of(
                only("de", "de-*", EU),
                only("banks", "*-bank", EU),
                only("vips", "de-vip*", US).exempting(Set.of("de")),
                only("one", "de-7", US).exempting(Set.of("de")),
                new OperatorPolicy("shops", "*", "shop", Set.of(EU, US), null, false, null, null),
                new OperatorPolicy("carts", "fr-*", "cart", Set.of(EU), null, false, null, null)));
        List<FenceRules.Rule> rules = FenceRules.of(policies, "shop", policy -> !policy.allowsRegion(US));

        assertEquals(
                List.of("de-1", "fr-bank", "de-vip-bank"),
                Stream.of("de-1", "de-7", "de-vip1", "fr-1", "fr-bank", "de-vip-bank")
                        .filter(customer -> rules.stream()
                                .filter(rule -> rule.customers().matches(customer))
                                .findFirst()
                                .filter(FenceRules.Rule::forbids)
                                .isPresent())
                        .toList());
    }

    @Test
    void patterns_overlap_and_cover_as_their_texts_say() {
        List<String> texts = words("ab", 6);
        for (String first : words("ab*?", 3)) {
            for (String second : words("ab*?", 3)) {
                List<String> matched =
                        texts.stream().filter(new Glob(second)::matches).toList();
                Glob glob = new Glob(first);
                assertEquals(
                        matched.stream().anyMatch(glob::matches),
                        glob.overlaps(new Glob(second)),
                        first + " and " + second);
                assertTrue(
                        !glob.covers(new Glob(second)) || matched.stream().allMatch(glob::matches),
                        first + " over " + second);
            }
        }
        assertTrue(new Glob("de-*").covers(new Glob("de-7?*")));
        assertFalse(new Glob("a\\*").overlaps(new Glob("ab")));
    }

    private static List<String> words(String letters, int maxLength) {
        List<String> words = new ArrayList<>(List.of(""));
        for (int i = 0; words.get(i).length() < maxLength; i++) {
            for (int letter = 0; letter < letters.length(); letter++) {
                words.add(words.get(i) + letters.charAt(letter));
            }
        }
        return words;
    }
}
