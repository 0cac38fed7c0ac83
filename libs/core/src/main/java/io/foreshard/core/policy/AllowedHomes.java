package io.foreshard.core.policy;

import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.Region;
import io.foreshard.core.Topology;
import io.foreshard.core.capacity.PartitionChooser;
import io.foreshard.core.capacity.PartitionState;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Which partitions may be the home of an item, by the policy that counts for it. Immutable, pure. */
public record AllowedHomes(Topology topology) {

    /** Whether the policy allows this home: its pin if it has one, and in any case one of its regions. */
    public boolean allows(OperatorPolicy policy, PartitionId home) {
        return policy.pinnedPartition().map(home::equals).orElse(true)
                && topology.regionOf(home).map(policy::allowsRegion).orElse(false);
    }

    /** Why executors refuse an operator's request to move an item there, or empty if they do not. */
    public Optional<String> refusalOfRequest(OperatorPolicy policy, PartitionId target) {
        if (policy.excluded()) {
            return Optional.of("policy " + policy.id() + " excludes the item");
        }
        Optional<PartitionId> pin = policy.pinnedPartition();
        if (pin.isPresent() && !pin.get().equals(target)) {
            return Optional.of("policy " + policy.residencyId() + " pins the item to " + pin.get());
        }
        return allows(policy, target)
                ? Optional.empty()
                : Optional.of("policy " + policy.residencyId() + " does not allow the data in " + target);
    }

    /** All partitions that the policy allows, ordered by name. */
    public List<PartitionId> of(OperatorPolicy policy) {
        return topology.partitions().keySet().stream()
                .filter(partition -> allows(policy, partition))
                .toList();
    }

    /**
     * Returns where a new item is created whose home by the map is forbidden: as near to this region as the policy allows. The write has nowhere else to go, so
     * if all allowed partitions are full, drained or unreachable, one of them is chosen all the same, and a drained one last.
     *
     * @return empty if the policy allows no partition at all
     */
    public Optional<PartitionId> first(
            OperatorPolicy policy, String customerId, Region here, PartitionChooser chooser) {
        ItemId all = new ItemId(customerId, ItemId.WHOLE_CUSTOMER);
        Predicate<PartitionId> isAllowed = partition -> allows(policy, partition);
        Predicate<PartitionId> isDrained = partition -> chooser.states()
                .apply(partition)
                .filter(PartitionState::draining)
                .isPresent();
        PartitionChooser lastResort = PartitionChooser.ignoringStates(topology);
        return chooser.nearest(all, here, isAllowed)
                .or(() -> lastResort.nearest(all, here, isAllowed.and(isDrained.negate())))
                .or(() -> lastResort.nearest(all, here, isAllowed));
    }
}
