package io.foreshard.configuration.policies;

import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.Region;
import io.foreshard.core.policy.OperatorPolicy;
import io.foreshard.core.policy.PolicySet;
import io.foreshard.schemas.PlacementPolicy;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The policies that a process obeys now. Thread-safe. */
public final class PoliciesInForce {

    private volatile @Nullable PolicySet inForce;

    public void replaceAll(Collection<OperatorPolicy> policies) {
        PolicySet next = new PolicySet();
        next.replaceAll(policies);
        inForce = next;
    }

    /** Whether all that was there at the start has been read. */
    public boolean areKnown() {
        return inForce != null;
    }

    /** The policy that counts for an item; empty also as long as they are not known. */
    public Optional<OperatorPolicy> of(ItemId item) {
        PolicySet policies = inForce;
        return policies == null ? Optional.empty() : policies.of(item);
    }

    /** See {@link PolicySet#ofSomeItems}. */
    public Stream<OperatorPolicy> ofSomeItems(String customerId) {
        PolicySet policies = inForce;
        return policies == null ? Stream.empty() : policies.ofSomeItems(customerId);
    }

    /**
     * A record in core's terms.
     *
     * @throws IllegalArgumentException if it names what can be no region, partition or pattern
     */
    public static OperatorPolicy toPolicy(PlacementPolicy policy) {
        List<String> allowed = policy.getInheritsResidency() ? null : policy.getAllowedRegions();
        String pin = policy.getInheritsResidency() ? null : policy.getPinnedPartition();
        Long cooldown = policy.getCooldownMillis();
        Set<Region> regions =
                allowed == null ? null : allowed.stream().map(Region::new).collect(Collectors.toUnmodifiableSet());
        OperatorPolicy own = new OperatorPolicy(
                policy.getId(),
                policy.getCustomerPattern(),
                policy.getItemPattern(),
                regions,
                pin == null ? null : new PartitionId(pin),
                policy.getExcluded(),
                policy.getScoreThreshold(),
                cooldown == null ? null : Duration.ofMillis(cooldown));
        List<String> exemptFrom = policy.getExemptFrom();
        return exemptFrom == null ? own : own.exempting(Set.copyOf(exemptFrom));
    }
}
