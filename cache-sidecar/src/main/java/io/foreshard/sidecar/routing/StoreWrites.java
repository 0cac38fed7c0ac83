package io.foreshard.sidecar.routing;

import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.core.store.WriteOutcome;
import java.util.List;
import java.util.Optional;

/** How writes get into a store. Thread-safe; blocks. */
@FunctionalInterface
public interface StoreWrites {

    /** As {@link PartitionStore#apply(List)}. */
    List<WriteOutcome> apply(PartitionStore store, List<PartitionStore.Write> writes);

    /** Returns why the item cannot be created in this home, in words that clients may read. Does not block. */
    default Optional<String> obstacleToCreating(ItemId item, PartitionId home) {
        return Optional.empty();
    }

    /** Passes them on; a single one needs no batch. */
    static List<WriteOutcome> direct(PartitionStore store, List<PartitionStore.Write> writes) {
        if (writes.isEmpty() || !PartitionStore.Write.needNoBatch(writes)) {
            return store.apply(writes);
        }
        return List.of(store.applyOne(writes.get(0)));
    }
}
