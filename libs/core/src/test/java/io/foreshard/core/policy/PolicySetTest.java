package io.foreshard.core.policy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.Glob;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.Region;
import io.foreshard.core.Topology;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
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

    private OperatorPolicy of(String customer) {
        return policies.of(new ItemId(customer, "cart")).orElseThrow();
    }

    @Test
    void an_inheriting_policy_follows_the_wider_one_as_it_comes_changes_and_goes() {
        policies.put(cooldown("slow", "*-vip").inheritingResidency());
        policies.put(cooldown("slower", "de-7-vip").inheritingResidency());
        policies.put(only("de", "de-*", EU));
        assertEquals("slower", of("de-7-vip").id());
        assertEquals("de", of("de-7-vip").residencyId());
        assertEquals(Duration.ofHours(1), of("de-7-vip").cooldownOrNull());
        assertEquals(Optional.of(Set.of(EU)), of("de-7-vip").allowedRegions());
        assertFalse(of("fr-vip").restricts());
        assertEquals(List.of(), policies.exemptions(HOMES));

        policies.put(only("de", "de-*", US));
        assertEquals(Optional.of(Set.of(US)), of("de-7-vip").allowedRegions());
        policies.remove("de");
        assertFalse(of("de-7-vip").restricts());
    }

    @Test
    void a_policy_that_does_not_inherit_is_an_exemption_if_it_allows_more() {
        OperatorPolicy wide = only("de", "de-*", EU);
        OperatorPolicy stored = cooldown("slow", "de-7");
        policies.replaceAll(List.of(wide, stored, only("same", "de-8", EU), only("apart", "fr-123", US)));
        assertFalse(of("de-7").restricts());
        assertEquals(List.of(new PolicySet.Exemption(stored, wide)), policies.exemptions(HOMES));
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
