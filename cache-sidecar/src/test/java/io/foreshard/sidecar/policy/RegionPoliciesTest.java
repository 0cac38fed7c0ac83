package io.foreshard.sidecar.policy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.configuration.policies.PoliciesInForce;
import io.foreshard.core.ControlGroup;
import io.foreshard.core.ItemId;
import io.foreshard.core.Region;
import io.foreshard.schemas.PlacementPolicy;
import io.foreshard.sidecar.items.Key;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class RegionPoliciesTest {

    private final RegionPolicies policies =
            new RegionPolicies(new Region("us-east"), new ControlGroup("s", 0), Optional.of(Set.of()));
    private final List<List<String>> purges = new ArrayList<>();

    private static PlacementPolicy policy(String id, String customers, @Nullable List<String> regions) {
        return PlacementPolicy.newBuilder()
                .setId(id)
                .setCustomerPattern(customers)
                .setAllowedRegions(regions)
                .build();
    }

    private void know(PlacementPolicy... all) {
        policies.listen(purges::add);
        policies.apply(Stream.of(all).map(PoliciesInForce::toPolicy).toList());
    }

    private boolean allows(String key) {
        return policies.allows(new Key(key.getBytes(UTF_8)));
    }

    @Test
    void nothing_may_be_here_before_the_policies_are_known() {
        assertFalse(allows("c:x"));
        assertFalse(policies.allowsPrefetch(new ItemId("c", "x")));
        know();
        assertTrue(allows("c:x"));
        assertTrue(policies.allowsPrefetch(new ItemId("c", "x")));
    }

    @Test
    void only_an_exemption_lifts_a_wider_policy() {
        know(
                policy("all", "*", List.of("eu-west")),
                policy("both", "c*", List.of("eu-west", "us-east")),
                PlacementPolicy.newBuilder(policy("us", "us-*", null))
                        .setExemptFrom(List.of("all"))
                        .build(),
                policy("vip", "us-vip", List.of("eu-west")));
        assertFalse(allows("c:x"));
        assertTrue(allows("us-1:x"));
        assertFalse(allows("us-vip:x"));
    }

    @Test
    void whatever_changes_is_told_with_what_to_purge() {
        know(policy("de", "german[1]*", List.of("eu-west")), policy("any", "us*", List.of("us-east", "eu-west")));
        assertEquals(List.of(List.of("german\\[1\\]*:*")), purges);
        know();
        assertTrue(allows("german[1]2:x"));
        know(policy("any", "us*", List.of("eu-west")));
        assertEquals(List.of("us*:*"), purges.get(2));
    }

    @Test
    void a_policy_per_customer_costs_one_scan_of_the_cache() {
        know(IntStream.range(0, 1000)
                .mapToObj(i -> policy("of-" + i, "c" + i, List.of("eu-west")))
                .toArray(PlacementPolicy[]::new));
        assertEquals(List.of(List.of("*:*")), purges);
        assertFalse(allows("c999:x"));
        assertTrue(allows("c1000:x"));
    }

    @Test
    void escapes_are_escapes_for_redis_too() {
        know(policy("a", "a\\*b\\", List.of("eu-west")), policy("b", "x\\[y*", List.of("eu-west")));
        assertEquals(Set.of("a\\*b\\\\:*", "x\\[y*:*"), Set.copyOf(purges.get(0)));
        assertFalse(allows("a*b\\:x"));
        assertFalse(allows("x[y1:x"));
    }

    /** Redis' ? is one byte, and é has two. */
    @Test
    void one_character_of_a_policy_is_any_number_of_bytes_for_redis() {
        know(policy("a", "kund?-\\?", List.of("eu-west")));
        assertEquals(List.of(List.of("kund*-\\?:*")), purges);
        assertFalse(allows("kundé-?:x"));
        assertTrue(allows("kundee-?:x"));
    }

    @Test
    void the_excluded_are_cached_but_never_prefetched() {
        PlacementPolicy excluded = PlacementPolicy.newBuilder(policy("ex", "bank*", null))
                .setExcluded(true)
                .build();
        know(excluded);
        assertTrue(allows("bank1:x"));
        assertFalse(policies.allowsPrefetch(new ItemId("bank1", "x")));
        know();
        assertTrue(policies.allowsPrefetch(new ItemId("bank1", "x")));
    }
}
