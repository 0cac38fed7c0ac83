package io.foreshard.core.relocation;

import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.migration.Trigger;

/** What becomes of an item that should leave its partition. Immutable. */
public sealed interface Relocation {

    /**
     * The item is to move.
     *
     * @param reason the trigger in words, as operators see it
     */
    record Wanted(ItemId item, PartitionId source, PartitionId target, Trigger trigger, String reason)
            implements Relocation {}

    /** The item has to stay for now. */
    record Blocked(String obstacle) implements Relocation {}
}
