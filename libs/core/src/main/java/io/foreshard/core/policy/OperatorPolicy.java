package io.foreshard.core.policy;

import io.foreshard.core.Glob;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.Region;
import java.io.Serializable;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What an operator demands of the placement of some items: a record of {@code placement-policies}. Immutable.
 *
 * @param customerPattern {@link Glob} over customer ids
 * @param itemPattern glob over item ids
 * @param allowedRegionsOrNull where the data may be; absent for anywhere
 * @param pinnedPartitionOrNull the only home allowed
 * @param excluded never migrated nor prefetched
 * @param scoreThresholdOrNull overrides {@code PlacementSettings.scoreHigh()}
 * @param cooldownOrNull overrides {@code PlacementSettings.cooldown()}
 * @param inheritsResidency whether {@link PolicySet} takes regions and pin from the next wider policy that matches the item
 * @param residencyId the policy that regions and pin come from
 */
public record OperatorPolicy(
        String id,
        String customerPattern,
        String itemPattern,
        @Nullable Set<Region> allowedRegionsOrNull,
        @Nullable PartitionId pinnedPartitionOrNull,
        boolean excluded,
        @Nullable Double scoreThresholdOrNull,
        @Nullable Duration cooldownOrNull,
        boolean inheritsResidency,
        String residencyId)
        implements Serializable {

    /** @throws IllegalArgumentException if a pattern is none */
    public OperatorPolicy {
        checkPattern(customerPattern);
        checkPattern(itemPattern);
        allowedRegionsOrNull = allowedRegionsOrNull == null ? null : Set.copyOf(allowedRegionsOrNull);
    }

    /** A policy whose regions and pin are its own. */
    public OperatorPolicy(
            String id,
            String customerPattern,
            String itemPattern,
            @Nullable Set<Region> allowedRegionsOrNull,
            @Nullable PartitionId pinnedPartitionOrNull,
            boolean excluded,
            @Nullable Double scoreThresholdOrNull,
            @Nullable Duration cooldownOrNull) {
        this(
                id,
                customerPattern,
                itemPattern,
                allowedRegionsOrNull,
                pinnedPartitionOrNull,
                excluded,
                scoreThresholdOrNull,
                cooldownOrNull,
                false,
                id);
    }

    /** This policy without regions and pin of its own, so that it leaves those of wider policies in force. */
    public OperatorPolicy inheritingResidency() {
        return new OperatorPolicy(
                id, customerPattern, itemPattern, null, null, excluded, scoreThresholdOrNull, cooldownOrNull, true, id);
    }

    /** This policy as it counts for an item that the wider one matches too. */
    OperatorPolicy withResidencyOf(OperatorPolicy wider) {
        return new OperatorPolicy(
                id,
                customerPattern,
                itemPattern,
                wider.allowedRegionsOrNull,
                wider.pinnedPartitionOrNull,
                excluded,
                scoreThresholdOrNull,
                cooldownOrNull,
                true,
                wider.id);
    }

    /** Whether it says anything about where the data may be. */
    public boolean restricts() {
        return allowedRegionsOrNull != null || pinnedPartitionOrNull != null;
    }

    private static void checkPattern(String pattern) {
        var unused = new Glob(pattern);
    }

    public boolean matches(ItemId item) {
        return new Glob(customerPattern).matches(item.customerId()) && new Glob(itemPattern).matches(item.itemId());
    }

    /** How narrow it is: letters in its patterns that are no wildcards; the item's count before the customer's. */
    int narrowness() {
        return 1024 * new Glob(itemPattern).literals() + new Glob(customerPattern).literals();
    }

    /** Whether the data may be in this region, as home, shadow or cached copy. */
    public boolean allowsRegion(Region region) {
        return allowedRegionsOrNull == null || allowedRegionsOrNull.contains(region);
    }

    public Optional<Set<Region>> allowedRegions() {
        return Optional.ofNullable(allowedRegionsOrNull);
    }

    public Optional<PartitionId> pinnedPartition() {
        return Optional.ofNullable(pinnedPartitionOrNull);
    }
}
