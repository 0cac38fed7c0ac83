package io.foreshard.core.policy;

import io.foreshard.core.Glob;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.Region;
import io.foreshard.core.migration.Migration;
import io.foreshard.core.migration.Phase;
import io.foreshard.core.migration.Signal;
import io.foreshard.core.migration.Trigger;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Says whether the keys of a customer may move as one. It goes by the patterns and not by the keys that exist, because a key may be created during the move.
 * Thread-safe, if the function is.
 *
 * @param ofSomeItems see {@link PolicySet#ofSomeItems}
 */
public record KeyPolicies(AllowedHomes homes, Function<String, Stream<OperatorPolicy>> ofSomeItems) {
    /** Returns a policy that may keep some keys of the customer from the target. */
    public Optional<OperatorPolicy> keepingFrom(String customerId, PartitionId target, Trigger trigger) {
        return ofKeys(customerId)
                .filter(policy -> !homes.allows(policy, target)
                        || (policy.excluded() && !trigger.isMandatory())
                        || liftsForCustomer(policy, customerId))
                .findFirst();
    }

    /** Returns the signal that makes the migration of a customer comply, or empty if it does. */
    public Optional<Signal> requiredAction(Migration at) {
        String customerId = at.record().item().customerId();
        if (!at.record().isOfCustomer()) {
            return Optional.empty();
        }
        if (at.phase() == Phase.COOLING) {
            boolean mayStay = homes.topology()
                    .regionOf(at.source())
                    .filter(region -> allowCopiesIn(customerId, region))
                    .isPresent();
            return mayStay ? Optional.empty() : Optional.of(new Signal.Evict());
        }
        return keepingFrom(
                        customerId,
                        at.target(),
                        Trigger.named(at.record().origin().trigger()))
                .filter(policy -> at.phase().mayAbort())
                .map(policy -> new Signal.Abort("policy " + policy.id() + " keeps some keys from " + at.target()));
    }

    private boolean allowCopiesIn(String customerId, Region region) {
        return ofKeys(customerId).allMatch(policy -> policy.allowsRegion(region));
    }

    /** The customer itself is judged by the name {@code *}, which must not get an exemption that its keys lack. */
    private static boolean liftsForCustomer(OperatorPolicy policy, String customerId) {
        return !policy.exemptFrom().isEmpty() && policy.matchesItem(customerId, ItemId.WHOLE_CUSTOMER);
    }

    private Stream<OperatorPolicy> ofKeys(String customerId) {
        return ofSomeItems.apply(customerId).filter(policy -> {
            Glob items = new Glob(policy.itemPattern());
            return !items.isLiteral()
                    || ItemId.violation(customerId, items.prefix()).isPresent()
                    || !homes.topology().isTableGroup(new ItemId(customerId, items.prefix()));
        });
    }
}
