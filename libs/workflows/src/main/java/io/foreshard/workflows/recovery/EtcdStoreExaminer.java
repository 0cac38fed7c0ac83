package io.foreshard.workflows.recovery;

import io.foreshard.configuration.PartitionConfiguration;
import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.recovery.StoreRollbacks;
import io.foreshard.core.recovery.StoreProof;
import io.foreshard.partitions.AsyncPartitionStore;
import io.foreshard.partitions.PartitionOptions;
import io.foreshard.partitions.PartitionStores;
import java.time.Instant;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Compares a store with etcd. It opens the store when that is first needed. Thread-safe; calls block. */
final class EtcdStoreExaminer implements StoreExaminer {

    private final PartitionConfiguration partition;
    private final PartitionOptions options;
    private final Supplier<EtcdClient> etcd;
    private @Nullable AsyncPartitionStore store;

    EtcdStoreExaminer(PartitionConfiguration partition, PartitionOptions options, Supplier<EtcdClient> etcd) {
        this.partition = partition;
        this.options = options;
        this.etcd = etcd;
    }

    @Override
    public synchronized AsyncPartitionStore store() {
        if (store == null) {
            store = PartitionStores.open(options);
        }
        return store;
    }

    @Override
    public StoreProof prove() {
        return store().stamps().prove();
    }

    @Override
    public Examination examine() {
        return Examination.of(etcd.get(), partition, store());
    }

    @Override
    public boolean hasLostMoves(Examination examination) {
        return Auditor.hasLostMoves(etcd.get(), store(), examination);
    }

    @Override
    public long fence(Examination examination, AuditControl control) {
        return Auditor.fence(etcd.get(), store(), examination, control);
    }

    @Override
    public boolean isRollbackNoted() {
        return new StoreRollbacks(etcd.get()).of(partition.id()).isPresent();
    }

    @Override
    public void stamp(Examination examination, Instant now) {
        var _ = examination.stamp(store(), examination.known(), now);
    }

    @Override
    public synchronized void close() {
        if (store != null) {
            store.close();
        }
    }
}
