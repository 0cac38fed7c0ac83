package io.foreshard.core.relocation;

import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.Topology;
import io.foreshard.core.migration.MigrationRecord;
import io.foreshard.core.migration.MigrationState;
import io.foreshard.core.migration.Trigger;
import io.foreshard.core.migration.Verdict;
import io.foreshard.core.policy.OperatorPolicy;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Decides what a requested move of a whole customer takes along, and which other migrations it waits for.
 * Immutable, if the targets are.
 *
 * @param deadline until when other migrations of the items are asked to give way
 * @param targets should ignore the state of the partitions, so that an item has the same target at each look
 */
public record CustomerSteps(
        Trigger trigger, PartitionId source, PartitionId target, Instant deadline, Targets targets) {

    /** Returns whether the target is still to become the customer's home. */
    public boolean changesHome(PartitionId home) {
        return isMovedFrom(home, target);
    }

    /** Returns whether the move would only leave an entry in the map, as for an id that a scanner has invented. An operator may place a customer before its first write. */
    public boolean isPointless(Set<ItemId> all) {
        return all.isEmpty() && trigger.followsDemand();
    }

    /**
     * Returns those that still have to move. Items stay behind if a policy of their own keeps them, and rows if the target's region cannot hold them. A move
     * that follows demand leaves the items that their own demand has taken to a third partition.
     */
    public Map<ItemId, Home> itemsLeft(Map<ItemId, Home> all) {
        Map<ItemId, Home> left = new LinkedHashMap<>(all);
        left.entrySet()
                .removeIf(one -> isExcluded(one.getKey())
                        || (trigger.followsDemand()
                                && !one.getValue().partition().equals(source))
                        || targetOf(one.getKey())
                                .filter(to -> isMovedFrom(one.getValue().partition(), to))
                                .filter(targets.allowedFor(one.getKey()))
                                .isEmpty());
        return left;
    }

    /**
     * Returns the items that are left, without those that this move has already brought to the target. The planner has taken such an item elsewhere since,
     * and would do so after each further request. A mandatory move insists, and so does one that empties a partition.
     */
    public Map<ItemId, Home> withoutArrived(Map<ItemId, Home> left, Set<ItemId> arrived) {
        Map<ItemId, Home> due = new LinkedHashMap<>(left);
        if (!trigger.isMandatory() && trigger != Trigger.DRAIN) {
            due.keySet().removeAll(arrived);
        }
        return due;
    }

    /** Rows that the target cannot hold go to another partition of its region. */
    public Optional<PartitionId> targetOf(ItemId item) {
        Topology topology = targets.chooser().topology();
        return topology.regionOf(target)
                .flatMap(region -> topology.partitionsFor(item, region).contains(target)
                        ? Optional.of(target)
                        : targets.chooser().within(item, region, partition -> true));
    }

    /**
     * Returns whether another migration of an item gives way to a request, as a cooldown or a probation does. The request may be refused all the same,
     * so the deadline ends the tries.
     */
    public boolean givesWay(MigrationRecord other, boolean isCleanUpBlocked, Instant now) {
        boolean isInTime = now.isBefore(deadline);
        if (other.state() == MigrationState.COOLDOWN) {
            boolean isReverse = Optional.of(other.sourceHome().partition()).equals(targetOf(other.item()));
            return (isInTime || isReverse) && !isCleanUpBlocked;
        }
        boolean isUndecided = other.state().compareTo(MigrationState.FROZEN) < 0;
        return isInTime && isUndecided && other.verdict() == Verdict.PROBATION;
    }

    /** Returns whether another migration is taking its item to the same target, so that it is worth waiting for beyond the deadline. */
    public boolean isHelpedBy(MigrationRecord other) {
        return other.target().equals(target) && other.state() != MigrationState.ABORTING;
    }

    /** A request that empties a partition moves only what is in that partition. */
    private boolean isMovedFrom(PartitionId home, PartitionId to) {
        return !home.equals(to) && (trigger != Trigger.DRAIN || home.equals(source));
    }

    private boolean isExcluded(ItemId item) {
        return !trigger.isMandatory()
                && targets.policyOf().apply(item).map(OperatorPolicy::excluded).orElse(false);
    }
}
