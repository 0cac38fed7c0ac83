package io.foreshard.core.relocation;

import io.foreshard.core.ControlGroup;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.capacity.PartitionChooser;
import io.foreshard.core.capacity.PartitionState;
import io.foreshard.core.migration.Trigger;
import io.foreshard.core.policy.OperatorPolicy;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Decides which customers leave a partition that is over its capacity, until it is below the share at which it accepts items again. A customer goes as a whole,
 * within its region, and only where it fits. The control group stays, and so do customers with an excluded item or with rows in a table group that no
 * application follows.
 *
 * <p>A store is too large to be passed in, so the caller offers one customer after the other until the plan is complete. Not thread-safe.
 */
public final class CapacityMoves {

    private static final int MAX_CUSTOMERS = 5_000;

    private final PartitionId source;
    private final Targets targets;
    private final ControlGroup controlGroup;
    private final Set<String> unfollowedGroups;
    private final Set<String> customers = new LinkedHashSet<>();
    private final Map<ItemId, PartitionId> planned = new HashMap<>();
    private final Map<PartitionId, Long> arrivingBytes = new HashMap<>();
    private long excessBytes;

    public CapacityMoves(
            PartitionState source, Targets targets, ControlGroup controlGroup, Set<String> unfollowedGroups) {
        this.source = source.partition();
        this.targets = targets;
        this.controlGroup = controlGroup;
        this.unfollowedGroups = Set.copyOf(unfollowedGroups);
        this.excessBytes = source.bytes()
                - (long) (source.capacityBytes() * targets.chooser().headroom());
    }

    /** Returns whether further offers are useless, because enough is leaving or the region has no room. */
    public boolean isComplete() {
        return excessBytes <= 0
                || customers.size() == MAX_CUSTOMERS
                || targetOf("any", Set.of(), 0).isEmpty();
    }

    /**
     * Adds a customer to the plan if it may move and fits elsewhere.
     *
     * @param sizes the bytes of each item that the customer has in the partition
     */
    public void offer(String customerId, Map<ItemId, Long> sizes) {
        if (sizes.isEmpty() || customers.contains(customerId) || hasToStay(customerId, sizes.keySet())) {
            return;
        }
        long bytes = sizes.values().stream().mapToLong(Long::longValue).sum();
        targetOf(customerId, sizes.keySet(), bytes).ifPresent(target -> {
            customers.add(customerId);
            sizes.keySet().forEach(item -> planned.put(item, target));
            arrivingBytes.merge(target, bytes, Long::sum);
            excessBytes -= bytes;
        });
    }

    /** Returns the customers that are to leave. */
    public List<String> customers() {
        return List.copyOf(customers);
    }

    /** Returns the move of an item, or empty if it is not in the plan. */
    public Optional<Relocation> of(ItemId item) {
        return Optional.ofNullable(planned.get(item))
                .map(target -> new Relocation.Wanted(
                        item, source, target, Trigger.CAPACITY, source + " is over its capacity"));
    }

    private boolean hasToStay(String customerId, Set<ItemId> items) {
        return controlGroup.contains(customerId)
                || items.stream().map(ItemId::itemId).anyMatch(unfollowedGroups::contains)
                || items.stream()
                        .flatMap(item -> targets.policyOf().apply(item).stream())
                        .anyMatch(OperatorPolicy::excluded);
    }

    /** The target has to accept all of these items, and still others once they have arrived. */
    private Optional<PartitionId> targetOf(String customerId, Set<ItemId> items, long bytes) {
        PartitionChooser now = targets.chooser();
        PartitionChooser afterwards = new PartitionChooser(
                now.topology(),
                now.headroom(),
                partition -> now.states()
                        .apply(partition)
                        .map(state -> state.plus(arrivingBytes.getOrDefault(partition, 0L) + bytes)));
        return afterwards.within(
                new ItemId(customerId, ItemId.WHOLE_CUSTOMER),
                targets.regionOf(source),
                other -> !other.equals(source) && items.stream().allMatch(item -> targets.accepts(other, item)));
    }
}
