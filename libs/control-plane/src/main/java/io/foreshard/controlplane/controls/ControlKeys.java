package io.foreshard.controlplane.controls;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.KeyValue;
import io.foreshard.controlplane.client.ControlPlaneException;
import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.client.EtcdKeys;
import io.foreshard.controlplane.client.Json;
import io.foreshard.controlplane.client.Ops;
import io.foreshard.controlplane.client.WatchedKeys;
import io.foreshard.controlplane.controls.OperatorControls.Cancellation;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.Region;
import io.foreshard.core.migration.CompatibleTexts;
import io.foreshard.schemas.upgrade.StoredMigrations;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The operators' keys: pause, resume, hold, cancel, drain, limits, and the watch that executors keep on them. Thread-safe; writes block. */
public final class ControlKeys {

    /** Migrations that one executor works on at a time. */
    public static final String MAX_MIGRATIONS = "max-migrations";
    /** Items frozen at a time, of one executor. */
    public static final String MAX_FROZEN = "max-frozen";
    /** Bytes copied into one partition per second, by all executors. */
    public static final String COPY_BYTES_PER_SECOND = "copy-bytes-per-second";

    /** Every limit that can be set. */
    public static final List<String> LIMITS = List.of(MAX_MIGRATIONS, MAX_FROZEN, COPY_BYTES_PER_SECOND);

    private static final Logger LOG = LoggerFactory.getLogger(ControlKeys.class);
    private static final String HOLD = "hold/";
    private static final String CANCEL = "cancel/";
    private static final String DRAIN = "drain/";
    private static final String LIMIT = "limit/";
    private static final Map<String, ControlEntry.Kind> KINDS = Map.of(
            PauseKeys.ALL,
            ControlEntry.Kind.PAUSE_ALL,
            PauseKeys.NAMED,
            ControlEntry.Kind.PAUSE_ALL,
            PauseKeys.REGION,
            ControlEntry.Kind.PAUSE_REGION,
            PauseKeys.ITEM,
            ControlEntry.Kind.PAUSE_ITEM,
            HOLD,
            ControlEntry.Kind.HOLD,
            DRAIN,
            ControlEntry.Kind.DRAIN,
            EtcdKeys.EVACUATE,
            ControlEntry.Kind.EVACUATION,
            LIMIT,
            ControlEntry.Kind.LIMIT);

    private final EtcdClient client;
    private final String author;
    private final String prefix;
    private final PauseKeys pauses;

    public ControlKeys(EtcdClient client) {
        this(client, "");
    }

    /** @param author is stored, with the time, in everything that is set */
    public ControlKeys(EtcdClient client, String author) {
        this.client = client;
        this.author = author;
        this.prefix = client.keys().controls();
        this.pauses = new PauseKeys(client);
    }

    public void pauseAll(String reason) {
        put(PauseKeys.ALL, signed(Json.object().put("reason", reason)));
    }

    /** Pauses everything under a name, and returns whether it has, which it does not if too many names are in force. */
    public boolean pause(PauseName name, String reason) {
        return pauses.begin(name, withSignature(Json.object().put("reason", reason)));
    }

    public void pause(Region region, String reason) {
        put(PauseKeys.REGION + region, signed(Json.object().put("reason", reason)));
    }

    public void pause(ItemId item, String reason) {
        put(PauseKeys.ITEM + item.key(), signed(Json.object().put("reason", reason)));
    }

    /** Lets an item be copied and followed, but not cut over. */
    public void hold(ItemId item, String reason) {
        put(HOLD + item.key(), signed(Json.object().put("reason", reason)));
    }

    public void endHold(ItemId item) {
        delete(HOLD + item.key());
    }

    /**
     * Wants this migration aborted; without effect once it is committed, and on any other migration of the item.
     *
     * @return the revision by which {@link #endCancel} recognizes this cancellation
     */
    public long cancel(ItemId item, String migrationId, String reason) {
        return cancel(item, migrationId, reason, /* overrules= */ false);
    }

    /** Does the same as {@link #cancel} for a shadow that has to give way to a move to another target. */
    public long overrule(ItemId item, String migrationId) {
        return cancel(item, migrationId, CompatibleTexts.OVERRULED, /* overrules= */ true);
    }

    private long cancel(ItemId item, String migrationId, String reason, boolean overrules) {
        ByteSequence value = signed(Json.object()
                .put("migration", migrationId)
                .put("reason", reason)
                .put("overrules", overrules));
        String key = prefix + CANCEL + item.key();
        return client.change("set " + key, List.of(), Ops.put(key, value))
                .getHeader()
                .getRevision();
    }

    /** Withdraws a cancellation, when it is done or too late. One that somebody else has set since stays. */
    public void endCancel(ItemId item, long revision) {
        String key = prefix + CANCEL + item.key();
        client.change("delete " + key, List.of(Ops.unchanged(key, revision)), Ops.delete(key));
    }

    /** Lets nothing more move into a partition. It ends an evacuation. */
    public void drain(PartitionId partition, String reason) {
        client.change(
                "drain " + partition,
                List.of(),
                Ops.put(prefix + DRAIN + partition, signed(Json.object().put("reason", reason))),
                Ops.delete(prefix + EtcdKeys.EVACUATE + partition));
    }

    /** Drains a partition, and has the executors move everything out of it. */
    public void evacuate(PartitionId partition, String reason) {
        ByteSequence value = signed(Json.object().put("reason", reason));
        client.change(
                "evacuate " + partition,
                List.of(),
                Ops.put(prefix + DRAIN + partition, value),
                Ops.put(prefix + EtcdKeys.EVACUATE + partition, value));
    }

    public void endDrain(PartitionId partition) {
        client.change(
                "end the drain of " + partition,
                List.of(),
                Ops.delete(prefix + DRAIN + partition),
                Ops.delete(prefix + EtcdKeys.EVACUATE + partition));
    }

    /** Ends the pause of everything that has no name. */
    public void resumeAll() {
        delete(PauseKeys.ALL);
    }

    /** Returns whether there was such a pause. */
    public boolean resume(PauseName name) {
        return pauses.end(name);
    }

    /** Deletes the further pauses that release 0.6 sets with a named one. */
    public void deleteStandIns() {
        pauses.deleteStandIns();
    }

    public void resume(Region region) {
        delete(PauseKeys.REGION + region);
    }

    public void resume(ItemId item) {
        delete(PauseKeys.ITEM + item.key());
    }

    /** @param name one of {@link #LIMITS} */
    public void limit(String name, long value, String reason) {
        if (!LIMITS.contains(name) || value < 0) {
            throw new IllegalArgumentException(
                    "limit " + name + " = " + value + ": expected one of " + LIMITS + " and no negative value");
        }
        put(LIMIT + name, signed(Json.object().put("value", value).put("reason", reason)));
    }

    public void unlimit(String name) {
        delete(LIMIT + name);
    }

    /** What is set now. */
    public OperatorControls read() {
        return controls(list(), false);
    }

    private Map<String, KeyValue> list() {
        Map<String, KeyValue> values = new HashMap<>();
        for (KeyValue stored : client.list(prefix)) {
            values.put(EtcdKeys.text(stored.getKey()).substring(prefix.length()), stored);
        }
        return values;
    }

    /** Returns the pauses, holds, drains and limits, ordered by kind, subject and name. */
    public List<ControlEntry> entries() {
        return entries(list(), kind -> true);
    }

    private static List<ControlEntry> entries(Map<String, KeyValue> values, Predicate<ControlEntry.Kind> isWanted) {
        List<ControlEntry> entries = new ArrayList<>();
        values.forEach((key, stored) -> KINDS.forEach((start, kind) -> {
            if (key.startsWith(start) && isWanted.test(kind)) {
                String rest = key.substring(start.length());
                entries.add(
                        start.equals(PauseKeys.NAMED)
                                ? ControlEntry.read(kind, "", Optional.of(rest), stored)
                                : ControlEntry.read(kind, rest, Optional.empty(), stored));
            }
        }));
        // An evacuation has both keys, and counts only as long as its drain does.
        Set<String> drained = subjects(entries, ControlEntry.Kind.DRAIN);
        Set<String> evacuated = subjects(entries, ControlEntry.Kind.EVACUATION);
        return entries.stream()
                .filter(entry -> entry.kind() != ControlEntry.Kind.DRAIN || !evacuated.contains(entry.subject()))
                .filter(entry -> entry.kind() != ControlEntry.Kind.EVACUATION || drained.contains(entry.subject()))
                .sorted(Comparator.comparing(ControlEntry::kind)
                        .thenComparing(ControlEntry::subject)
                        .thenComparing(entry -> entry.name().orElse("")))
                .toList();
    }

    private static Set<String> subjects(List<ControlEntry> entries, ControlEntry.Kind kind) {
        return entries.stream()
                .filter(entry -> entry.kind() == kind)
                .map(ControlEntry::subject)
                .collect(Collectors.toSet());
    }

    /** Follows what is set. The listener gets each new state and must not block. */
    public WatchedKeys<KeyValue> watch(Consumer<OperatorControls> listener) {
        return new WatchedKeys<>(
                client,
                prefix,
                stored -> stored,
                snapshot -> listener.accept(controls(snapshot.values(), snapshot.inDoubt())));
    }

    private static OperatorControls controls(Map<String, KeyValue> values, boolean inDoubt) {
        Map<Region, String> regions = new HashMap<>();
        Map<ItemId, String> items = new HashMap<>();
        Map<ItemId, String> held = new HashMap<>();
        Map<ItemId, Cancellation> cancelled = new HashMap<>();
        Set<PartitionId> draining = new HashSet<>();
        Set<PartitionId> evacuating = new HashSet<>();
        Map<String, Long> limits = new HashMap<>();
        values.forEach((name, stored) -> {
            try {
                if (name.startsWith(PauseKeys.REGION)) {
                    regions.put(new Region(name.substring(PauseKeys.REGION.length())), reason(stored));
                } else if (name.startsWith(PauseKeys.ITEM)) {
                    items.put(ItemId.parse(name.substring(PauseKeys.ITEM.length())), reason(stored));
                } else if (name.startsWith(HOLD)) {
                    held.put(ItemId.parse(name.substring(HOLD.length())), reason(stored));
                } else if (name.startsWith(CANCEL)) {
                    cancelled.put(ItemId.parse(name.substring(CANCEL.length())), cancellation(stored));
                } else if (name.startsWith(DRAIN)) {
                    draining.add(new PartitionId(name.substring(DRAIN.length())));
                } else if (name.startsWith(EtcdKeys.EVACUATE)) {
                    evacuating.add(new PartitionId(name.substring(EtcdKeys.EVACUATE.length())));
                } else if (name.startsWith(LIMIT)) {
                    limits.put(name.substring(LIMIT.length()), Json.number(stored, "value"));
                }
            } catch (RuntimeException e) {
                LOG.warn("operator setting {} is left out: {}", name, e.getMessage());
            }
        });
        evacuating.retainAll(draining); // an evacuation counts only as long as its drain does
        List<ControlEntry> pauses = entries(values, ControlEntry.Kind::isPause);
        boolean allPaused = pauses.stream().anyMatch(pause -> pause.kind() == ControlEntry.Kind.PAUSE_ALL);
        return new OperatorControls(
                allPaused, regions, items, held, cancelled, draining, evacuating, limits, inDoubt, pauses);
    }

    private static Cancellation cancellation(KeyValue stored) {
        return Json.read(stored, node -> {
            String reason = Json.optionalText(node, "reason").orElse("");
            boolean overrules =
                    node.has("overrules") ? node.path("overrules").asBoolean() : StoredMigrations.overrules(reason);
            return new Cancellation(Json.text(node, "migration"), Json.optionalText(node, "by"), reason, overrules);
        });
    }

    /** A pause holds even if its reason cannot be read. */
    private static String reason(KeyValue stored) {
        try {
            String reason = Json.text(stored, "reason");
            return reason.isEmpty() ? "by an operator" : reason;
        } catch (ControlPlaneException e) {
            return "unknown";
        }
    }

    private ByteSequence signed(ObjectNode value) {
        return Json.bytes(withSignature(value));
    }

    private ObjectNode withSignature(ObjectNode value) {
        if (!author.isEmpty()) {
            value.put("by", author);
        }
        return value.put("since", System.currentTimeMillis());
    }

    private void put(String name, ByteSequence value) {
        client.change("set " + prefix + name, List.of(), Ops.put(prefix + name, value));
    }

    /** The keys of what is set for the items of one customer. */
    public List<String> keysOf(String customerId) {
        return Stream.of(PauseKeys.ITEM, HOLD, CANCEL)
                .flatMap(kind -> client.list(prefix + kind + customerId + ":").stream())
                .map(stored -> EtcdKeys.text(stored.getKey()))
                .toList();
    }

    private void delete(String name) {
        client.change("delete " + prefix + name, List.of(), Ops.delete(prefix + name));
    }
}
