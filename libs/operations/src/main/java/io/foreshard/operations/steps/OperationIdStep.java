package io.foreshard.operations.steps;

import io.foreshard.core.PartitionId;
import io.foreshard.partitions.AsyncPartitionStore;
import io.foreshard.partitions.OperationIds;
import java.util.Map;
import java.util.function.Consumer;

/** Removes the {@link OperationIds} of release 0.6, which has to be gone. For one thread; calls block. */
record OperationIdStep(Map<PartitionId, AsyncPartitionStore> stores) {
    boolean isMissing() {
        return stores.values().stream().anyMatch(store -> !store.operationIds().areGone());
    }

    void take(Consumer<String> onChange) {
        stores.forEach((id, store) -> {
            if (!store.operationIds().areGone()) {
                store.operationIds().removeAll();
                onChange.accept("partition " + id + ": operation ids are removed, and release 0.6 cannot start");
            }
        });
    }
}
