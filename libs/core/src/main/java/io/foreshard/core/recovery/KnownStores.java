package io.foreshard.core.recovery;

import io.foreshard.core.PartitionId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * What etcd knows of the stores' stamps. Immutable.
 *
 * @param issued no store can have a stamp above this epoch, unless etcd has gone back
 * @param lost the partitions that an operator has given up
 */
public record KnownStores(String deployment, long issued, Map<PartitionId, Entry> stores, Set<PartitionId> lost) {

    /** Stands for an etcd that has never issued a stamp. */
    public static final KnownStores NONE = new KnownStores("", 0, Map.of(), Set.of());

    /**
     * @param address at which the configuration named the store
     * @param database as in {@link StoreProof}
     * @param confirmed the store has acknowledged a stamp of this epoch
     */
    public record Entry(String address, String database, long confirmed) {}

    public KnownStores {
        stores = Map.copyOf(stores);
        lost = Set.copyOf(lost);
    }

    public Optional<Entry> of(PartitionId partition) {
        return Optional.ofNullable(stores.get(partition));
    }

    public KnownStores issuing(String ofDeployment, long epoch) {
        return new KnownStores(ofDeployment, epoch, stores, lost);
    }

    /** Enters a store, also in place of one that was given up. */
    public KnownStores with(PartitionId partition, Entry entry) {
        Map<PartitionId, Entry> next = new HashMap<>(stores);
        next.put(partition, entry);
        Set<PartitionId> stillLost = new HashSet<>(lost);
        stillLost.remove(partition);
        return new KnownStores(deployment, issued, next, stillLost);
    }

    public KnownStores givingUp(PartitionId partition) {
        Set<PartitionId> next = new HashSet<>(lost);
        next.add(partition);
        return new KnownStores(deployment, issued, stores, next);
    }
}
