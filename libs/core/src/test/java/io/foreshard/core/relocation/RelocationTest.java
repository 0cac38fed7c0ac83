package io.foreshard.core.relocation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.ControlGroup;
import io.foreshard.core.DefaultRule;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.Region;
import io.foreshard.core.Topology;
import io.foreshard.core.capacity.PartitionChooser;
import io.foreshard.core.capacity.PartitionState;
import io.foreshard.core.migration.Trigger;
import io.foreshard.core.policy.OperatorPolicy;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** The moves for policies, evacuations and capacity. America is 70 ms from Britain and 80 ms from Europe, which has three partitions. */
class RelocationTest {

    private static final Region EU = new Region("eu");
    private static final Region UK = new Region("uk");
    private static final Region US = new Region("us");
    private static final PartitionId EU_1 = new PartitionId("eu-1");
    private static final PartitionId EU_2 = new PartitionId("eu-2");
    private static final PartitionId EU_3 = new PartitionId("eu-3");
    private static final PartitionId UK_1 = new PartitionId("uk-1");
    private static final PartitionId US_1 = new PartitionId("us-1");
    private static final ItemId CART = new ItemId("anna", "cart");
    private static final Topology TOPOLOGY = new Topology(
                    List.of(EU, US, UK),
                    Map.of(
                            EU,
                            Map.of(US, Duration.ofMillis(80), UK, Duration.ofMillis(10)),
                            UK,
                            Map.of(US, Duration.ofMillis(70))),
                    Map.of(EU_1, EU, EU_2, EU, EU_3, EU, UK_1, UK, US_1, US))
            .withTableGroups(Map.of("shop", Set.of(EU_1, US_1)));

    private final Map<PartitionId, PartitionState> states = new HashMap<>();
    private final Map<ItemId, OperatorPolicy> policies = new HashMap<>();
    private final PartitionChooser chooser =
            new PartitionChooser(TOPOLOGY, 0.9, partition -> Optional.ofNullable(states.get(partition)));
    private final Targets targets = new Targets(chooser, item -> Optional.ofNullable(policies.get(item)));
    private final EvacuationMoves evacuation = new EvacuationMoves(EU_1, targets);

    private static OperatorPolicy policy(@Nullable Set<Region> regions, @Nullable PartitionId pin) {
        return new OperatorPolicy("p", "*", "*", regions, pin, false, null, null);
    }

    /** Gives the partition a capacity of 1,000 bytes, so that it is full at 900. */
    private PartitionState holds(PartitionId partition, long bytes) {
        PartitionState state = new PartitionState(partition, true, 0, bytes, 1_000, 0, false);
        states.put(partition, state);
        return state;
    }

    private static PartitionId targetOf(Relocation relocation) {
        return assertInstanceOf(Relocation.Wanted.class, relocation).target();
    }

    private static Set<PartitionId> targetsOfMany(Function<ItemId, Relocation> relocation) {
        return IntStream.range(0, 100)
                .mapToObj(i -> targetOf(relocation.apply(new ItemId("customer-" + i, "cart"))))
                .collect(Collectors.toSet());
    }

    @Test
    void aPolicyMovesItemsToTheNearestAllowedRegionThatHasRoom() {
        Function<ItemId, Relocation> fromAmerica =
                item -> PolicyMoves.of(item, US_1, policy(Set.of(EU, UK), null), chooser);
        assertEquals(Set.of(UK_1), targetsOfMany(fromAmerica));

        holds(UK_1, 900);
        assertEquals(Set.of(EU_1, EU_2, EU_3), targetsOfMany(fromAmerica));

        holds(EU_1, 900);
        assertEquals(Set.of(EU_2, EU_3), targetsOfMany(fromAmerica));
    }

    @Test
    void withoutAnOpenPartitionEachObstacleIsNamed() {
        holds(EU_1, 900);
        states.put(EU_2, new PartitionState(EU_2, false, 0, 0, 0, 0, false));
        states.put(EU_3, new PartitionState(EU_3, true, 0, 0, 0, 0, true));

        assertEquals(
                new Relocation.Blocked("eu-1 is full; eu-2 does not answer; eu-3 is being drained"),
                PolicyMoves.of(CART, US_1, policy(Set.of(EU), null), chooser));
        assertEquals(
                new Relocation.Blocked("uk-1 cannot hold tables"),
                PolicyMoves.of(new ItemId("anna", "shop"), US_1, policy(Set.of(UK), null), chooser));
        assertEquals(
                new Relocation.Blocked("the policy allows no partition"),
                PolicyMoves.of(CART, UK_1, policy(Set.of(EU), US_1), chooser));
    }

    @Test
    void aPinIsTheOnlyTarget() {
        assertEquals(
                new Relocation.Wanted(CART, EU_1, US_1, Trigger.POLICY, "policy p forbids eu-1"),
                PolicyMoves.of(CART, EU_1, policy(null, US_1), chooser));

        holds(US_1, 900);
        assertEquals(new Relocation.Blocked("us-1 is full"), PolicyMoves.of(CART, EU_1, policy(null, US_1), chooser));
    }

    @Test
    void anEvacuatedItemStaysInItsRegionAndJoinsItsCustomerThere() {
        assertEquals(Set.of(EU_2, EU_3), targetsOfMany(item -> evacuation.of(item, EU_1)));
        assertEquals(Set.of(EU_2, EU_3), targetsOfMany(item -> evacuation.of(item, US_1)));
        assertEquals(Set.of(EU_3), targetsOfMany(item -> evacuation.of(item, EU_3)));
    }

    @Test
    void anEvacuationLeavesTheRegionOnlyAsThePolicyAllows() {
        holds(EU_2, 900);
        holds(EU_3, 900);
        assertEquals(UK_1, targetOf(evacuation.of(CART, EU_2)));

        policies.put(CART, policy(Set.of(EU), null));
        assertEquals(
                new Relocation.Blocked("no partition that policy p allows accepts the item"),
                evacuation.of(CART, EU_1));
    }

    @Test
    void theRuleWithoutAPartitionNeedsAnHeirForItsTables() {
        DefaultRule rule = new DefaultRule(List.of(EU_1, UK_1), 3).withTableGroups(Map.of("shop", EU_1));
        DefaultRule without = evacuation.ruleWithout(rule).orElseThrow();
        assertEquals(List.of(UK_1), List.copyOf(without.partitions()));
        assertEquals(Map.of("shop", US_1), without.tableGroups());

        holds(US_1, 900);
        assertEquals(Optional.empty(), evacuation.ruleWithout(rule));
    }

    private CapacityMoves relieve(long bytes, double controlShare, long... customers) {
        CapacityMoves plan =
                new CapacityMoves(holds(EU_1, bytes), targets, new ControlGroup("salt", controlShare), Set.of());
        for (int i = 0; i < customers.length && !plan.isComplete(); i++) {
            plan.offer("c" + i, Map.of(new ItemId("c" + i, "cart"), customers[i]));
        }
        return plan;
    }

    @Test
    void customersLeaveAFullPartitionUntilItAcceptsItemsAgain() {
        assertEquals(
                List.of("c0", "c1", "c2"), relieve(1_150, 0, 100, 100, 100, 100).customers());
    }

    @Test
    void aCustomerGoesOnlyWhereItFitsBesideThoseThatAreOnTheirWay() {
        holds(EU_2, 650);
        holds(EU_3, 900);

        CapacityMoves plan = relieve(2_000, 0, 300, 200, 100, 40);

        assertEquals(List.of("c1", "c3"), plan.customers());
        assertEquals(EU_2, targetOf(plan.of(new ItemId("c1", "cart")).orElseThrow()));
        assertEquals(Optional.empty(), plan.of(new ItemId("c0", "cart")));
    }

    @Test
    void excludedAndPinnedItemsAndTheControlGroupStayInAFullPartition() {
        policies.put(new ItemId("c0", "cart"), new OperatorPolicy("p", "*", "*", null, null, true, null, null));
        policies.put(new ItemId("c1", "cart"), policy(null, EU_1));

        assertEquals(List.of("c2"), relieve(2_000, 0, 100, 100, 100).customers());
        assertEquals(List.of(), relieve(2_000, 1, 100, 100, 100).customers());
    }

    @Test
    void aCustomerWithRowsThatNoApplicationFollowsStaysInAFullPartition() {
        CapacityMoves plan =
                new CapacityMoves(holds(EU_1, 2_000), targets, new ControlGroup("salt", 0), Set.of("shop"));

        plan.offer("c0", Map.of(new ItemId("c0", "cart"), 100L, new ItemId("c0", "shop"), 100L));
        plan.offer("c1", Map.of(new ItemId("c1", "cart"), 100L));

        assertEquals(List.of("c1"), plan.customers());
    }

    private CustomerSteps toEurope(Trigger trigger) {
        return new CustomerSteps(trigger, US_1, EU_2, Instant.EPOCH, targets);
    }

    @Test
    void aRequestThatEmptiesAPartitionChangesOnlyAHomeThere() {
        assertTrue(toEurope(Trigger.OPERATOR).changesHome(UK_1));
        assertFalse(toEurope(Trigger.OPERATOR).changesHome(EU_2));
        assertTrue(toEurope(Trigger.DRAIN).changesHome(US_1));
        assertFalse(toEurope(Trigger.DRAIN).changesHome(UK_1));
    }

    @Test
    void theTriggerAndThePoliciesSayWhichItemsOfACustomerMove() {
        ItemId rows = new ItemId("anna", "shop");
        ItemId excluded = new ItemId("anna", "archive");
        ItemId american = new ItemId("anna", "taxes");
        policies.put(excluded, new OperatorPolicy("p", "*", "*", null, null, true, null, null));
        policies.put(american, policy(Set.of(US), null));
        Home source = new Home(US_1, 1);
        Map<ItemId, Home> all = Map.of(CART, new Home(UK_1, 1), rows, source, excluded, source, american, source);

        assertEquals(
                Set.of(CART, rows), toEurope(Trigger.OPERATOR).itemsLeft(all).keySet());
        assertEquals(
                Set.of(CART, rows, excluded),
                toEurope(Trigger.POLICY).itemsLeft(all).keySet());
        assertEquals(Set.of(rows), toEurope(Trigger.DRAIN).itemsLeft(all).keySet());
        assertEquals(Optional.of(EU_1), toEurope(Trigger.OPERATOR).targetOf(rows));
    }

    @Test
    void aNewCustomerStartsWhereItsFirstItemMayBeUnlessItsOwnPolicyForbidsThat() {
        assertEquals(Optional.of(UK_1), HomeChoice.ofNewCustomer(CART, US, targets, one -> !one.equals(US_1)));

        policies.put(CART, policy(Set.of(UK), null));
        assertEquals(Optional.of(UK_1), HomeChoice.ofNewCustomer(CART, US, targets, one -> true));

        policies.put(new ItemId("anna", ItemId.WHOLE_CUSTOMER), policy(null, EU_3));
        assertEquals(Optional.of(EU_3), HomeChoice.ofNewCustomer(CART, US, targets, one -> true));
    }

    @Test
    void aCustomerFollowsItsLastItem() {
        Map<ItemId, Home> entries = Map.of(CART, new Home(EU_1, 5), new ItemId("anna", "wishes"), new Home(UK_1, 4));

        assertTrue(HomeChoice.mayFollow(CART, EU_1, US_1, entries, true));
        assertEquals(List.of(US_1, UK_1), HomeChoice.otherHomes(EU_1, US_1, entries));
        assertFalse(HomeChoice.mayFollow(CART, EU_2, US_1, entries, false), "the item has moved on");
        assertFalse(HomeChoice.mayFollow(CART, EU_1, US_1, Map.of(CART, new Home(EU_1, 5)), true), "a session");
    }
}
