package io.foreshard.core.relocation;

import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.Region;
import io.foreshard.core.capacity.PartitionChooser;
import io.foreshard.core.policy.AllowedHomes;
import io.foreshard.core.policy.OperatorPolicy;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Says where items can go, by their policies and the state of the partitions. Immutable, if the functions are.
 *
 * @param policyOf returns the policy that counts for an item
 */
public record Targets(PartitionChooser chooser, Function<ItemId, Optional<OperatorPolicy>> policyOf) {

    /** Returns a partition of the nearest region that may hold the item and takes it now. */
    public Optional<PartitionId> nearest(ItemId item, Region from) {
        return chooser.nearest(item, from, allowedFor(item));
    }

    /** Returns whether the partition may hold the item and takes it now. */
    public boolean accepts(PartitionId partition, ItemId item) {
        return allowedFor(item).test(partition)
                && chooser.obstacleAt(partition, item).isEmpty();
    }

    /** Returns which partitions the item's policy allows, whatever their state. */
    public Predicate<PartitionId> allowedFor(ItemId item) {
        AllowedHomes homes = new AllowedHomes(chooser.topology());
        Optional<OperatorPolicy> policy = policyOf.apply(item);
        return partition -> policy.map(one -> homes.allows(one, partition)).orElse(true);
    }

    Region regionOf(PartitionId partition) {
        return chooser.topology().regionOf(partition).orElseThrow();
    }
}
