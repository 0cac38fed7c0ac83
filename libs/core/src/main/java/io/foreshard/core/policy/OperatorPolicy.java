package io.foreshard.core.policy;

import io.foreshard.core.Glob;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.Region;
import io.foreshard.core.keys.ClientKey;
import java.io.Serializable;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * What an operator demands of the placement of some items: a record of {@code placement-policies}, or what {@link PolicySet} makes of all records that match
 * an item. Regions and pin together are its <i>residency</i>. Immutable.
 *
 * @param customerPattern {@link Glob} over customer ids
 * @param itemPattern glob over item ids
 * @param allowedRegionsOrNull where the data may be; absent for anywhere
 * @param pinnedPartitionOrNull the only home allowed
 * @param excluded never migrated nor prefetched
 * @param scoreThresholdOrNull overrides {@code PlacementSettings.scoreHigh()}
 * @param cooldownOrNull overrides {@code PlacementSettings.cooldown()}
 * @param exemptFrom the names of the policies whose residencies do not hold for the items of this one
 * @param sources the policies whose residencies were combined into this one, the narrowest first; empty if the residency is its own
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
        Set<String> exemptFrom,
        List<OperatorPolicy> sources)
        implements Serializable {

    /** @throws IllegalArgumentException if a pattern is none */
    public OperatorPolicy {
        checkPattern(customerPattern);
        checkPattern(itemPattern);
        allowedRegionsOrNull = allowedRegionsOrNull == null ? null : Set.copyOf(allowedRegionsOrNull);
        exemptFrom = Set.copyOf(exemptFrom);
        sources = List.copyOf(sources);
    }

    /** A policy that exempts nothing, and whose residency is its own. */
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
                Set.of(),
                List.of());
    }

    /** This policy with its items exempt from those of these names. */
    public OperatorPolicy exempting(Set<String> names) {
        return with(allowedRegionsOrNull, pinnedPartitionOrNull, names, sources);
    }

    /** This policy with what all of those allow in place of its own residency. Two different pins allow no place at all. */
    OperatorPolicy withResidencies(List<OperatorPolicy> holding) {
        Set<Region> regions = null;
        PartitionId pin = null;
        for (OperatorPolicy policy : holding) {
            regions = intersection(regions, policy.allowedRegionsOrNull);
            if (pin == null) {
                pin = policy.pinnedPartitionOrNull;
            } else if (policy.pinnedPartitionOrNull != null && !pin.equals(policy.pinnedPartitionOrNull)) {
                regions = Set.of();
            }
        }
        return with(regions, pin, exemptFrom, holding);
    }

    private static @Nullable Set<Region> intersection(@Nullable Set<Region> some, @Nullable Set<Region> others) {
        if (some == null || others == null) {
            return some == null ? others : some;
        }
        return others.containsAll(some)
                ? some
                : some.stream().filter(others::contains).collect(Collectors.toUnmodifiableSet());
    }

    private OperatorPolicy with(
            @Nullable Set<Region> regions, @Nullable PartitionId pin, Set<String> names, List<OperatorPolicy> holding) {
        return new OperatorPolicy(
                id,
                customerPattern,
                itemPattern,
                regions,
                pin,
                excluded,
                scoreThresholdOrNull,
                cooldownOrNull,
                names,
                holding);
    }

    /** Whether it exempts its items from the other policy's residency. */
    public boolean lifts(OperatorPolicy other) {
        return exemptFrom.contains(other.id) && !id.equals(other.id);
    }

    /** Whether it says anything about where the data may be. */
    public boolean restricts() {
        return allowedRegionsOrNull != null || pinnedPartitionOrNull != null;
    }

    /** The policies, as they were set, whose residencies hold; the narrowest first. */
    public List<OperatorPolicy> residencies() {
        return sources.isEmpty() && restricts() ? List.of(this) : sources;
    }

    /** Names for a message the one policy that forbids all that this forbids, or else all that do so together. */
    public String residencyId() {
        return sources.isEmpty()
                ? id
                : sources.stream()
                        .filter(source -> !source.allowsMoreThan(this))
                        .map(OperatorPolicy::id)
                        .findFirst()
                        .orElseGet(
                                () -> sources.stream().map(OperatorPolicy::id).collect(Collectors.joining(" with ")));
    }

    /** Whether its residency allows a place that the other one's forbids, also one that the deployment may get later. */
    public boolean allowsMoreThan(OperatorPolicy other) {
        boolean keepsRegions = other.allowedRegionsOrNull == null
                || (allowedRegionsOrNull != null && other.allowedRegionsOrNull.containsAll(allowedRegionsOrNull));
        return !keepsRegions
                || (other.pinnedPartitionOrNull != null
                        && !Objects.equals(pinnedPartitionOrNull, other.pinnedPartitionOrNull));
    }

    private static void checkPattern(String pattern) {
        var unused = new Glob(pattern);
    }

    public boolean matches(ItemId item) {
        return new Glob(customerPattern).matches(item.customerId()) && matchesItem(item.customerId(), item.itemId());
    }

    /** A shortened key that may match gets the policy, unless that would exempt it from another. */
    boolean matchesItem(String customerId, String itemId) {
        return ClientKey.matchesItem(new Glob(itemPattern), customerId, itemId, exemptFrom.isEmpty());
    }

    /** Whether some item matches both policies. */
    public boolean overlaps(OperatorPolicy other) {
        return new Glob(customerPattern).overlaps(new Glob(other.customerPattern))
                && new Glob(itemPattern).overlaps(new Glob(other.itemPattern));
    }

    /** Whether it is {@linkplain Glob#covers known} to match every item of the other policy. */
    public boolean covers(OperatorPolicy other) {
        return new Glob(customerPattern).covers(new Glob(other.customerPattern))
                && new Glob(itemPattern).covers(new Glob(other.itemPattern));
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
