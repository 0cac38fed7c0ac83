package io.foreshard.core.policy;

import io.foreshard.core.Glob;
import io.foreshard.core.PartitionId;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Finds policies whose residencies together leave some items without a home. It goes by the patterns alone, so no such item needs to exist. It overlooks no
 * conflict, but takes three patterns to have a common item if any two of them have one.
 */
public record ResidencyConflicts(PolicySet policies, AllowedHomes homes) {

    private static final OperatorPolicy ALL_ITEMS = new OperatorPolicy("", "*", "*", null, null, false, null, null);

    /** Returns the smallest groups of policies that allow no partition to some items of this one. */
    public Stream<List<OperatorPolicy>> within(OperatorPolicy scope) {
        return find(scope, List.copyOf(homes.topology().partitions().keySet()));
    }

    /** Returns the smallest groups of policies that allow none of these partitions to some items. */
    public Stream<List<OperatorPolicy>> among(List<PartitionId> partitions) {
        return find(ALL_ITEMS, partitions);
    }

    private Stream<List<OperatorPolicy>> find(OperatorPolicy scope, List<PartitionId> partitions) {
        return extend(scope, List.of(), partitions)
                .filter(group -> group.stream().allMatch(policy -> isNeeded(policy, group, partitions)));
    }

    /** Whether the group would allow one of the partitions without this policy. */
    private boolean isNeeded(OperatorPolicy policy, List<OperatorPolicy> group, List<PartitionId> partitions) {
        return partitions.stream()
                .anyMatch(home -> group.stream().allMatch(other -> other.equals(policy) || homes.allows(other, home)));
    }

    /** Every conflict has a policy that forbids the first partition that is left, so a group has at most one policy per partition. */
    private Stream<List<OperatorPolicy>> extend(
            OperatorPolicy scope, List<OperatorPolicy> group, List<PartitionId> left) {
        List<OperatorPolicy> bounds = plus(group, scope);
        if (left.isEmpty()) {
            return isLifted(group, bounds) ? Stream.empty() : Stream.of(group);
        }
        return overlappingAll(bounds)
                .filter(policy -> !homes.allows(policy, left.get(0)))
                .flatMap(policy -> extend(
                        scope,
                        plus(group, policy),
                        left.stream().filter(home -> homes.allows(policy, home)).toList()));
    }

    /** Whether a policy that matches all items which the bounds have in common exempts them from one of the group. */
    private boolean isLifted(List<OperatorPolicy> group, List<OperatorPolicy> bounds) {
        return overlappingAll(bounds)
                .anyMatch(policy -> group.stream().anyMatch(policy::lifts)
                        && coversOne(policy, bounds, OperatorPolicy::customerPattern)
                        && coversOne(policy, bounds, OperatorPolicy::itemPattern));
    }

    private static boolean coversOne(
            OperatorPolicy policy, List<OperatorPolicy> bounds, Function<OperatorPolicy, String> pattern) {
        return bounds.stream().map(pattern).map(Glob::new).anyMatch(new Glob(pattern.apply(policy))::covers);
    }

    /** A policy for a single customer finds its neighbours through the index. */
    private Stream<OperatorPolicy> overlappingAll(List<OperatorPolicy> bounds) {
        OperatorPolicy start = bounds.stream()
                .filter(bound -> new Glob(bound.customerPattern()).isLiteral())
                .findFirst()
                .orElse(bounds.get(0));
        return policies.overlapping(start).filter(policy -> bounds.stream().allMatch(policy::overlaps));
    }

    private static List<OperatorPolicy> plus(List<OperatorPolicy> group, OperatorPolicy policy) {
        return Stream.concat(group.stream(), Stream.of(policy)).toList();
    }
}
