package io.foreshard.core.policy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.PartitionId;
import io.foreshard.core.Region;
import io.foreshard.core.Topology;
import io.foreshard.core.capacity.PartitionBoard;
import io.foreshard.core.capacity.PartitionChooser;
import io.foreshard.core.capacity.PartitionState;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class AllowedHomesTest {

    private static final Region EU = new Region("eu");
    private static final Region UK = new Region("uk");
    private static final Region US = new Region("us");
    private static final PartitionId EU_1 = new PartitionId("eu-1");
    private static final PartitionId EU_2 = new PartitionId("eu-2");
    private static final PartitionId UK_1 = new PartitionId("uk-1");
    private static final PartitionId US_1 = new PartitionId("us-1");
    private static final Duration FAR = Duration.ofMillis(80);

    private final AllowedHomes homes = new AllowedHomes(new Topology(
            List.of(EU, UK, US),
            Map.of(EU, Map.of(UK, FAR, US, FAR), UK, Map.of(US, FAR.dividedBy(2))),
            Map.of(EU_1, EU, EU_2, EU, UK_1, UK, US_1, US)));

    private static OperatorPolicy policy(@Nullable Set<Region> regions, @Nullable PartitionId pin) {
        return new OperatorPolicy("p", "*", "*", regions, pin, false, null, null);
    }

    @Test
    void a_region_allows_its_partitions_and_a_pin_only_one_of_them() {
        assertEquals(List.of(EU_1, EU_2, UK_1), homes.of(policy(Set.of(EU, UK), null)));
        assertEquals(List.of(EU_2), homes.of(policy(Set.of(EU, UK), EU_2)));
        assertEquals(List.of(EU_1, EU_2, UK_1, US_1), homes.of(policy(null, null)));
        assertEquals(List.of(), homes.of(policy(Set.of(UK), EU_2)), "contradictory: nothing may be stored");
        assertFalse(homes.allows(policy(Set.of(EU), null), US_1));
        assertTrue(homes.allows(policy(Set.of(EU), null), EU_1));
        assertFalse(homes.allows(policy(null, null), new PartitionId("unknown")));
    }

    @Test
    void a_new_customer_starts_at_the_pin_else_nearby_else_in_the_nearest_allowed_region() {
        PartitionChooser chooser = PartitionChooser.ignoringStates(homes.topology());
        assertEquals(Optional.of(UK_1), homes.first(policy(null, UK_1), "c", EU, chooser));
        assertEquals(Optional.of(UK_1), homes.first(policy(Set.of(EU, UK), null), "c", UK, chooser));
        assertEquals(Optional.empty(), homes.first(policy(Set.of(), null), "c", UK, chooser));
        Set<PartitionId> nearby = new HashSet<>();
        Set<PartitionId> elsewhere = new HashSet<>();
        for (int i = 0; i < 100; i++) {
            nearby.add(homes.first(policy(Set.of(EU, UK), null), "c" + i, EU, chooser)
                    .orElseThrow());
            elsewhere.add(homes.first(policy(Set.of(EU, UK), null), "c" + i, US, chooser)
                    .orElseThrow());
        }
        assertEquals(Set.of(EU_1, EU_2), nearby, "customers spread over the partitions of the region");
        assertEquals(Set.of(UK_1), elsewhere);
    }

    @Test
    void a_full_or_drained_partition_gets_a_new_customer_only_if_no_other_is_allowed() {
        PartitionBoard board = new PartitionBoard(0.9);
        board.put(new PartitionState(EU_1, true, 0, 95, 100, 0, false));
        board.put(new PartitionState(EU_2, true, 0, 0, 100, 0, true));
        PartitionChooser chooser = board.chooser(homes.topology());

        for (int i = 0; i < 20; i++) {
            assertEquals(Optional.of(UK_1), homes.first(policy(Set.of(EU, UK), null), "c" + i, EU, chooser));
            assertEquals(Optional.of(EU_1), homes.first(policy(Set.of(EU), null), "c" + i, EU, chooser));
            assertEquals(Optional.of(EU_2), homes.first(policy(null, EU_2), "c" + i, EU, chooser));
        }
    }

    @Test
    void a_refusal_names_what_the_policy_demands() {
        assertEquals(Optional.empty(), homes.refusalOfRequest(policy(Set.of(EU), null), EU_1));
        assertEquals(
                Optional.of("policy p does not allow the data in us-1"),
                homes.refusalOfRequest(policy(Set.of(EU), null), US_1));
        assertEquals(Optional.of("policy p pins the item to eu-2"), homes.refusalOfRequest(policy(null, EU_2), EU_1));
        OperatorPolicy excluded = new OperatorPolicy("p", "*", "*", null, null, true, null, null);
        assertEquals(Optional.of("policy p excludes the item"), homes.refusalOfRequest(excluded, EU_1));
    }
}
