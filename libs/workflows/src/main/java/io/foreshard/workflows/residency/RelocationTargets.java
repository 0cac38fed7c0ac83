package io.foreshard.workflows.residency;

import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.configuration.PartitionConfiguration;
import io.foreshard.controlplane.controls.OperatorControls;
import io.foreshard.core.PartitionId;
import io.foreshard.core.Region;
import io.foreshard.core.capacity.PartitionChooser;
import io.foreshard.core.capacity.PartitionState;
import io.foreshard.core.relocation.PolicyMoves;
import io.foreshard.core.relocation.Relocation;
import io.foreshard.core.store.StoreException;
import io.foreshard.partitions.AsyncPartitionStore;
import java.util.function.Function;

/**
 * Where items can go, and why a violation stays, as things are now. Immutable, if the function is.
 *
 * @param spaceIn what is known of a partition
 */
public record RelocationTargets(
        ForeshardConfiguration configuration, OperatorControls controls, Function<PartitionId, Space> spaceIn) {

    /**
     * @param bytes in use
     * @param lacksDurability makes the partition count as drained
     */
    public record Space(boolean reachable, long bytes, boolean lacksDurability) {

        public static final Space UNREACHABLE = new Space(false, 0, false);

        /** Asks the store. */
        public static Space of(AsyncPartitionStore store) {
            try {
                return new Space(
                        true, store.size().bytes(), store.lackOfDurability().isPresent());
            } catch (StoreException e) {
                return UNREACHABLE;
            }
        }
    }

    /** Returns the chooser for the partitions as they are now. */
    public PartitionChooser chooser() {
        return new PartitionChooser(
                configuration.toTopology(),
                configuration.planner().capacityHeadroom(),
                id -> configuration.partition(id).map(this::stateOf));
    }

    public PartitionState stateOf(PartitionConfiguration partition) {
        Space space = spaceIn.apply(partition.id());
        return new PartitionState(
                partition.id(),
                space.reachable(),
                0,
                space.bytes(),
                partition.capacityBytes(),
                0,
                controls.isDraining(partition.id()) || space.lacksDurability());
    }

    /** Returns what the policy wants of an item whose home it forbids. */
    public Relocation of(ResidencyViolation violation) {
        return PolicyMoves.of(violation.item(), violation.at(), violation.policy(), chooser());
    }

    /** Returns the relocation as it is, or as blocked if an operator has held the item or paused such a move. */
    public Relocation unlessStopped(Relocation relocation) {
        if (!(relocation instanceof Relocation.Wanted move)) {
            return relocation;
        }
        if (controls.isHeld(move.item())) {
            return new Relocation.Blocked("an operator holds the item");
        }
        return controls.isPaused(move.item(), regionOf(move.source()), regionOf(move.target()))
                ? new Relocation.Blocked("an operator has paused migrations")
                : move;
    }

    private Region regionOf(PartitionId partition) {
        return configuration.partition(partition).orElseThrow().region();
    }
}
