package io.foreshard.core.recovery;

import io.foreshard.core.Home;
import io.foreshard.core.store.Fence;
import io.foreshard.core.store.ForgettingRules;
import io.foreshard.core.store.OwnerRecord;
import io.foreshard.core.store.OwnerRules;
import io.foreshard.core.store.Role;
import java.util.Optional;

/**
 * What one store has of an item. Immutable.
 *
 * @param version of its copy, a tombstone included; 0 if it holds none
 */
public record ItemRecord(OwnerRecord own, long version) {

    public static final ItemRecord NONE = new ItemRecord(OwnerRecord.NONE, 0);

    /** The claims of executors begin at 1, so this one marks a fence that an erasure or a repair has set. */
    static final long NO_CLAIM = 0;

    public boolean hasCopy() {
        return version > 0;
    }

    Role role() {
        return own.role();
    }

    boolean isInDoubt() {
        return own.successor().equals(Optional.of(OwnerRules.IN_DOUBT));
    }

    /** Returns whether no move has left this copy behind, so that it may have writes that the home lacks. */
    boolean isStale() {
        return own.fence().claim() == NO_CLAIM;
    }

    /** Epoch and fence stay, because they show a later repair how old the copy is. */
    OwnerRecord inDoubt() {
        return new OwnerRecord(
                Role.RELEASED, own.epoch(), own.fence(), own.closed(), false, Optional.of(OwnerRules.IN_DOUBT));
    }

    OwnerRecord ownedAt(long epoch) {
        return new OwnerRecord(Role.OWNER, epoch, fenceAt(epoch), staysClosedAt(epoch), false, Optional.empty());
    }

    /** The key inherits from its customer again, and stays pinned. */
    OwnerRecord gathered() {
        Fence fence = own.fence().equals(Fence.NONE) ? ForgettingRules.PIN.fence() : own.fence();
        return new OwnerRecord(Role.INHERIT, 0, fence, true, false, Optional.empty());
    }

    OwnerRecord releasedTo(Home home) {
        long epoch = home.epoch();
        return new OwnerRecord(
                Role.RELEASED,
                epoch,
                marked(fenceAt(epoch)),
                staysClosedAt(epoch),
                false,
                Optional.of(home.partition()));
    }

    /** Names no successor, for an item that has no home of its own. */
    OwnerRecord released() {
        return new OwnerRecord(Role.RELEASED, own.epoch(), marked(own.fence()), true, false, Optional.empty());
    }

    /** A store that has accepted writes until now gets a fence that shows its copy as stale. */
    private Fence marked(Fence fence) {
        return role() == Role.OWNER || role() == Role.INHERIT ? new Fence(fence.epoch(), NO_CLAIM) : fence;
    }

    private Fence fenceAt(long epoch) {
        return own.fence().epoch() >= epoch ? own.fence() : new Fence(epoch, NO_CLAIM);
    }

    private boolean staysClosedAt(long epoch) {
        return own.fence().epoch() > epoch;
    }
}
