package io.foreshard.controlplane.shardmap;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.watch.WatchEvent;
import io.etcd.jetcd.watch.WatchEvent.EventType;
import io.foreshard.controlplane.client.ControlPlaneException;
import io.foreshard.controlplane.client.EtcdKeys;
import io.foreshard.controlplane.client.Json;
import io.foreshard.core.DefaultRule;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Keys and values of the shard map. */
public record MapCodec(EtcdKeys keys) {

    private static final int RULE_VERSION = 2;

    public static ByteSequence encode(MapEntry entry) {
        ObjectNode node = Json.object()
                .put("home", entry.home().partition().name())
                .put("epoch", entry.home().epoch());
        entry.previous().ifPresent(previous -> node.put("previous", previous.name()));
        entry.migrationId().ifPresent(id -> node.put("migration", id));
        return Json.bytes(node);
    }

    /** An entry that no migration has written. */
    public static ByteSequence encode(Home home) {
        return encode(new MapEntry(home, Optional.empty(), Optional.empty(), 0));
    }

    public static MapEntry entry(KeyValue stored) {
        return Json.read(
                stored,
                node -> new MapEntry(
                        new Home(new PartitionId(Json.text(node, "home")), Json.number(node, "epoch")),
                        Json.optionalText(node, "previous").map(PartitionId::new),
                        Json.optionalText(node, "migration"),
                        stored.getModRevision()));
    }

    /** The rule's epoch follows from the base and the revision. */
    public static ByteSequence encodeRule(DefaultRule rule, long epochBase) {
        return withHomes(Json.object(RULE_VERSION).put("base", epochBase), rule);
    }

    /** Encodes the present rule for a write that must not change its epoch. */
    public static ByteSequence encodeRuleAtItsEpoch(DefaultRule rule) {
        return withHomes(Json.object(RULE_VERSION).put("epoch", rule.epoch()), rule);
    }

    private static ByteSequence withHomes(ObjectNode node, DefaultRule rule) {
        ArrayNode names = node.putArray("partitions");
        rule.partitions().forEach(partition -> names.add(partition.name()));
        if (!rule.tableGroups().isEmpty()) {
            ObjectNode groups = node.putObject("tableGroups");
            rule.tableGroups().forEach((name, home) -> groups.put(name, home.name()));
        }
        return Json.bytes(node);
    }

    public static DefaultRule rule(KeyValue stored) {
        return Json.read(stored, RULE_VERSION, node -> {
            List<PartitionId> partitions = new ArrayList<>();
            node.path("partitions").forEach(name -> partitions.add(new PartitionId(name.asText())));
            Map<String, PartitionId> groups = new TreeMap<>();
            node.path("tableGroups").forEachEntry((name, home) -> groups.put(name, new PartitionId(home.asText())));
            long epoch = node.has("epoch")
                    ? Json.number(node, "epoch")
                    : stored.getModRevision() + Json.number(node, "base");
            return new DefaultRule(partitions, epoch).withTableGroups(groups);
        });
    }

    ShardMapChange change(WatchEvent event) {
        KeyValue stored = event.getKeyValue();
        return change(stored, event.getEventType() == EventType.DELETE);
    }

    /** Empty for a removed rule: the last known one stays in force. */
    ShardMapChange change(KeyValue stored, boolean removed) {
        String key = EtcdKeys.text(stored.getKey());
        long revision = stored.getModRevision();
        if (key.equals(keys.rule())) {
            return new ShardMapChange.OfRule(rule(stored), revision);
        }
        Optional<MapEntry> entry = removed ? Optional.empty() : Optional.of(entry(stored));
        String scoped = EtcdKeys.afterBucket(key, keys.map());
        return switch (scoped.substring(0, 2)) {
            case "i/" -> new ShardMapChange.OfItem(ItemId.parse(scoped.substring(2)), entry, revision);
            case "c/" -> new ShardMapChange.OfCustomer(scoped.substring(2), entry, revision);
            default ->
                throw new ControlPlaneException(
                        ControlPlaneException.Code.BROKEN, "etcd key " + key + " is no key of the shard map");
        };
    }
}
