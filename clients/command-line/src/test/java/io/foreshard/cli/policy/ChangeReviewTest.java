package io.foreshard.cli.policy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.PartitionId;
import io.foreshard.core.Region;
import io.foreshard.core.Topology;
import io.foreshard.core.policy.AllowedHomes;
import io.foreshard.operations.actions.KnownPolicies;
import io.foreshard.schemas.PlacementPolicy;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ChangeReviewTest {
    private static final Region EU = new Region("eu");
    private static final Region US = new Region("us");
    private static final Region AP = new Region("ap");
    private static final Duration FAR = Duration.ofMillis(80);
    private static final AllowedHomes HOMES = new AllowedHomes(new Topology(
            List.of(EU, US, AP),
            Map.of(EU, Map.of(US, FAR, AP, FAR), US, Map.of(AP, FAR)),
            Map.of(
                    new PartitionId("eu-1"), EU,
                    new PartitionId("eu-2"), EU,
                    new PartitionId("us-1"), US,
                    new PartitionId("ap-1"), AP)));

    private final SortedMap<String, PlacementPolicy> inForce = new TreeMap<>();
    private List<String> earlierProcesses = List.of();

    private static PlacementPolicy.Builder policy(String name, String customers, String... regions) {
        return PlacementPolicy.newBuilder()
                .setId(name)
                .setCustomerPattern(customers)
                .setAllowedRegions(regions.length == 0 ? null : List.of(regions));
    }

    private Optional<String> refusal(String name, @Nullable PlacementPolicy policy, boolean mayLoosen) {
        return new ChangeReview(new KnownPolicies.Content(inForce, List.of(), false, List.of()), name, policy, HOMES)
                .refusal(mayLoosen, earlierProcesses);
    }

    private void set(PlacementPolicy.Builder policy) {
        assertEquals(Optional.empty(), refusal(policy.getId(), policy.build(), false));
        inForce.put(policy.getId(), policy.build());
    }

    private void assertRefused(PlacementPolicy.Builder policy, String... words) {
        String refusal = refusal(policy.getId(), policy.build(), false).orElse("accepted");
        for (String word : words) {
            assertTrue(refusal.contains(word), refusal + " should name " + word);
        }
    }

    @Test
    void a_replacement_loosens_only_with_consent() {
        set(policy("germany", "de-*", "eu"));
        for (PlacementPolicy.Builder looser : List.of(
                policy("germany", "de-*").setCooldownMillis(1L),
                policy("germany", "de-*", "eu", "us"),
                policy("germany", "de-*", "us"),
                policy("germany", "de-1*", "eu"),
                policy("germany", "at-*", "eu"),
                policy("germany", "de-*", "eu").setItemPattern("cart"),
                policy("germany", "de-*").setPinnedPartition("eu-1"))) {
            assertRefused(looser, "policy germany (customers de-*: only in eu)", "--exempt");
            assertEquals(Optional.empty(), refusal("germany", looser.build(), true));
        }
        set(policy("germany", "d*", "eu").setPinnedPartition("eu-1").setExcluded(true));
        assertRefused(policy("germany", "d*", "eu").setExcluded(true), "pinned to eu-1");
        assertRefused(policy("germany", "d*", "eu").setPinnedPartition("eu-2").setExcluded(true), "pinned to eu-1");
        assertRefused(policy("germany", "d*", "eu").setPinnedPartition("eu-1"), "neither moved nor prefetched");
        assertEquals(Optional.empty(), refusal("germany", null, false));
    }

    @Test
    void no_change_leaves_items_without_a_place() {
        set(policy("germany", "de-*", "eu", "us"));
        set(policy("carts", "*", "eu", "ap").setItemPattern("cart"));
        assertRefused(policy("vip", "de-7", "ap"), "germany", "--exempt");
        assertRefused(policy("vip", "de-7").setPinnedPartition("ap-1"), "germany", "--exempt");
        assertRefused(policy("all", "*", "ap"), "germany", "--exempt");
        assertRefused(policy("banks", "*-bank", "us", "ap"), "germany", "carts", "banks");
        set(policy("america", "us-*", "us", "ap"));
        set(policy("first", "de-1*").setPinnedPartition("eu-1"));
        assertRefused(policy("second", "de-12").setPinnedPartition("eu-2"), "first", "second");
    }

    @Test
    void an_exemption_stays_while_other_policies_rely_on_it() {
        set(policy("vips", "de-vip*").setExemptFrom(List.of("germany")));
        set(policy("germany", "de-*", "eu"));
        set(policy("one", "de-vip1", "us"));

        assertTrue(refusal("vips", null, false).orElseThrow().contains("rely on an exemption of vips"));
        assertRefused(policy("vips", "de-vip*").setCooldownMillis(1L), "rely on an exemption of vips");
        assertRefused(policy("partly", "de-vi*", "us"), "germany");
    }

    @Test
    void policies_do_not_lift_each_other() {
        set(policy("germany", "de-*", "eu"));
        set(policy("vip", "de-7", "us").setExemptFrom(List.of("germany")));
        assertRefused(policy("germany", "de-*", "eu").setExemptFrom(List.of("vip")), "neither would hold");
    }

    @Test
    void a_conflict_that_a_program_has_published_blocks_no_other_change() {
        inForce.put("germany", policy("germany", "de-*", "eu").build());
        inForce.put("vip", policy("vip", "de-7", "us").build());
        set(policy("all", "*", "eu", "us"));
    }

    @Test
    void release_0_6_gets_no_policies_by_which_it_would_allow_more() {
        earlierProcesses = List.of("executor old");
        set(policy("germany", "de-*", "eu"));
        set(policy("slow", "de-1").setInheritsResidency(true).setCooldownMillis(1L));
        set(policy("vip", "de-7", "us").setExemptFrom(List.of("germany")));
        assertRefused(policy("carts", "*", "eu", "us").setItemPattern("cart"), "carts lift", "executor old");
        set(policy("wide", "at-1*", "eu", "us"));
        assertRefused(policy("austria", "at-*", "eu"), "wide lift policy austria");
    }
}
