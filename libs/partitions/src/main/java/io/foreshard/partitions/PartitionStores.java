package io.foreshard.partitions;

import io.foreshard.core.PartitionId;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.partitions.postgres.PostgresPartitionStore;
import io.foreshard.partitions.postgres.PostgresPool;
import io.foreshard.partitions.redis.RedisPartitionStore;
import io.foreshard.partitions.tables.TableGroupStore;
import java.util.Map;

/** Opens the store that a partition's options name, behind their {@link StoreGate}. */
public final class PartitionStores {

    private PartitionStores() {}

    /** Returns a pool for further work on a PostgreSQL, which the caller has to close. It is that of the open store if there is one, so it keeps no idle connection of its own. */
    public static PostgresPool poolFor(PartitionOptions options, Map<PartitionId, AsyncPartitionStore> open) {
        return open.get(options.id()) instanceof PostgresPartitionStore store
                ? store.sharePool(options.maximumConnections())
                : new PostgresPool(options);
    }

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
