package io.foreshard.partitions;

import io.foreshard.core.store.PartitionStore;
import io.foreshard.partitions.postgres.PostgresPartitionStore;
import io.foreshard.partitions.redis.RedisPartitionStore;
import io.foreshard.partitions.tables.TableGroupStore;

/** Opens the store that a partition's options name, behind their {@link StoreGate}. */
public final class PartitionStores {

    private PartitionStores() {}

    /**
     * Opens a store without asking it anything: one that is down is reported by the first operation, and used once it is
     * back. Call {@link PartitionStore#initialize} before anything else.
     */
    public static AsyncPartitionStore open(PartitionOptions options) {
        return switch (options.kind()) {
            case POSTGRES -> new PostgresPartitionStore(options, TableGroupStore::new);
            case REDIS -> new RedisPartitionStore(options);
        };
    }
}
