package io.foreshard.core.policy;

import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.migration.Migration;
import io.foreshard.core.migration.Phase;
import io.foreshard.core.migration.Signal;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * What the placement policies and evacuations demand of a migration that is under way: they may have come after its request. Thread-safe, if the policies are.
 *
 * @param policyOf the policy that counts for an item
 * @param evacuating whether a partition is being emptied
 */
public record PolicyCompliance(
        AllowedHomes homes, Function<ItemId, Optional<OperatorPolicy>> policyOf, Predicate<PartitionId> evacuating) {

    /** The signal that makes it comply, or empty if it does. To be asked again: a signal may have come too early. */
    public Optional<Signal> requiredAction(Migration at) {
        return policyOf.apply(at.record().item())
                .flatMap(policy -> requiredAction(at, policy))
                .or(() -> requiredByEvacuation(at));
    }

    /** A cooldown would keep an old copy in the partition, or keep an item that has just arrived from leaving. */
    private Optional<Signal> requiredByEvacuation(Migration at) {
        boolean arrives = evacuating.test(at.target());
        if (!arrives && !evacuating.test(at.source())) {
            return Optional.empty();
        }
        if (at.phase() == Phase.COOLING) {
            return Optional.of(new Signal.Evict());
        }
        if (!at.phase().mayAbort()) {
            return Optional.empty();
        }
        if (arrives) {
            return Optional.of(new Signal.Abort(at.target() + " is being evacuated"));
        }
        return at.isCertain() ? Optional.empty() : Optional.of(new Signal.Promoted());
    }

    /** A pin is about the home, regions are about every copy. */
    private boolean mayKeepCopy(OperatorPolicy policy, Migration at) {
        return homes.topology().regionOf(at.source()).map(policy::allowsRegion).orElse(false);
    }

    private Optional<Signal> requiredAction(Migration at, OperatorPolicy policy) {
        boolean homeAllowed = homes.allows(policy, at.target());
        if (at.phase() == Phase.COOLING) {
            // With the cooldown ends the record, in whose place that of the next migration can come.
            return homeAllowed && mayKeepCopy(policy, at) ? Optional.empty() : Optional.of(new Signal.Evict());
        }
        if (!at.phase().mayAbort()) {
            return Optional.empty();
        }
        if (!homeAllowed) {
            return Optional.of(new Signal.Abort("policy " + policy.residencyId() + " forbids " + at.target()));
        }
        boolean hurries = !homes.allows(policy, at.source()) && !at.isCertain();
        return hurries ? Optional.of(new Signal.Promoted()) : Optional.empty();
    }
}
