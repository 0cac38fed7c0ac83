package io.foreshard.controlplane.controls;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.etcd.jetcd.KeyValue;
import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.client.EtcdKeys;
import io.foreshard.controlplane.client.Json;
import io.foreshard.controlplane.client.Ops;
import io.foreshard.core.PartitionId;
import io.foreshard.core.recovery.SnapshotAck;
import java.util.List;
import java.util.Optional;

/** Records which stores may hold a snapshot of the policies and key rules, and how old it can be. Thread-safe; calls block. */
public final class SnapshotAcks {
    private final EtcdClient client;
    private final EtcdKeys keys;

    public SnapshotAcks(EtcdClient client) {
        this.client = client;
        this.keys = client.keys();
    }

    public List<SnapshotAck> all() {
        return client.list(keys.snapshotAcks()).stream()
                .map(SnapshotAcks::decode)
                .toList();
    }

    public Optional<SnapshotAck> of(PartitionId partition) {
        return client.find(keyOf(partition)).map(SnapshotAcks::decode);
    }

    /** Records the acknowledgement if policies and key rules still have these revisions, and returns whether they have. So no change overlooks a first snapshot. */
    public boolean acknowledge(SnapshotAck ack, long policyRevision, long keyRuleRevision) {
        ObjectNode value =
                Json.object().put("partition", ack.partition().toString()).put("revision", ack.revision());
        ack.keyRules().ifPresent(fingerprint -> value.put("keyRules", fingerprint));
        return client.change(
                        "record the snapshot in partition " + ack.partition(),
                        List.of(
                                Ops.unchanged(keys.policyRevision(), policyRevision),
                                Ops.unchanged(keys.keyRules(), keyRuleRevision)),
                        Ops.put(keyOf(ack.partition()), Json.bytes(value)))
                .isSucceeded();
    }

    public void forget(PartitionId partition) {
        client.change("forget the snapshot in partition " + partition, List.of(), Ops.delete(keyOf(partition)));
    }

    private String keyOf(PartitionId partition) {
        return keys.snapshotAcks() + partition;
    }

    private static SnapshotAck decode(KeyValue entry) {
        return Json.read(
                entry,
                node -> new SnapshotAck(
                        new PartitionId(Json.text(node, "partition")),
                        Json.number(node, "revision"),
                        Json.optionalText(node, "keyRules")));
    }
}
