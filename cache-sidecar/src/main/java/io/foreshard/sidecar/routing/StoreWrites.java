package io.foreshard.sidecar.routing;

import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.store.BatchId;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.core.store.WriteOutcome;
import java.util.List;
import java.util.Optional;

/** How writes get into a store. Thread-safe; blocks. */
@FunctionalInterface
public interface StoreWrites {

    /** As {@link PartitionStore#apply(BatchId, List)}. */
    List<WriteOutcome> apply(PartitionStore store, BatchId batch, List<PartitionStore.Write> writes);

    /** Returns why the item cannot be created in this home, in words that clients may read. Does not block. */
    default Optional<String> obstacleToCreating(ItemId item, PartitionId home) {
        return Optional.empty();
    }
}
