package io.foreshard.executor.publish;

import io.foreshard.core.PartitionId;
import io.foreshard.runtime.Backoff;
import io.foreshard.runtime.Task;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/**
 * Follows which stores have gone back to an earlier state. The process that notices it leaves a note in etcd, which stays until an operator has reconciled
 * the store. So every executor can report it, also after a restart. Thread-safe.
 */
public final class StoreRollbackWatch {

    private static final Duration INTERVAL = Duration.ofSeconds(10);
    private static final Duration RETRY = Duration.ofSeconds(2);

    private final Set<PartitionId> partitions;
    private final Predicate<PartitionId> isNoted;
    private final Map<PartitionId, Boolean> noted = new ConcurrentHashMap<>();

    /** @param isNoted asks etcd */
    public StoreRollbackWatch(Set<PartitionId> partitions, Predicate<PartitionId> isNoted) {
        this.partitions = Set.copyOf(partitions);
        this.isNoted = isNoted;
    }

    public Task task() {
        return Task.every("store-setbacks", INTERVAL, this::read)
                .backingOff(Backoff.constant(RETRY))
                .failureMeans("a store that has gone back is not reported at present");
    }

    void read() {
        partitions.forEach(partition -> noted.put(partition, isNoted.test(partition)));
    }

    Set<PartitionId> partitions() {
        return partitions;
    }

    /** Returns 1 or 0, and NaN, as monitoring expects, until etcd has answered. */
    double gauge(PartitionId partition) {
        Boolean hasGoneBack = noted.get(partition);
        if (hasGoneBack == null) {
            return Double.NaN;
        }
        return hasGoneBack ? 1 : 0;
    }
}
