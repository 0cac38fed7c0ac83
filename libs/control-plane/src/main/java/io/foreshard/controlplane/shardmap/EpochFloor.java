package io.foreshard.controlplane.shardmap;

import io.etcd.jetcd.kv.TxnResponse;
import io.foreshard.controlplane.client.ControlPlaneException;
import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.client.Json;
import io.foreshard.controlplane.client.Ops;
import java.util.List;

/**
 * Guards against an etcd that was restored from a backup: its revisions, and with them the epochs to come, may be below
 * fences that stores have obeyed. Thread-safe; calls block.
 */
public final class EpochFloor {

    private final EtcdClient client;

    public EpochFloor(EtcdClient client) {
        this.client = client;
    }

    /** The epoch that an attempt registered now would have, at least. */
    public long next() {
        EpochBase base = EpochBase.read(client);
        return client.revision() + 1 + base.value();
    }

    /**
     * Makes every epoch to come higher than this fence; does nothing if it is so already.
     *
     * @return the lowest epoch to come
     */
    public long raise(long highestFence) {
        EpochBase base = EpochBase.read(client);
        if (client.revision() + base.value() > highestFence) {
            return next();
        }
        TxnResponse answer = client.change(
                "raise the epoch floor", List.of(base.unchanged()), Ops.put(base.key(), Json.of("base", highestFence)));
        if (!answer.isSucceeded()) {
            throw new ControlPlaneException(
                    ControlPlaneException.Code.OVERLOADED,
                    "the epoch floor was changed meanwhile; look at it and try again");
        }
        return next();
    }
}
