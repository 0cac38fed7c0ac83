package io.foreshard.sidecar.policy;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.configuration.policies.PoliciesInForce;
import io.foreshard.core.ControlGroup;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.Region;
import io.foreshard.core.Topology;
import io.foreshard.core.capacity.PartitionChooser;
import io.foreshard.core.capacity.PartitionState;
import io.foreshard.schemas.PlacementPolicy;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class NearestHomeTest {

    private static final Region EU = new Region("eu-west");
    private static final Region US = new Region("us-east");
    private static final PartitionId EU_1 = new PartitionId("eu-1");
    private static final PartitionId US_1 = new PartitionId("us-1");
    private static final ItemId SESSION = new ItemId("a81f", "session");
    private static final Topology TOPOLOGY =
            new Topology(List.of(EU, US), Map.of(EU, Map.of(US, Duration.ofMillis(80))), Map.of(EU_1, EU, US_1, US));

    private final Map<PartitionId, PartitionState> states = new HashMap<>();
    private final Set<PartitionId> down = new HashSet<>();
    private final RegionPolicies policies = new RegionPolicies(EU, new ControlGroup("s", 0), Optional.of(Set.of()));
    private final NearestHome nearest = new NearestHome(
            EU,
            new PartitionChooser(TOPOLOGY, 0.9, partition -> Optional.ofNullable(states.get(partition))),
            policies,
            down::contains);

    @Test
    void only_a_partition_of_this_region_serves_here_and_only_while_it_answers() {
        assertTrue(nearest.servesHere(SESSION, EU_1));
        assertFalse(nearest.servesHere(SESSION, US_1));

        down.add(EU_1);
        assertFalse(nearest.servesHere(SESSION, EU_1));
    }

    @Test
    void a_full_or_drained_partition_attracts_no_keys() {
        states.put(EU_1, new PartitionState(EU_1, true, 1, 95, 100, 0, /* draining= */ false));
        assertFalse(nearest.servesHere(SESSION, EU_1));

        states.put(EU_1, new PartitionState(EU_1, true, 1, 5, 100, 0, /* draining= */ true));
        assertFalse(nearest.servesHere(SESSION, EU_1));
    }

    @Test
    void it_makes_no_difference_that_executors_cannot_reach_the_region() {
        states.put(EU_1, new PartitionState(EU_1, /* reachable= */ false, 1, 5, 100, 0, false));

        assertTrue(nearest.servesHere(SESSION, EU_1));
    }

    @Test
    void a_policy_that_forbids_the_region_counts_for_its_items_alone() {
        policies.apply(List.of(PoliciesInForce.toPolicy(PlacementPolicy.newBuilder()
                .setId("us")
                .setCustomerPattern("a8*")
                .setAllowedRegions(List.of("us-east"))
                .build())));

        assertFalse(nearest.servesHere(SESSION, EU_1));
        assertTrue(nearest.servesHere(new ItemId("b02c", "session"), EU_1));
    }
}
