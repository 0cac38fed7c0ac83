package io.foreshard.sidecar.changes;

import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.store.BatchId;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.core.store.WriteOutcome;
import io.foreshard.runtime.RunningTask;
import io.foreshard.sidecar.routing.StoreWrites;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** Ends the idle pause of this process's publishers when it writes to their partitions. Their next poll finds the writes of other processes. Thread-safe. */
public final class PublisherWakeUps {

    private final Map<PartitionId, RunningTask> publishers = new ConcurrentHashMap<>();

    public void add(PartitionId partition, RunningTask publisher) {
        publishers.put(partition, publisher);
    }

    /** Returns the same writes, with a wake-up after those that caches may have to learn of. */
    public StoreWrites after(StoreWrites delegate) {
        return new StoreWrites() {
            @Override
            public List<WriteOutcome> apply(PartitionStore store, BatchId batch, List<PartitionStore.Write> writes) {
                List<WriteOutcome> outcomes = delegate.apply(store, batch, writes);
                if (outcomes.stream()
                                .anyMatch(outcome ->
                                        outcome instanceof WriteOutcome.Accepted accepted && accepted.isTracked())
                        || writes.stream().anyMatch(PartitionStore.Write::isCacheable)) {
                    Optional.ofNullable(publishers.get(store.id())).ifPresent(RunningTask::expectWork);
                }
                return outcomes;
            }

            @Override
            public Optional<String> obstacleToCreating(ItemId item, PartitionId home) {
                return delegate.obstacleToCreating(item, home);
            }
        };
    }
}
