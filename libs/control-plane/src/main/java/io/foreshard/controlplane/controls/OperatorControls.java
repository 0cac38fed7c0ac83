package io.foreshard.controlplane.controls;

import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.Region;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.BinaryOperator;

/**
 * What the operators have set: pauses, holds, cancellations and live limits. Immutable.
 *
 * @param allPaused whether any pause of everything is in force, with or without a name
 * @param regions paused regions, with the reason given
 * @param items paused items, with the reason given
 * @param held items that may be copied but must not freeze until an operator lets them, with the reason given
 * @param cancelled migrations to be aborted if they are not committed, by item
 * @param draining partitions that nothing may move into
 * @param evacuating those of them that executors are to empty
 * @param limits by name; {@link ControlKeys} lists the names in use
 * @param inDoubt whether changes may have been missed: treat pauses as they stand
 * @param pauses every pause, with its name and its start
 */
public record OperatorControls(
        boolean allPaused,
        Map<Region, String> regions,
        Map<ItemId, String> items,
        Map<ItemId, String> held,
        Map<ItemId, Cancellation> cancelled,
        Set<PartitionId> draining,
        Set<PartitionId> evacuating,
        Map<String, Long> limits,
        boolean inDoubt,
        List<ControlEntry> pauses) {

    /** Nothing is paused, no limit is set. */
    public static final OperatorControls NONE =
            new OperatorControls(false, Map.of(), Map.of(), Map.of(), Map.of(), Set.of(), Set.of(), Map.of(), true);

    /**
     * An operator's request to abort one migration.
     *
     * @param by empty if an erasure or an executor has asked for it
     * @param overrules whether a move to another target takes the place of the shadow
     */
    public record Cancellation(String migrationId, Optional<String> by, String reason, boolean overrules) {

        /** Returns who has cancelled the migration and why, as its events report it. */
        public String describe() {
            return "cancelled by " + by.orElse("an operator") + (reason.isEmpty() ? "" : ": " + reason);
        }
    }

    public OperatorControls {
        regions = Map.copyOf(regions);
        items = Map.copyOf(items);
        held = Map.copyOf(held);
        cancelled = Map.copyOf(cancelled);
        draining = Set.copyOf(draining);
        evacuating = Set.copyOf(evacuating);
        limits = Map.copyOf(limits);
        pauses = List.copyOf(pauses);
    }

    /** For decisions, which need neither the names nor the starts of pauses. */
    public OperatorControls(
            boolean allPaused,
            Map<Region, String> regions,
            Map<ItemId, String> items,
            Map<ItemId, String> held,
            Map<ItemId, Cancellation> cancelled,
            Set<PartitionId> draining,
            Set<PartitionId> evacuating,
            Map<String, Long> limits,
            boolean inDoubt) {
        this(allPaused, regions, items, held, cancelled, draining, evacuating, limits, inDoubt, List.of());
    }

    /** Whether no migration of this item between these regions may begin or freeze. */
    public boolean isPaused(ItemId item, Region source, Region target) {
        return allPaused || names(items, item) || regions.containsKey(source) || regions.containsKey(target);
    }

    /** Returns zero without a pause, and for one that a clock which is ahead has dated. */
    public Duration ageOfOldestPause(Instant now) {
        Instant oldest = pauses.stream()
                .flatMap(pause -> pause.since().stream())
                .reduce(now, BinaryOperator.minBy(Instant::compareTo));
        return Duration.between(oldest, now);
    }

    /** Whether the item waits at READY for an operator. */
    public boolean isHeld(ItemId item) {
        return names(held, item);
    }

    /** What is set for a customer counts for all its items. */
    private static boolean names(Map<ItemId, String> set, ItemId item) {
        return !set.isEmpty()
                && (set.containsKey(item) || set.containsKey(new ItemId(item.customerId(), ItemId.WHOLE_CUSTOMER)));
    }

    public boolean isDraining(PartitionId partition) {
        return draining.contains(partition);
    }

    public OptionalLong limit(String name) {
        Long value = limits.get(name);
        return value == null ? OptionalLong.empty() : OptionalLong.of(value);
    }
}
