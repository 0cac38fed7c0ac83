package io.foreshard.operations.actions;

import io.foreshard.configuration.DurationText;
import io.foreshard.configuration.policies.PoliciesInForce;
import io.foreshard.core.PartitionId;
import io.foreshard.core.Region;
import io.foreshard.core.policy.OperatorPolicy;
import io.foreshard.core.policy.PolicySet;
import io.foreshard.schemas.PlacementPolicy;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * A placement policy in force. Immutable.
 *
 * @param customers a pattern
 * @param items a pattern
 * @param regions those that it allows itself; absent if it names none
 * @param pinnedPartition the only home that it allows itself
 * @param excluded whether the items are neither moved nor prefetched
 * @param demands what it demands itself, in words
 * @param effectiveRegions where the data may be, by this policy and the others that hold for all of its items; absent for anywhere
 * @param effectivePin the only home that these policies allow
 * @param partlyRestrictedBy the wider policies that allow less for some of its items
 */
public record Policy(
        String name,
        String customers,
        String items,
        @Nullable List<String> regions,
        @Nullable String pinnedPartition,
        boolean excluded,
        @Nullable Instant updated,
        String demands,
        @Nullable List<String> effectiveRegions,
        @Nullable String effectivePin,
        List<String> partlyRestrictedBy) {

    /** Describes one of these policies for all of its items. */
    public static Policy among(PlacementPolicy policy, PolicySet all) {
        OperatorPolicy combined = all.combinedWithCovering(PoliciesInForce.toPolicy(policy));
        return of(
                policy,
                combined,
                all.widerAndStricterThan(combined)
                        .filter(wide -> !wide.covers(combined) && !combined.lifts(wide))
                        .map(OperatorPolicy::id)
                        .toList());
    }

    /** Describes the policy that counts for an item, with the residency that holds for that item. */
    public static Policy forItem(PlacementPolicy policy, OperatorPolicy combined) {
        return of(policy, combined, List.of());
    }

    private static Policy of(PlacementPolicy policy, OperatorPolicy combined, List<String> partlyRestrictedBy) {
        boolean inherits = policy.getInheritsResidency();
        List<String> regions = inherits ? null : policy.getAllowedRegions();
        return new Policy(
                policy.getId(),
                policy.getCustomerPattern(),
                policy.getItemPattern(),
                regions == null ? null : List.copyOf(regions),
                inherits ? null : policy.getPinnedPartition(),
                policy.getExcluded(),
                policy.getUpdatedAt() == 0 ? null : Instant.ofEpochMilli(policy.getUpdatedAt()),
                demandsOf(policy),
                combined.allowedRegions()
                        .map(allowed ->
                                allowed.stream().map(Region::name).sorted().toList())
                        .orElse(null),
                combined.pinnedPartition().map(PartitionId::name).orElse(null),
                partlyRestrictedBy);
    }

    /** Puts a policy into words. */
    public static String demandsOf(PlacementPolicy policy) {
        OperatorPolicy own = PoliciesInForce.toPolicy(policy);
        List<String> demands = new ArrayList<>();
        if (own.allowedRegions().isPresent()) {
            demands.add("only in " + String.join(", ", policy.getAllowedRegions()));
        }
        own.pinnedPartition().ifPresent(pin -> demands.add("pinned to " + pin));
        if (own.excluded()) {
            demands.add("neither moved nor prefetched");
        }
        if (own.scoreThresholdOrNull() != null) {
            demands.add("moved from score " + own.scoreThresholdOrNull());
        }
        Duration cooldown = own.cooldownOrNull();
        if (cooldown != null) {
            demands.add("cooldown " + DurationText.format(cooldown));
        }
        if (!own.exemptFrom().isEmpty()) {
            demands.add("exempt from " + String.join(" and ", new TreeSet<>(own.exemptFrom())));
        }
        return demands.isEmpty() ? "no demand" : String.join(", ", demands);
    }
}
