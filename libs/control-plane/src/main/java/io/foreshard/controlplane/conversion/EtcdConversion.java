package io.foreshard.controlplane.conversion;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.op.Op;
import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.client.EtcdKeys;
import io.foreshard.controlplane.client.Json;
import io.foreshard.controlplane.client.Ops;
import io.foreshard.controlplane.controls.ControlEntry;
import io.foreshard.controlplane.controls.PolicyRegister;
import io.foreshard.controlplane.homes.FollowedGroups;
import io.foreshard.controlplane.members.Membership;
import io.foreshard.controlplane.shardmap.MapCodec;
import io.foreshard.controlplane.shardmap.ShardMap;
import io.foreshard.core.ItemId;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** The calls by which the steps convert etcd. Each may be repeated, and may run beside the services. Thread-safe; calls block. */
public record EtcdConversion(EtcdClient client) {

    private static final int LEVEL_WITH_PINS = 3;

    /** Returns the executors and sidecars that hold a lease and do not know version floors and pins, such as {@code sidecar eu-west-17}. */
    public Set<String> processesWithoutPins() {
        return processesBelow(LEVEL_WITH_PINS);
    }

    /** Returns the executors and sidecars of all earlier releases that hold a lease. */
    public Set<String> earlierProcesses() {
        return processesBelow(Membership.PROTOCOL_LEVEL);
    }

    private Set<String> processesBelow(int level) {
        EtcdKeys keys = client.keys();
        Set<String> found = new TreeSet<>();
        client.list(keys.members()).stream()
                .filter(member -> levelOf(member) < level)
                .forEach(member -> found.add("executor " + Json.text(member, "id")));
        // The first sidecars did not register, and show only while they publish a change log.
        List<String> sidecars = new ArrayList<>();
        client.list(keys.election("change-publisher-")).forEach(role -> sidecars.add(Json.text(role, "leader")));
        List<KeyValue> registered = client.list(keys.sidecars());
        registered.forEach(sidecar -> sidecars.removeIf(Json.text(sidecar, "id")::equals));
        registered.stream().filter(one -> levelOf(one) < level).forEach(one -> sidecars.add(Json.text(one, "id")));
        sidecars.forEach(name -> found.add("sidecar " + name));
        return found;
    }

    private static long levelOf(KeyValue member) {
        return Json.read(member, node -> node.path(Membership.LEVEL).asLong());
    }

    public boolean isForgetting() {
        return client.find(client.keys().forgetting()).isPresent();
    }

    /** Writes the default rule in its present version, with the same epoch. A process without pins can then neither start, nor begin a move or a handover. */
    public void rewriteRule() {
        rewriteRuleWith(List.of());
    }

    /** Lets the processes of release 0.6 forget keys. One of them may have written the rule in the former version until now. */
    public void startForgetting() {
        rewriteRuleWith(List.of(Ops.put(client.keys().forgetting(), Json.bytes(Json.object()))));
    }

    private void rewriteRuleWith(List<Op> further) {
        String key = client.keys().rule();
        boolean isWritten = false;
        while (!isWritten) {
            KeyValue rule = client.find(key).orElseThrow(new ShardMap(client)::noRule);
            List<Op> writes = new ArrayList<>(further);
            writes.add(Ops.put(key, MapCodec.encodeRuleAtItsEpoch(MapCodec.rule(rule))));
            isWritten = client.change(
                            "rewrite the default rule",
                            List.of(Ops.unchanged(key, rule.getModRevision())),
                            writes.toArray(Op[]::new))
                    .isSucceeded();
        }
    }

    /** Returns the policies of which etcd has only the name, in order. The versions are read last, so that they cover the names. */
    public List<String> policiesWithoutVersion() {
        String prefix = client.keys().policies();
        List<KeyValue> names = client.list(prefix);
        Set<String> known =
                new PolicyRegister(client).read().versions().byName().keySet();
        return names.stream()
                .map(entry -> EtcdKeys.text(entry.getKey()).substring(prefix.length()))
                .filter(name -> !known.contains(name))
                .toList();
    }

    /** Marks the table groups in which a migration has moved a customer. The entries that an adoption writes name no migration. */
    public void markGroupsWithMoves() {
        FollowedGroups followed = new FollowedGroups(client);
        Set<String> open = followed.unfollowedAmong(new ShardMap(client)
                .rule()
                .map(rule -> rule.tableGroups().keySet())
                .orElse(Set.of()));
        EtcdKeys keys = client.keys();
        for (int bucket = 0; bucket < EtcdKeys.BUCKETS && !open.isEmpty(); bucket++) {
            String prefix = keys.mapBucket(bucket) + "i/";
            for (KeyValue entry : client.list(prefix)) {
                String name = ItemId.parse(EtcdKeys.text(entry.getKey()).substring(prefix.length()))
                        .itemId();
                if (open.contains(name) && MapCodec.entry(entry).migrationId().isPresent()) {
                    followed.mark(name);
                    open.remove(name);
                }
            }
        }
    }

    /** Gives this time to each pause that has none. One that an operator has changed meanwhile has a time, and one that cannot be read stays as it is. */
    public void datePauses(Instant since) {
        for (KeyValue pause : client.list(client.keys().controls() + "pause/")) {
            if (ControlEntry.meets(pause, node -> node.has("reason") && !node.has("since"))) {
                String key = EtcdKeys.text(pause.getKey());
                ObjectNode dated = Json.read(pause, JsonNode::deepCopy);
                var _ = client.change(
                        "date " + key,
                        List.of(Ops.unchanged(key, pause.getModRevision())),
                        Ops.put(key, Json.bytes(dated.put("since", since.toEpochMilli()))));
            }
        }
    }
}
