package io.foreshard.partitions;

import io.foreshard.core.store.PartitionStore;
import io.foreshard.partitions.postgres.PostgresPartitionStore;
import io.foreshard.partitions.redis.RedisPartitionStore;
import io.foreshard.partitions.tables.TableGroupStore;
import java.util.Optional;

/** Opens the store that a partition's options name. */
public final class PartitionStores {

    private PartitionStores() {}

    /**
     * Opens a store without asking it anything: one that is down is reported by the first operation, and used once it is
     * back. Call {@link PartitionStore#initialize} before anything else.
     */
    public static AsyncPartitionStore open(PartitionOptions options) {
        return open(options, Optional.empty());
    }

    /** Opens a store whose connections and calls all pass this gate. */
    public static AsyncPartitionStore open(PartitionOptions options, StoreGate gate) {
        return open(options, Optional.of(gate));
    }

    private static AsyncPartitionStore open(PartitionOptions options, Optional<StoreGate> gate) {
        return switch (options.kind()) {
            case POSTGRES -> new PostgresPartitionStore(options, gate, TableGroupStore::new);
            case REDIS -> new RedisPartitionStore(options, gate);
        };
    }
}
