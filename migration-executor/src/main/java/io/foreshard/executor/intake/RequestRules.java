package io.foreshard.executor.intake;

import io.foreshard.core.ControlGroup;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.Region;
import io.foreshard.core.TimeScale;
import io.foreshard.core.Topology;
import io.foreshard.core.migration.Trigger;
import io.foreshard.core.policy.OperatorPolicy;
import io.foreshard.executor.customers.CustomerRequests;
import io.foreshard.schemas.MigrationRequest;
import io.foreshard.workflows.residency.MoveRequests;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Judges a request by all that can be known without asking etcd or a store. It is immutable and has no side effects.
 *
 * @param timeScale converts the clock to the event time of deadlines
 */
record RequestRules(Topology topology, ControlGroup controlGroup, TimeScale timeScale) {

    /** The facts that differ from request to request. */
    record Facts(
            Optional<OperatorPolicy> policy,
            Predicate<PartitionId> draining,
            Predicate<PartitionId> reachable,
            Function<PartitionId, Optional<String>> lackOfDurability) {}

    /** Returns why a request is malformed, whatever the time and the policies, or empty if it is not. */
    Optional<RequestRefusal> refusalOfForm(MigrationRequest request) {
        if (parse(request).isEmpty()) {
            return refuse(
                    RequestRefusal.Cause.INVALID_IDENTITY,
                    "customer '" + request.getCustomerId() + "' and item '" + request.getItemId()
                            + "' form no item identity");
        }
        if (partition(request.getSourcePartition()).isEmpty()) {
            return unknown(request.getSourcePartition());
        }
        if (partition(request.getTargetPartition()).isEmpty()) {
            return unknown(request.getTargetPartition());
        }
        if (request.getKeysAtHome() && !request.getItemId().equals(ItemId.WHOLE_CUSTOMER)) {
            return refuse(
                    RequestRefusal.Cause.INVALID_REQUEST, "keysAtHome: expected the item " + ItemId.WHOLE_CUSTOMER);
        }
        // Some items of a customer may have to move although its home is the target already.
        boolean staysPut = request.getSourcePartition().equals(request.getTargetPartition())
                && !CustomerRequests.isForCustomer(request);
        if (staysPut || request.getExpectedEpoch() < 1) {
            return refuse(
                    RequestRefusal.Cause.INVALID_REQUEST,
                    "from " + request.getSourcePartition() + " at epoch " + request.getExpectedEpoch() + " to "
                            + request.getTargetPartition() + ": expected two partitions and an epoch of at least 1");
        }
        return Optional.empty();
    }

    /** Returns why a well-formed request must not start now, or empty if it may. */
    Optional<RequestRefusal> refusal(MigrationRequest request, ItemId item, Facts facts, Instant now) {
        Instant deadline = Instant.ofEpochMilli(request.getDeadline());
        Instant eventTime = timeScale.toEventTime(now);
        if (!eventTime.isBefore(deadline)) {
            return refuse(RequestRefusal.Cause.EXPIRED, "deadline " + deadline + ", event time now " + eventTime);
        }
        Trigger trigger = MoveRequests.triggerOf(request);
        if (!trigger.movesControlGroup() && controlGroup.contains(item.customerId())) {
            return refuse(RequestRefusal.Cause.CONTROL_GROUP, "the customer is in the control group");
        }
        PartitionId target = new PartitionId(request.getTargetPartition());
        Optional<RequestRefusal> byPolicy = facts.policy().flatMap(policy -> refusal(policy, target, trigger));
        return byPolicy.isPresent() ? byPolicy : refusal(target, facts);
    }

    private Optional<RequestRefusal> refusal(OperatorPolicy policy, PartitionId target, Trigger trigger) {
        if (policy.excluded() && !trigger.isMandatory()) {
            return refuse(RequestRefusal.Cause.POLICY_EXCLUDED, "policy " + policy.id() + " excludes the item");
        }
        Optional<PartitionId> pin = policy.pinnedPartition();
        if (pin.isPresent() && !pin.get().equals(target)) {
            return refuse(
                    RequestRefusal.Cause.POLICY_PINNED,
                    "policy " + policy.residencyId() + " pins the item to " + pin.get());
        }
        Region region = topology.regionOf(target).orElseThrow();
        if (policy.allowedRegions().filter(allowed -> !allowed.contains(region)).isPresent()) {
            return refuse(
                    RequestRefusal.Cause.POLICY_REGION,
                    "policy " + policy.residencyId() + " does not allow the data in " + region);
        }
        return Optional.empty();
    }

    private static Optional<RequestRefusal> refusal(PartitionId target, Facts facts) {
        if (facts.draining().test(target)) {
            return refuse(RequestRefusal.Cause.TARGET_DRAINING, "an operator lets nothing move into " + target);
        }
        if (!facts.reachable().test(target)) {
            return refuse(RequestRefusal.Cause.TARGET_UNREACHABLE, target + " did not answer the last probe");
        }
        return facts.lackOfDurability()
                .apply(target)
                .flatMap(lack -> refuse(RequestRefusal.Cause.TARGET_NOT_DURABLE, target + " " + lack));
    }

    /** Returns the item of a request, or empty if it names none. */
    static Optional<ItemId> parse(MigrationRequest request) {
        try {
            return Optional.of(new ItemId(request.getCustomerId(), request.getItemId()));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    private Optional<PartitionId> partition(String name) {
        return topology.partitions().keySet().stream()
                .filter(known -> known.name().equals(name))
                .findFirst();
    }

    private Optional<RequestRefusal> unknown(String partition) {
        return refuse(
                RequestRefusal.Cause.UNKNOWN_PARTITION,
                "partition '" + partition + "' is not in the configuration, which has "
                        + topology.partitions().keySet());
    }

    private static Optional<RequestRefusal> refuse(RequestRefusal.Cause cause, String detail) {
        return Optional.of(new RequestRefusal(cause, detail));
    }
}
