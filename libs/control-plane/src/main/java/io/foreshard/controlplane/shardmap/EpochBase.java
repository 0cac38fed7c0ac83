package io.foreshard.controlplane.shardmap;

import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.op.Cmp;
import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.client.Json;
import io.foreshard.controlplane.client.Ops;
import java.util.Optional;

/**
 * What is added to a revision to make an epoch of it: 0, until etcd was restored from a backup and an operator raised the
 * epoch floor. A record keeps the base that it was made with, so that its epoch never changes.
 *
 * @param value added to the revision
 * @param modRevision of the key that holds it; 0 if there is none
 */
public record EpochBase(long value, long modRevision, String key) {

    public static EpochBase read(EtcdClient client) {
        String key = client.keys().epochFloor();
        return of(key, client.find(key));
    }

    public static EpochBase of(String key, Optional<KeyValue> stored) {
        return stored.map(entry -> new EpochBase(Json.number(entry, "base"), entry.getModRevision(), key))
                .orElse(new EpochBase(0, 0, key));
    }

    public Cmp unchanged() {
        return Ops.unchanged(key, modRevision);
    }
}
