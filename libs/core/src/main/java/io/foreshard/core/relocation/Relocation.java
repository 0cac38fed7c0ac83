package io.foreshard.core.relocation;

import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;

/** What becomes of an item that should leave its partition. Immutable. */
public sealed interface Relocation {

    /** Why an item should leave. */
    enum Cause {
        POLICY,
        EVACUATION,
        CAPACITY
    }

    /**
     * The item is to move.
     *
     * @param reason the cause in words, as operators see it
     */
    record Wanted(ItemId item, PartitionId source, PartitionId target, Cause cause, String reason)
            implements Relocation {}

    /** The item has to stay for now. */
    record Blocked(String obstacle) implements Relocation {}
}
