package io.foreshard.controlplane.controls;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.op.Op;
import io.foreshard.configuration.policies.PolicyJson;
import io.foreshard.controlplane.client.ControlPlaneException;
import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.client.EtcdKeys;
import io.foreshard.controlplane.client.Json;
import io.foreshard.controlplane.client.Ops;
import io.foreshard.controlplane.client.StepRecord;
import io.foreshard.core.policy.PolicyVersion;
import io.foreshard.core.policy.PolicyVersions;
import io.foreshard.core.policy.StoredPolicies;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The placement policies in etcd. Thread-safe; calls block. */
public final class PolicyRegister {

    /** etcd takes 128 operations in a transaction, and a policy needs two. */
    private static final int MAX_BATCH = 50;

    private static final int MAX_ATTEMPTS = 10;

    private final EtcdClient client;
    private final EtcdKeys keys;

    public PolicyRegister(EtcdClient client) {
        this.client = client;
        this.keys = client.keys();
    }

    /** Returns the revision of {@link StoredPolicies}, with one small read. */
    public long revision() {
        return client.find(keys.policyRevision()).map(KeyValue::getModRevision).orElse(0L);
    }

    /** Reads the versions last, so that they cover the revision and the steps. */
    public StoredPolicies read() {
        boolean lacksStep = new StepRecord(client).lacksStep();
        Optional<KeyValue> head = client.find(keys.policyRevision());
        List<PolicyVersion> versions =
                client.list(keys.policyVersions()).stream().map(this::decode).toList();
        return new StoredPolicies(
                PolicyVersions.NONE.with(versions),
                head.map(KeyValue::getModRevision).orElse(0L),
                head.map(entry -> Json.read(entry, node -> node.path("complete").asBoolean()))
                        .orElse(false),
                lacksStep);
    }

    /**
     * Stores the versions that are newer than those in etcd, and returns what etcd holds then.
     *
     * @param seen an earlier result of {@link #read}; if it lacks nothing, etcd is not asked
     * @param complete whether the versions include those of the topic
     */
    public StoredPolicies store(StoredPolicies seen, PolicyVersions versions, boolean complete) {
        StoredPolicies stored = seen;
        int conflicts = 0;
        while (conflicts < MAX_ATTEMPTS) {
            List<PolicyVersion> newer = versions.newerThan(stored.versions());
            if (newer.isEmpty() && (stored.complete() || !complete)) {
                return stored;
            }
            List<PolicyVersion> batch = newer.subList(0, Math.min(newer.size(), MAX_BATCH));
            if (!write(stored.revision(), batch, stored.complete() || (complete && batch.size() == newer.size()))) {
                conflicts++;
            }
            stored = read();
        }
        throw new ControlPlaneException(
                ControlPlaneException.Code.OVERLOADED,
                "the policies were not stored in etcd, because others changed them " + MAX_ATTEMPTS
                        + " times meanwhile");
    }

    private boolean write(long revision, List<PolicyVersion> versions, boolean complete) {
        List<Op> changes = new ArrayList<>();
        changes.add(Ops.put(keys.policyRevision(), Json.bytes(Json.object().put("complete", complete))));
        for (PolicyVersion version : versions) {
            String name = version.name();
            changes.add(Ops.put(keys.policyVersions() + name, encode(version)));
            changes.add(version.content().isPresent() ? putName(name) : Ops.delete(keys.policies() + name));
        }
        return client.change(
                        "store policies",
                        List.of(Ops.unchanged(keys.policyRevision(), revision)),
                        changes.toArray(Op[]::new))
                .isSucceeded();
    }

    /** A sidecar of release 0.6 that finds no name allows every home until it has read the policies. */
    private Op putName(String name) {
        return Ops.put(keys.policies() + name, Json.bytes(Json.object()));
    }

    private static ByteSequence encode(PolicyVersion version) {
        ObjectNode value = Json.object()
                .put("number", version.number())
                .put("importedOffset", version.imported().offset())
                .put("importedTimestamp", version.imported().timestampMillis());
        version.content().ifPresent(content -> value.put("policy", content));
        return Json.bytes(value);
    }

    private PolicyVersion decode(KeyValue entry) {
        return Json.read(
                entry,
                node -> new PolicyVersion(
                        EtcdKeys.text(entry.getKey())
                                .substring(keys.policyVersions().length()),
                        Json.number(node, "number"),
                        Json.optionalText(node, "policy")
                                .map(PolicyJson::normalized)
                                .orElse(null),
                        new PolicyVersion.Position(
                                Json.number(node, "importedOffset"), Json.number(node, "importedTimestamp"))));
    }
}
