package io.foreshard.core.placement;

import io.foreshard.core.ControlGroup;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.Region;
import io.foreshard.core.Topology;
import io.foreshard.core.capacity.PartitionBoard;
import io.foreshard.core.capacity.PartitionChooser;
import io.foreshard.core.policy.OperatorPolicy;
import io.foreshard.core.policy.PolicySet;
import java.util.Optional;

/**
 * What must hold for every decision, whatever the forecasts say: control group, exclusions, data residency, pins, capacity in
 * the target region. Not thread-safe; the policies and the board behind it may change between decisions.
 */
public final class PlacementConstraints {

    private final Topology topology;
    private final ControlGroup controlGroup;
    private final PolicySet policies;
    private final PartitionChooser chooser;
    private NamedItems namedItems = NamedItems.IGNORED;

    public PlacementConstraints(
            Topology topology, ControlGroup controlGroup, PolicySet policies, PartitionBoard board) {
        this.topology = topology;
        this.controlGroup = controlGroup;
        this.policies = policies;
        this.chooser = board.chooser(topology);
    }

    /** Keeps moves of whole customers from taking these items out of their regions. Call it before the first decision. */
    public void protect(NamedItems items) {
        namedItems = items;
    }

    NamedItems namedItems() {
        return namedItems;
    }

    public Topology topology() {
        return topology;
    }

    public PolicySet policies() {
        return policies;
    }

    public boolean isInControlGroup(ItemId item) {
        return controlGroup.contains(item.customerId());
    }

    /** The partition to move an item to: its pin, else one of the region; empty if there is none. */
    public Optional<PartitionId> partitionFor(ItemId item, Region target) {
        Optional<PartitionId> pin = policies.of(item).flatMap(OperatorPolicy::pinnedPartition);
        return pin.isPresent() ? pin.filter(chooser::accepts) : chooser.within(item, target, partition -> true);
    }

    /** Why this item may neither move nor be prefetched at all, or empty if it may. */
    public Optional<String> refusalOf(ItemId item) {
        if (isInControlGroup(item)) {
            return Optional.of("the customer is in the control group");
        }
        return policies.of(item)
                .filter(OperatorPolicy::excluded)
                .map(policy -> "policy " + policy.id() + " excludes the item");
    }

    /** Why this item may not be cached in this region, or empty if it may. */
    public Optional<String> refusalOfPrefetch(ItemId item, Region region) {
        return refusalOf(item).or(() -> refusalOfResidency(item, region));
    }

    /** Why this item may not have its home in this region, or empty if it may. */
    public Optional<String> refusalOfMove(ItemId item, Region target) {
        Optional<String> refusal = refusalOfHome(item, target);
        if (refusal.isEmpty() && partitionFor(item, target).isEmpty()) {
            return Optional.of("no partition of " + target
                    + " accepts the item: full, draining, unreachable, or no PostgreSQL for a table group");
        }
        return refusal;
    }

    /** The same, whatever state the region's partitions are in. */
    Optional<String> refusalOfHome(ItemId item, Region target) {
        Optional<String> refusal = refusalOfPrefetch(item, target);
        if (refusal.isPresent()) {
            return refusal;
        }
        Optional<OperatorPolicy> policy = policies.of(item);
        Optional<PartitionId> pin = policy.flatMap(OperatorPolicy::pinnedPartition);
        if (pin.isPresent() && !topology.regionOf(pin.get()).equals(Optional.of(target))) {
            return Optional.of("policy " + policy.get().residencyId() + " pins the item to " + pin.get());
        }
        return Optional.empty();
    }

    private Optional<String> refusalOfResidency(ItemId item, Region region) {
        if (!topology.contains(region)) {
            return Optional.of("region " + region + " is not in the topology");
        }
        return policies.of(item)
                .filter(policy -> !policy.allowsRegion(region))
                .map(policy -> "policy " + policy.residencyId() + " does not allow the data in " + region);
    }
}
