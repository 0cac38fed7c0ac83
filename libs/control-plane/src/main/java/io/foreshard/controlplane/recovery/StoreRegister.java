package io.foreshard.controlplane.recovery;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.kv.GetResponse;
import io.etcd.jetcd.kv.TxnResponse;
import io.etcd.jetcd.options.GetOption;
import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.client.Json;
import io.foreshard.controlplane.client.Ops;
import io.foreshard.core.PartitionId;
import io.foreshard.core.recovery.KnownStores;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;

/** Keeps {@link KnownStores} in one key. Thread-safe; calls block. */
public record StoreRegister(EtcdClient client) {

    /**
     * @param revision at which the key was written, or 0
     * @param isLatestChange whether nothing else in etcd has changed since
     */
    public record Stored(KnownStores known, long revision, boolean isLatestChange) {}

    public Stored read() {
        GetResponse answer = client.await(client.get(client.keys().stamps(), GetOption.DEFAULT));
        return Ops.first(answer)
                .map(key -> new Stored(
                        Json.read(key, StoreRegister::decode),
                        key.getModRevision(),
                        key.getModRevision() == answer.getHeader().getRevision()))
                .orElse(new Stored(KnownStores.NONE, 0, false));
    }

    /** Returns what is stored afterwards, or empty if another process has written the key since it was read. */
    public Optional<Stored> replace(Stored seen, KnownStores next) {
        String key = client.keys().stamps();
        TxnResponse answer = client.change(
                "record the stores' stamps", List.of(Ops.unchanged(key, seen.revision())), Ops.put(key, encode(next)));
        return answer.isSucceeded()
                ? Optional.of(new Stored(next, answer.getHeader().getRevision(), true))
                : Optional.empty();
    }

    /** Applies a change to the present value, and returns the result. An executor writes the key every few seconds at most, so this ends soon. */
    public KnownStores update(UnaryOperator<KnownStores> change) {
        Optional<Stored> written;
        do {
            Stored seen = read();
            written = replace(seen, change.apply(seen.known()));
        } while (written.isEmpty());
        return written.get().known();
    }

    private static ByteSequence encode(KnownStores known) {
        ObjectNode node = Json.object().put("deployment", known.deployment()).put("issued", known.issued());
        ObjectNode stores = node.putObject("stores");
        known.stores()
                .forEach((partition, entry) -> stores.putObject(partition.name())
                        .put("address", entry.address())
                        .put("database", entry.database())
                        .put("confirmed", entry.confirmed()));
        ArrayNode lost = node.putArray("lost");
        known.lost().forEach(partition -> lost.add(partition.name()));
        return Json.bytes(node);
    }

    private static KnownStores decode(JsonNode node) {
        Map<PartitionId, KnownStores.Entry> stores = new HashMap<>();
        node.path("stores")
                .forEachEntry((name, entry) -> stores.put(
                        new PartitionId(name),
                        new KnownStores.Entry(
                                Json.text(entry, "address"),
                                Json.text(entry, "database"),
                                Json.number(entry, "confirmed"))));
        Set<PartitionId> lost = new HashSet<>();
        node.path("lost").forEach(name -> lost.add(new PartitionId(name.asText())));
        return new KnownStores(Json.text(node, "deployment"), Json.number(node, "issued"), stores, lost);
    }
}
