package io.foreshard.controlplane.homes;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.Streams;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.KeyValue;
import io.foreshard.controlplane.client.Json;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.retirement.RetirementHead;
import io.foreshard.core.retirement.RetirementPlan;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** The values of a retirement's head and plan in etcd. */
final class RetirementCodec {
    private RetirementCodec() {}

    /** @param base makes an epoch of the revision at which this is written */
    static ByteSequence encode(RetirementHead head, long base) {
        return Json.bytes(Json.object()
                .put("stage", head.stage().name())
                .put("epoch", head.epoch())
                .put("base", base)
                .put("forgottenUpTo", head.forgottenUpTo())
                .put("completedUpTo", head.completedUpTo())
                .put("versionFloor", head.versionFloor()));
    }

    static RetirementHead head(Optional<KeyValue> found) {
        return found.map(stored -> Json.read(stored, node -> head(node, stored.getModRevision())))
                .orElse(RetirementHead.NONE);
    }

    private static RetirementHead head(JsonNode node, long revision) {
        return new RetirementHead(
                        RetirementHead.Stage.valueOf(Json.text(node, "stage")),
                        Json.number(node, "epoch"),
                        Json.number(node, "forgottenUpTo"),
                        Json.number(node, "completedUpTo"),
                        Json.number(node, "versionFloor"),
                        revision)
                .writtenAt(revision, revision + Json.number(node, "base"));
    }

    static ByteSequence encode(RetirementPlan plan) {
        ObjectNode node = Json.object();
        ObjectNode ended = node.putObject("ended");
        ObjectNode others = node.putObject("others");
        Set<ItemId> forgotten = Set.copyOf(plan.ended());
        plan.homes().forEach((key, home) -> (forgotten.contains(key) ? ended : others).put(key.key(), home.name()));
        plan.customers().forEach(node.putArray("customers")::add);
        return Json.bytes(node);
    }

    static RetirementPlan plan(Optional<KeyValue> found) {
        return found.map(stored -> Json.read(stored, RetirementCodec::plan)).orElse(RetirementPlan.NONE);
    }

    private static RetirementPlan plan(JsonNode node) {
        Map<ItemId, PartitionId> homes = homes(node.path("ended"));
        List<ItemId> ended = new ArrayList<>(homes.keySet());
        homes.putAll(homes(node.path("others")));
        return new RetirementPlan(
                homes,
                ended,
                Streams.stream(node.path("customers")).map(JsonNode::asText).toList());
    }

    private static Map<ItemId, PartitionId> homes(JsonNode node) {
        Map<ItemId, PartitionId> homes = new TreeMap<>();
        node.properties()
                .forEach(one -> homes.put(
                        ItemId.parse(one.getKey()),
                        new PartitionId(one.getValue().asText())));
        return homes;
    }
}
