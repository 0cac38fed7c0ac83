package io.foreshard.controlplane.controls;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.op.Cmp;
import io.etcd.jetcd.op.Op;
import io.foreshard.controlplane.client.ControlPlaneException;
import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.client.EtcdKeys;
import io.foreshard.controlplane.client.Json;
import io.foreshard.controlplane.client.Ops;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Begins and ends named pauses. Thread-safe; calls block.
 *
 * <p>A command line or console of release 0.6 also sets the pause of everything and of each region with a name, and marks these as <i>stand-ins</i>. No
 * executor needs them, but each obeys them like any pause, so the end of a name deletes them.
 */
final class PauseKeys {

    static final String ALL = "pause/all";
    static final String REGION = "pause/region/";
    static final String ITEM = "pause/item/";
    static final String NAMED = "pause/named/";

    /** Is written with every change of a named pause, and deleted with the last, since a transaction cannot compare a range of keys. */
    private static final String NAMES_CHANGE = "pause/named-change";

    private static final String STAND_IN = "standIn";

    private static final int MAX_ATTEMPTS = 50;

    private final EtcdClient client;
    private final String prefix;

    PauseKeys(EtcdClient client) {
        this.client = client;
        this.prefix = client.keys().controls();
    }

    /** Returns false if too many pauses have a name. One that is replaced keeps its start, since moves have been stopped from then on. */
    boolean begin(PauseName name, ObjectNode value) {
        String key = NAMED + name;
        return change("begin the pause " + name, change -> {
            KeyValue earlier = change.stored.get(key);
            if (earlier == null && change.names() >= PauseName.MAX_IN_FORCE) {
                return false;
            }
            ObjectNode dated = value.deepCopy();
            if (earlier != null) {
                ControlEntry.read(ControlEntry.Kind.PAUSE_ALL, "", Optional.empty(), earlier)
                        .since()
                        .ifPresent(since -> dated.put("since", since.toEpochMilli()));
            }
            change.put(key, Json.bytes(dated));
            change.put(NAMES_CHANGE, Json.bytes(Json.object()));

            return true;
        });
    }

    /** Returns whether there was such a pause. */
    boolean end(PauseName name) {
        String key = NAMED + name;
        boolean hasEnded = change("end the pause " + name, change -> {
            if (!change.stored.containsKey(key)) {
                return false;
            }
            change.delete(key);
            if (change.names() > 1) {
                change.put(NAMES_CHANGE, Json.bytes(Json.object()));
            } else {
                change.delete(NAMES_CHANGE);
            }
            return true;
        });
        // This comes last, because release 0.6 may write a stand-in for as long as a name is in force.
        deleteStandIns();
        return hasEnded;
    }

    /** A pause that an operator has set in the place of a stand-in stays. */
    void deleteStandIns() {
        for (KeyValue pause : client.list(prefix + "pause/")) {
            if (ControlEntry.meets(pause, node -> node.path(STAND_IN).asBoolean())) {
                String key = EtcdKeys.text(pause.getKey());
                var _ = client.change(
                        "delete " + key, List.of(Ops.unchanged(key, pause.getModRevision())), Ops.delete(key));
            }
        }
    }

    /** @param plan fills the change, and returns whether it is to be made */
    private boolean change(String what, Predicate<Change> plan) {
        for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
            Change change = new Change();
            if (!plan.test(change)) {
                return false;
            }
            if (client.change(what, change.conditions, change.operations.toArray(Op[]::new))
                    .isSucceeded()) {
                return true;
            }
        }
        throw new ControlPlaneException(
                ControlPlaneException.Code.OVERLOADED,
                "could not " + what + ", because others changed the pauses " + MAX_ATTEMPTS + " times meanwhile");
    }

    /** A transaction that fails if the named pauses, or a key that it writes, have changed since they were read. */
    private final class Change {

        final Map<String, KeyValue> stored = new HashMap<>();
        final List<Cmp> conditions = new ArrayList<>();
        final List<Op> operations = new ArrayList<>();

        Change() {
            for (KeyValue entry : client.list(prefix + "pause/")) {
                stored.put(EtcdKeys.text(entry.getKey()).substring(prefix.length()), entry);
            }
            requireUnchanged(NAMES_CHANGE);
        }

        long names() {
            return stored.keySet().stream().filter(key -> key.startsWith(NAMED)).count();
        }

        void put(String key, ByteSequence value) {
            requireUnchanged(key);
            operations.add(Ops.put(prefix + key, value));
        }

        void delete(String key) {
            requireUnchanged(key);
            operations.add(Ops.delete(prefix + key));
        }

        private void requireUnchanged(String key) {
            KeyValue entry = stored.get(key);
            conditions.add(Ops.unchanged(prefix + key, entry == null ? 0 : entry.getModRevision()));
        }
    }
}
