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
import io.foreshard.core.Region;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Changes the keys of pauses so that earlier releases obey a named pause too, although they ignore its key. While any named pause is in force, the keys
 * that they know hold a <i>stand-in</i>, unless an operator's own pause is there. The regions get stand-ins as well as the key for everything, because a
 * plain {@code resume} of an earlier release deletes that key. Each change is one transaction. Thread-safe; calls block.
 */
final class PauseKeys {

    static final String ALL = "pause/all";
    static final String REGION = "pause/region/";
    static final String ITEM = "pause/item/";
    static final String NAMED = "pause/named/";

    /** Is written with every change of a named pause, and deleted with the last, since a transaction cannot compare a range of keys. */
    private static final String NAMES_CHANGE = "pause/named-change";

    private static final String STAND_IN = "standIn";

    /** etcd takes 128 operations in a transaction. */
    private static final int MAX_STAND_INS = 120;

    private static final int MAX_ATTEMPTS = 50;

    private final EtcdClient client;
    private final String prefix;

    PauseKeys(EtcdClient client) {
        this.client = client;
        this.prefix = client.keys().controls();
    }

    /** Returns false if too many pauses have a name. One that is replaced keeps its start, since moves have been stopped from then on. */
    boolean begin(PauseName name, ObjectNode value, List<Region> regions) {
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
            Stream.concat(Stream.of(ALL), regions.stream().map(region -> REGION + region))
                    .distinct()
                    .limit(MAX_STAND_INS)
                    .filter(known -> !change.stored.containsKey(known))
                    .forEach(known -> change.put(known, standIn()));
            return true;
        });
    }

    /** Returns whether there was such a pause. */
    boolean end(PauseName name) {
        String key = NAMED + name;
        return change("end the pause " + name, change -> {
            if (!change.stored.containsKey(key)) {
                return false;
            }
            change.delete(key);
            if (change.names() > 1) {
                change.put(NAMES_CHANGE, Json.bytes(Json.object()));
            } else {
                change.delete(NAMES_CHANGE);
                change.stored.entrySet().stream()
                        .filter(entry -> isStandIn(entry.getValue()))
                        .forEach(entry -> change.delete(entry.getKey()));
            }
            return true;
        });
    }

    /** Ends the pause without a name that has this key, which is that of everything or of a region. */
    void endUnnamed(String key) {
        change("delete " + prefix + key, change -> {
            if (change.names() == 0) {
                change.delete(key);
            } else {
                change.put(key, standIn());
            }
            return true;
        });
    }

    /** Returns the keys without the stand-ins. One that has lost its named pauses stays, because earlier releases still obey it. */
    static Map<String, KeyValue> withoutStandIns(Map<String, KeyValue> stored) {
        if (stored.keySet().stream().noneMatch(key -> key.startsWith(NAMED))) {
            return stored;
        }
        Map<String, KeyValue> own = new HashMap<>(stored);
        own.entrySet()
                .removeIf(entry -> (entry.getKey().equals(ALL) || entry.getKey().startsWith(REGION))
                        && isStandIn(entry.getValue()));
        return own;
    }

    private static ByteSequence standIn() {
        return Json.bytes(Json.object()
                .put(
                        "reason",
                        "a named pause is in force, which the command line of release 0.5 or later lists and ends")
                .put("since", System.currentTimeMillis())
                .put(STAND_IN, true));
    }

    private static boolean isStandIn(KeyValue stored) {
        try {
            return Json.read(stored, node -> node.path(STAND_IN).asBoolean());
        } catch (ControlPlaneException e) {
            return false; // a pause holds even if it cannot be read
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
