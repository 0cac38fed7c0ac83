package io.foreshard.controlplane.controls;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.etcd.jetcd.KeyValue;
import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.client.EtcdKeys;
import io.foreshard.controlplane.client.Json;
import io.foreshard.controlplane.client.Ops;
import io.foreshard.core.PartitionId;
import io.foreshard.core.recovery.SnapshotReceipt;
import java.util.List;
import java.util.Optional;

/** Records which stores may hold a snapshot of the policies and key rules, and how old it can be. Thread-safe; calls block. */
public final class SnapshotReceipts {
    private final EtcdClient client;
    private final EtcdKeys keys;

    public SnapshotReceipts(EtcdClient client) {
        this.client = client;
        this.keys = client.keys();
    }

    public List<SnapshotReceipt> all() {
        return client.list(keys.snapshotReceipts()).stream()
                .map(SnapshotReceipts::decode)
                .toList();
    }

    public Optional<SnapshotReceipt> of(PartitionId partition) {
        return client.find(keyOf(partition)).map(SnapshotReceipts::decode);
    }

    /** Records the receipt if policies and key rules still have these revisions, and returns whether they have. So no change overlooks a first snapshot. */
    public boolean sign(SnapshotReceipt receipt, long policyRevision, long keyRuleRevision) {
        ObjectNode value =
                Json.object().put("partition", receipt.partition().toString()).put("revision", receipt.revision());
        receipt.keyRules().ifPresent(fingerprint -> value.put("keyRules", fingerprint));
        return client.change(
                        "record the snapshot in partition " + receipt.partition(),
                        List.of(
                                Ops.unchanged(keys.policyRevision(), policyRevision),
                                Ops.unchanged(keys.keyRules(), keyRuleRevision)),
                        Ops.put(keyOf(receipt.partition()), Json.bytes(value)))
                .isSucceeded();
    }

    public void forget(PartitionId partition) {
        client.change("forget the snapshot in partition " + partition, List.of(), Ops.delete(keyOf(partition)));
    }

    private String keyOf(PartitionId partition) {
        return keys.snapshotReceipts() + partition;
    }

    private static SnapshotReceipt decode(KeyValue entry) {
        return Json.read(
                entry,
                node -> new SnapshotReceipt(
                        new PartitionId(Json.text(node, "partition")),
                        Json.number(node, "revision"),
                        Json.optionalText(node, "keyRules")));
    }
}
