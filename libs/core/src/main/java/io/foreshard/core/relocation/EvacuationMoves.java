package io.foreshard.core.relocation;

import io.foreshard.core.DefaultRule;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.migration.Trigger;
import io.foreshard.core.policy.OperatorPolicy;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Decides where the contents of a partition go that is being emptied. It never chooses that partition, although an operator may have ended the drain meanwhile.
 * Immutable, if the targets are.
 */
public record EvacuationMoves(PartitionId source, Targets targets) {

    /**
     * The item goes to the nearest region that accepts it, and there to its customer's own partition if that is possible.
     *
     * @param customersHome where the new items of its customer are created
     */
    public Relocation of(ItemId item, PartitionId customersHome) {
        Optional<PartitionId> nearest = nearest(item, targets.allowedFor(item));
        if (nearest.isEmpty()) {
            String allowed = targets.policyOf()
                    .apply(item)
                    .filter(OperatorPolicy::restricts)
                    .map(policy -> " that policy " + policy.residencyId() + " allows")
                    .orElse("");
            return new Relocation.Blocked("no partition" + allowed + " accepts the item");
        }
        boolean joinsCustomer = !customersHome.equals(source)
                && targets.accepts(customersHome, item)
                && targets.regionOf(customersHome).equals(targets.regionOf(nearest.get()));
        PartitionId target = joinsCustomer ? customersHome : nearest.get();
        return new Relocation.Wanted(item, source, target, Trigger.EVACUATION, source + " is being evacuated");
    }

    /**
     * Returns the default rule without the partition, or empty if no other can take its new customers. Rendezvous hashing over fewer partitions changes the home of
     * no customer but those of the partition that is left out.
     */
    public Optional<DefaultRule> ruleWithout(DefaultRule rule) {
        Map<String, PartitionId> groups = new TreeMap<>(rule.tableGroups());
        groups.replaceAll((group, home) -> home.equals(source) ? heir(group).orElse(source) : home);
        List<PartitionId> others = rule.partitions().stream()
                .filter(other -> !other.equals(source))
                .toList();
        List<PartitionId> partitions =
                others.isEmpty() ? heir(ItemId.WHOLE_CUSTOMER).stream().toList() : others;
        if (partitions.isEmpty() || groups.containsValue(source)) {
            return Optional.empty();
        }
        return Optional.of(new DefaultRule(partitions, rule.epoch()).withTableGroups(groups));
    }

    /** The rule applies to all customers, so no customer's policy counts. */
    private Optional<PartitionId> heir(String itemId) {
        return nearest(new ItemId("any", itemId), partition -> true);
    }

    private Optional<PartitionId> nearest(ItemId item, Predicate<PartitionId> isAllowed) {
        return targets.chooser()
                .nearest(item, targets.regionOf(source), isAllowed.and(partition -> !partition.equals(source)));
    }
}
