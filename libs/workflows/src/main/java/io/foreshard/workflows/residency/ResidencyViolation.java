package io.foreshard.workflows.residency;

import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.policy.OperatorPolicy;
import io.foreshard.core.store.Role;

/**
 * An item that is in a partition although its policy forbids that.
 *
 * @param role of the partition; anything but a home is a copy that belongs to a migration, and goes with it
 */
public record ResidencyViolation(OperatorPolicy policy, ItemId item, PartitionId at, Role role) {

    /** Whether the item has its home there, so that it has to be migrated. */
    public boolean isHome() {
        return switch (role) {
            case INHERIT, OWNER, FROZEN, PREPARED -> true;
            case SHADOW, RELEASED -> false;
        };
    }
}
