package io.foreshard.controlplane.recovery;

import io.etcd.jetcd.op.Op;
import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.client.EtcdKeys;
import io.foreshard.controlplane.client.Json;
import io.foreshard.controlplane.client.Ops;
import io.foreshard.controlplane.migrations.MigrationRecordStore;
import io.foreshard.controlplane.shardmap.EpochBase;
import io.foreshard.controlplane.shardmap.MapCodec;
import io.foreshard.controlplane.shardmap.MapEntry;
import io.foreshard.core.ItemId;
import io.foreshard.core.migration.StoredRecord;
import io.foreshard.core.recovery.Correction;
import io.foreshard.core.recovery.MapRecords;
import java.util.List;
import java.util.Optional;

/** The changes that a repair makes in etcd. Each returns whether what it replaces was still as the caller has read it. Thread-safe; calls block. */
public record MapRepairs(EtcdClient client) {

    /** Stands in an entry where the name of a migration would. */
    private static final String AUTHOR = "reconcile";

    /** Returns an epoch that is above all that were given so far, and that nothing else gets. */
    public long freshEpoch() {
        long base = EpochBase.read(client).value();
        return base
                + client.change(
                                "take an epoch",
                                List.of(),
                                Ops.put(client.keys().repair(), Json.bytes(Json.object())))
                        .getHeader()
                        .getRevision();
    }

    public boolean enter(Correction.EnterItem step) {
        String key = client.keys().mapItem(step.item());
        return replace(
                key,
                step.seen(),
                step.home()
                        .map(home -> Ops.put(
                                key, MapCodec.encode(new MapEntry(home, Optional.empty(), Optional.of(AUTHOR), 0))))
                        .orElseGet(() -> Ops.delete(key)));
    }

    public boolean enter(Correction.EnterCustomer step) {
        String key = client.keys().mapCustomer(step.customerId());
        return replace(key, step.seen(), Ops.put(key, MapCodec.encode(step.home())));
    }

    private boolean replace(String key, Optional<MapRecords.Entry> seen, Op change) {
        return client.change(
                        "repair " + key,
                        List.of(Ops.unchanged(
                                key, seen.map(MapRecords.Entry::revision).orElse(0L))),
                        change)
                .isSucceeded();
    }

    /** Removes a migration, active or parked, and with it the lock, so that its executor lets go of it. */
    public boolean remove(StoredRecord migration) {
        if (!client.await(new MigrationRecordStore(client).removeCooling(migration))) {
            return false;
        }
        ItemId item = migration.record().item();
        EtcdKeys keys = client.keys();
        client.change(
                "unlock " + item,
                List.of(Ops.unchanged(keys.record(item), 0)),
                Ops.delete(keys.lock(item)),
                Ops.delete(keys.obstacle(item)));
        return true;
    }
}
