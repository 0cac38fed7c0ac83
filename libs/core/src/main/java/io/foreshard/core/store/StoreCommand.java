package io.foreshard.core.store;

import io.foreshard.core.PartitionId;
import java.util.Optional;

/**
 * An executor's command to a store about one item. Each is idempotent and fenced: a pair below the highest obeyed, and
 * anything but THAW and DROP of a closed attempt, has no effect.
 */
public sealed interface StoreCommand {

    Fence fence();

    Kind kind();

    /** The copy that goes along, if any does. */
    default Optional<ItemSnapshot> carried() {
        return Optional.empty();
    }

    enum Kind {
        INSTALL_SHADOW,
        FREEZE,
        PREPARE,
        ACTIVATE,
        RELEASE,
        DELETE_RELEASED,
        THAW,
        DROP;

        /** Whether clients may be waiting for it: the item is frozen until it has been obeyed. */
        public boolean isUrgent() {
            return this == FREEZE || this == PREPARE || this == THAW;
        }

        /** Whether it ends an aborted attempt at this store finally. */
        public boolean closes() {
            return this == THAW || this == DROP;
        }
    }

    /**
     * At the target: become or stay a shadow, and take the snapshot if it is newer or if there is no copy.
     *
     * @param asOfMillis clock time before the source was read; a shadow that is already up to date takes over this only
     */
    record InstallShadow(Fence fence, ItemSnapshot snapshot, long asOfMillis) implements StoreCommand {
        @Override
        public Kind kind() {
            return Kind.INSTALL_SHADOW;
        }

        @Override
        public Optional<ItemSnapshot> carried() {
            return Optional.of(snapshot);
        }
    }

    /**
     * At the source: accept no more writes and strict reads, drain the writes in flight, and only then answer the final copy. Leaves a FREEZE
     * entry in the change log so that caches forget. A source that is released already answers what it still holds.
     *
     * @param knownVersion that the target is known to hold; a large final copy of this version need not come. It is 0 if the target may hold none
     */
    record Freeze(Fence fence, long knownVersion) implements StoreCommand {

        /** For a final copy of any size. */
        public Freeze(Fence fence) {
            this(fence, 0);
        }

        @Override
        public Kind kind() {
            return Kind.FREEZE;
        }
    }

    /**
     * At the target: from shadow to PREPARED at the fence's epoch with exactly this final snapshot. A
     * final snapshot of version 0 does not exist: an item that was never written is not moved.
     *
     * @param finalSnapshot absent if the target holds the final version already; refused if it does not
     */
    record Prepare(Fence fence, long finalVersion, Optional<ItemSnapshot> finalSnapshot) implements StoreCommand {

        public Prepare(Fence fence, ItemSnapshot finalSnapshot) {
            this(fence, finalSnapshot.version(), Optional.of(finalSnapshot));
        }

        /** For a target that holds the final version. */
        public Prepare(Fence fence, long finalVersion) {
            this(fence, finalVersion, Optional.empty());
        }

        @Override
        public Kind kind() {
            return Kind.PREPARE;
        }

        @Override
        public Optional<ItemSnapshot> carried() {
            return finalSnapshot;
        }
    }

    /** At the target, after the commit: OWNER. */
    record Activate(Fence fence) implements StoreCommand {
        @Override
        public Kind kind() {
            return Kind.ACTIVATE;
        }
    }

    /** At the source, after the commit: RELEASED, naming the new home. */
    record Release(Fence fence, PartitionId successor) implements StoreCommand {
        @Override
        public Kind kind() {
            return Kind.RELEASE;
        }
    }

    /** At the source, after the cooldown: delete the copy if RELEASED at the fence's epoch. The record stays. */
    record DeleteReleased(Fence fence) implements StoreCommand {
        @Override
        public Kind kind() {
            return Kind.DELETE_RELEASED;
        }
    }

    /** At the source of an aborted attempt: back to what it was; closes the attempt. */
    record Thaw(Fence fence) implements StoreCommand {
        @Override
        public Kind kind() {
            return Kind.THAW;
        }
    }

    /** At the target of an aborted attempt: delete the copy, leave RELEASED; closes the attempt. */
    record Drop(Fence fence) implements StoreCommand {
        @Override
        public Kind kind() {
            return Kind.DROP;
        }
    }
}
