package io.foreshard.controlplane.controls;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.op.Op;
import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.client.EtcdKeys;
import io.foreshard.controlplane.client.Json;
import io.foreshard.controlplane.client.Ops;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Records which revision of the policies each process obeys. An executor starts nothing without its lease, so its acknowledgement ends with the lease. A sidecar keeps
 * serving, so a copy of its acknowledgement stays until it stops in good order or another one takes its address. Thread-safe; calls block.
 */
public final class PolicyAcks {

    /** Marks the acknowledgement of a process for which the residencies of all matching policies hold together. */
    private static final String COMBINES = "combinesResidencies";

    private final EtcdClient client;
    private final EtcdKeys keys;

    /**
     * Identifies an executor or a sidecar.
     *
     * @param addressOrNull where a sidecar listens; absent for an executor
     */
    public record Participant(String name, @Nullable ListeningAddress addressOrNull) {

        public static Participant executor(String id) {
            return new Participant(id, null);
        }

        public Optional<ListeningAddress> address() {
            return Optional.ofNullable(addressOrNull);
        }

        public boolean isExecutor() {
            return addressOrNull == null;
        }

        public String describe() {
            return address().map(at -> "sidecar " + name + " on " + at.host()).orElse("executor " + name);
        }
    }

    /**
     * States what one process obeys.
     *
     * @param fences those of table groups into which an executor has written this revision
     */
    public record Ack(Participant participant, long lease, long revision, Set<String> fences) {}

    /**
     * Lists all processes that may be running.
     *
     * @param leased the acknowledgements of those that hold a lease
     * @param lapsed the acknowledgements of sidecars that were killed or are cut off from etcd
     * @param unacknowledged describes those that hold a lease and have no acknowledgement
     */
    public record Roll(List<Ack> leased, List<Ack> lapsed, List<String> unacknowledged) {}

    public PolicyAcks(EtcdClient client) {
        this.client = client;
        this.keys = client.keys();
    }

    /** Records the acknowledgement if its revision is still the latest, and returns whether it was. So no change overlooks a process that is just joining. */
    public boolean acknowledge(Ack ack) {
        ByteSequence value = encode(ack);
        List<Op> puts = new ArrayList<>();
        puts.add(Ops.putUnderLease(keys.policyAcks() + Long.toHexString(ack.lease()), value, ack.lease()));
        ack.participant().address().ifPresent(address -> puts.add(Ops.put(keyOf(address), value)));
        return client.change(
                        "record the policies that " + ack.participant().describe() + " obeys",
                        List.of(Ops.unchanged(keys.policyRevision(), ack.revision())),
                        puts.toArray(Op[]::new))
                .isSucceeded();
    }

    /** Deletes the lasting acknowledgement of a sidecar that has ended, unless a successor has replaced it. */
    public void forget(Ack ack) {
        ack.participant()
                .address()
                .flatMap(address -> client.find(keyOf(address)))
                .filter(entry -> decode(entry).lease() == ack.lease())
                .ifPresent(entry -> {
                    String key = EtcdKeys.text(entry.getKey());
                    client.change(
                            "forget " + ack.participant().describe(),
                            List.of(Ops.unchanged(key, entry.getModRevision())),
                            Ops.delete(key));
                });
    }

    public Roll roll() {
        Map<Long, String> unacknowledged = members();
        Map<Long, Ack> leased = new TreeMap<>();
        List<Ack> lapsed = new ArrayList<>();
        for (KeyValue entry : client.list(keys.policyAcks())) {
            if (entry.getLease() == 0) {
                lapsed.add(decode(entry));
            } else {
                leased.put(entry.getLease(), decode(entry));
            }
        }
        lapsed.removeIf(ack -> leased.containsKey(ack.lease()));
        unacknowledged.keySet().removeAll(leased.keySet());
        return new Roll(List.copyOf(leased.values()), lapsed, List.copyOf(unacknowledged.values()));
    }

    /** Returns the acknowledgements of the processes of release 0.6, which go by the narrowest residency alone. */
    public List<Ack> ofEarlierRelease() {
        return client.list(keys.policyAcks()).stream()
                .filter(entry -> !Json.read(entry, node -> node.has(COMBINES)))
                .map(PolicyAcks::decode)
                .distinct()
                .toList();
    }

    /** Returns the processes by their leases. */
    private Map<Long, String> members() {
        Map<Long, String> members = new TreeMap<>();
        client.list(keys.members())
                .forEach(entry -> members.put(entry.getLease(), "executor " + Json.text(entry, "id")));
        client.list(keys.sidecars())
                .forEach(entry -> members.put(entry.getLease(), "sidecar " + Json.text(entry, "id")));

        return members;
    }

    private String keyOf(ListeningAddress address) {
        return keys.sidecarAcks() + address.host() + "/" + address.bindAddress() + "/" + address.port();
    }

    private static ByteSequence encode(Ack ack) {
        ObjectNode value = Json.object()
                .put("name", ack.participant().name())
                .put("lease", ack.lease())
                .put("revision", ack.revision())
                .put(COMBINES, true);
        ArrayNode fences = value.putArray("fences");
        ack.fences().forEach(fences::add);
        ack.participant()
                .address()
                .ifPresent(at -> value.put("host", at.host())
                        .put("bindAddress", at.bindAddress())
                        .put("port", at.port()));
        return Json.bytes(value);
    }

    private static Ack decode(KeyValue entry) {
        return Json.read(entry, node -> {
            Set<String> fences = new TreeSet<>();
            node.path("fences").forEach(fence -> fences.add(fence.asText()));
            ListeningAddress address = Json.optionalText(node, "host")
                    .map(host ->
                            new ListeningAddress(host, Json.text(node, "bindAddress"), (int) Json.number(node, "port")))
                    .orElse(null);
            return new Ack(
                    new Participant(Json.text(node, "name"), address),
                    Json.number(node, "lease"),
                    Json.number(node, "revision"),
                    fences);
        });
    }
}
