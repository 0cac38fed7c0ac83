package io.foreshard.controlplane.members;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.op.Op;
import io.foreshard.configuration.StartOptions;
import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.client.EtcdKeys;
import io.foreshard.controlplane.client.Json;
import io.foreshard.controlplane.client.Ops;
import io.foreshard.controlplane.client.SessionLease;
import io.foreshard.controlplane.client.WatchedKeys;
import io.foreshard.core.keys.KeyLayout;
import io.foreshard.core.keys.KeyRule;
import io.foreshard.core.keys.KeyRules;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The key rules under which the stored data was written, and the sidecars that use them. A sidecar joins and changes the rules by the same compare-and-swap, so
 * no change can overlook a sidecar that is just starting. Thread-safe; calls block.
 */
public final class KeyRuleRegister {

    private static final Logger LOG = LoggerFactory.getLogger(KeyRuleRegister.class);
    private static final String ONLY_NEW_SIDECARS = "onlyNewSidecars";

    private final EtcdClient client;
    private final String key;
    private final StartOptions options;

    /**
     * What etcd holds. A deployment without the key has no rules.
     *
     * @param revision changes whenever a sidecar joins
     * @param hasOnlyNewSidecars false once a sidecar of release 0.6 has joined, which rewrites the rules without this field
     * @param recordedLayout what {@code foreshard init} has last recorded
     * @param layoutRevision changes whenever it records one
     */
    public record Registered(
            KeyRules rules,
            long revision,
            boolean hasOnlyNewSidecars,
            Optional<KeyLayout> recordedLayout,
            long layoutRevision) {

        /** A sidecar of release 0.6 that has joined after a conversion writes former items again, so the conversion has to be repeated. */
        public KeyLayout layout() {
            return recordedLayout
                    .filter(layout -> layout == KeyLayout.FORMER || hasOnlyNewSidecars)
                    .orElse(KeyLayout.CHANGING);
        }
    }

    public KeyRuleRegister(EtcdClient client) {
        this(client, new StartOptions(Map.of()));
    }

    /** @param options are recorded with the sidecar that joins */
    public KeyRuleRegister(EtcdClient client, StartOptions options) {
        this.options = options;
        this.client = client;
        this.key = client.keys().keyRules();
    }

    public Registered read() {
        Map<String, KeyValue> stored = new HashMap<>();
        client.list(key)
                .forEach(entry -> stored.put(EtcdKeys.text(entry.getKey()).substring(key.length()), entry));
        return registered(stored);
    }

    /** @param stored by what follows the key of the rules */
    private Registered registered(Map<String, KeyValue> stored) {
        Optional<KeyValue> record =
                Optional.ofNullable(stored.get(client.keys().keyLayout().substring(key.length())));
        Optional<KeyLayout> layout = record.map(KeyLayoutRegister::layoutOf);
        long layoutRevision = record.map(KeyValue::getModRevision).orElse(0L);
        KeyValue rules = stored.get("");
        return rules == null
                ? new Registered(KeyRules.NONE, 0, true, layout, layoutRevision)
                : new Registered(
                        decode(rules),
                        rules.getModRevision(),
                        Json.read(rules, node -> node.path(ONLY_NEW_SIDECARS).asBoolean()),
                        layout,
                        layoutRevision);
    }

    /** The names of the running sidecars. */
    public Set<String> sidecars() {
        return new TreeSet<>(runningSidecars());
    }

    /** Returns the same with one entry per process. Sidecars in different containers can have the same name. */
    public List<String> runningSidecars() {
        return client.list(client.keys().sidecars()).stream()
                .map(stored -> Json.text(stored, "id"))
                .toList();
    }

    /** Counts the running sidecars by the name of their region. A sidecar's name is its region, a hyphen and its process id. */
    public Map<String, Integer> countByRegion() {
        Map<String, Integer> counts = new HashMap<>();
        for (String name : runningSidecars()) {
            counts.merge(name.substring(0, Math.max(0, name.lastIndexOf('-'))), 1, Integer::sum);
        }
        return counts;
    }

    /**
     * Records the rules, and the sidecar for as long as it holds its lease.
     *
     * @return false if another sidecar has joined since {@code seen} was read, in which case nothing is recorded
     */
    public boolean join(Registered seen, KeyRules rules, String sidecar, SessionLease lease) {
        return client.change(
                        "register the key rules of sidecar " + sidecar,
                        List.of(Ops.unchanged(key, seen.revision())),
                        put(rules, seen.hasOnlyNewSidecars()),
                        member(sidecar, lease.require()))
                .isSucceeded();
    }

    /** Records the sidecar again whenever it gets a new lease. */
    public void stay(String sidecar, SessionLease lease) {
        lease.listen(new SessionLease.Listener() {
            @Override
            public void onHeld(long leaseId) {
                EtcdClient.whenDone(
                        client.transact(
                                "register sidecar " + sidecar, List.of(), List.of(member(sidecar, leaseId)), List.of()),
                        answer -> LOG.debug("sidecar {} is registered", sidecar),
                        failure -> LOG.warn("sidecar {} is not registered: {}", sidecar, failure.getMessage()));
            }

            @Override
            public void onLost() {
                LOG.debug("sidecar {} counts as stopped until its lease is back", sidecar);
            }
        });
    }

    /** The listener gets what is recorded whenever that may have changed, but not while etcd has lost the rules. It must not block. */
    public WatchedKeys<KeyValue> watch(Consumer<Registered> listener) {
        return new WatchedKeys<>(client, key, entry -> entry, snapshot -> {
            if (snapshot.values().containsKey("")) {
                listener.accept(registered(snapshot.values()));
            }
        });
    }

    Op put(KeyRules rules, boolean hasOnlyNewSidecars) {
        ObjectNode value = Json.object().put(ONLY_NEW_SIDECARS, hasOnlyNewSidecars);
        ArrayNode texts = value.putArray("rules");
        rules.rules().forEach(rule -> texts.add(rule.toString()));
        return Ops.put(key, Json.bytes(value));
    }

    private Op member(String sidecar, long leaseId) {
        ObjectNode value = Json.object()
                .put("id", sidecar)
                .put(RunningService.OPTIONS, options.encode())
                .put(Membership.LEVEL, Membership.PROTOCOL_LEVEL);
        return Ops.putUnderLease(client.keys().sidecars() + Long.toHexString(leaseId), Json.bytes(value), leaseId);
    }

    private static KeyRules decode(KeyValue stored) {
        return Json.read(stored, node -> {
            List<KeyRule> rules = new ArrayList<>();
            node.path("rules").forEach(text -> rules.add(KeyRule.parse(text.asText())));
            return new KeyRules(rules);
        });
    }
}
