package io.foreshard.core.retirement;

import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * What one retirement does. Immutable.
 *
 * @param homes the keys that may be frozen, and where
 * @param ended those of them that are forgotten. The others are thawed
 * @param customers those whose entries and records are removed
 */
public record RetirementPlan(Map<ItemId, PartitionId> homes, List<ItemId> ended, List<String> customers) {
    public static final RetirementPlan NONE = new RetirementPlan(Map.of(), List.of(), List.of());

    public boolean forgetsNothing() {
        return ended.isEmpty() && customers.isEmpty();
    }

    RetirementPlan cancelled() {
        return new RetirementPlan(homes, List.of(), List.of());
    }

    Map<ItemId, PartitionId> spared() {
        Map<ItemId, PartitionId> spared = new TreeMap<>(homes);
        spared.keySet().removeAll(Set.copyOf(ended));
        return spared;
    }
}
