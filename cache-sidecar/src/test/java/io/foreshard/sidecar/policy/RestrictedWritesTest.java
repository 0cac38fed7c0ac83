package io.foreshard.sidecar.policy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.configuration.policies.PoliciesInForce;
import io.foreshard.core.ControlGroup;
import io.foreshard.core.DefaultRule;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.Region;
import io.foreshard.core.Topology;
import io.foreshard.core.policy.AllowedHomes;
import io.foreshard.core.store.Bytes;
import io.foreshard.core.store.Mutation;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.core.store.PartitionStore.Write;
import io.foreshard.core.store.Refusal;
import io.foreshard.core.store.WriteOutcome;
import io.foreshard.schemas.PlacementPolicy;
import io.foreshard.sidecar.routing.StoreWrites;
import io.foreshard.simulation.ModelPartitionStore;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class RestrictedWritesTest {

    private static final Region EU = new Region("eu");
    private static final Region US = new Region("us");
    private static final PartitionId HERE = new PartitionId("us-1");
    private static final DefaultRule RULE = new DefaultRule(List.of(HERE), 1);
    private static final ItemId OLD = new ItemId("de-1", "old");
    private static final ItemId NEW = new ItemId("de-1", "new");
    private static final ItemId OTHER = new ItemId("fr-1", "new");

    private final PartitionStore store = new ModelPartitionStore(HERE, InstantSource.system(), Duration.ofMinutes(1));
    private final RegionPolicies policies =
            new RegionPolicies(US, new ControlGroup("s", 0), Optional.of(Set.of("german")));
    private final List<ItemId> homeless = new ArrayList<>();
    private final StoreWrites restricted = new RestrictedWrites(
            policies,
            new AllowedHomes(new Topology(
                    List.of(EU, US),
                    Map.of(EU, Map.of(US, Duration.ofMillis(80))),
                    Map.of(HERE, US, new PartitionId("eu-1"), EU))),
            found -> homeless.add(found.item()));

    @BeforeEach
    void anItemExists() {
        store.initialize(RULE);
        assertTrue(store.apply(List.of(append(OLD))).get(0) instanceof WriteOutcome.Accepted);
    }

    private static Write append(ItemId item) {
        return new Write(item, 1, new Mutation.Append(Bytes.utf8("x")));
    }

    private static Write delete(ItemId item) {
        return new Write(item, 1, new Mutation.Delete(false));
    }

    private void read(String id, List<String> regions) {
        policies.apply(List.of(PoliciesInForce.toPolicy(PlacementPolicy.newBuilder()
                .setId(id)
                .setCustomerPattern("de-*")
                .setAllowedRegions(regions)
                .build())));
    }

    /** The version that each write made, or why it was refused. */
    private List<Object> write(Write... writes) {
        return restricted.apply(store, store.beginBatch(UUID.randomUUID(), 1), List.of(writes)).stream()
                .map(outcome -> outcome instanceof WriteOutcome.Accepted accepted
                        ? (Object) accepted.version()
                        : ((WriteOutcome.Refused) outcome).refusal())
                .toList();
    }

    @Test
    void what_exists_is_written_and_nothing_forbidden_is_created() {
        read("german", List.of("eu"));
        Refusal elsewhere = new Refusal.AskMap();
        assertEquals(
                List.of(2L, elsewhere, 1L, elsewhere, 3L),
                write(append(OLD), append(NEW), append(OTHER), append(NEW), append(OLD)));
        assertEquals(List.of(NEW), homeless);
        assertEquals(
                0, store.inspect(NEW).snapshot().map(copy -> copy.version()).orElse(0L));
        assertEquals(List.of(elsewhere), write(append(NEW)));
        assertEquals(List.of(0L), write(delete(NEW)), "it creates nothing");
    }

    @Test
    void a_write_does_not_overtake_a_forbidden_one_that_it_follows() {
        read("german", List.of("eu"));
        Write release = new Write(OLD, 1, new Mutation.Delete(false), false, /* follows= */ true, false);

        assertTrue(
                restricted
                                .apply(store, store.beginBatch(UUID.randomUUID(), 1), List.of(append(NEW), release))
                                .get(1)
                        instanceof WriteOutcome.Failed);
        assertEquals(1, store.inspect(OLD).snapshot().orElseThrow().version());
    }

    @Test
    void until_the_registered_policies_were_read_nothing_is_created() {
        assertEquals(List.of(new Refusal.NotReady(), 2L), write(append(OTHER), append(OLD)));
        read("german", List.of("us"));
        assertEquals(List.of(1L, 1L), write(append(OTHER), append(NEW)));
        assertEquals(List.of(), homeless);
    }
}
