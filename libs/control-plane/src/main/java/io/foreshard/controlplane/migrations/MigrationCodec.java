package io.foreshard.controlplane.migrations;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.KeyValue;
import io.foreshard.controlplane.client.Json;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.migration.MigrationRecord;
import io.foreshard.core.migration.MigrationState;
import io.foreshard.core.migration.Origin;
import io.foreshard.core.migration.ParkedRecord;
import io.foreshard.core.migration.StoredRecord;
import io.foreshard.core.migration.Trigger;
import io.foreshard.core.migration.Verdict;
import io.foreshard.schemas.upgrade.StoredMigrations;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/** Values of the migration records. Times are milliseconds since 1970. */
public final class MigrationCodec {

    private MigrationCodec() {}

    /** A value whose epoch is the create-revision that it is going to get, plus this base. */
    static ByteSequence encodeNew(MigrationRecord record, long epochBase) {
        return Json.bytes(tree(record).put("base", epochBase));
    }

    /** A value that contains its epoch, so that an epoch never changes. */
    static ByteSequence encode(MigrationRecord record, long epoch) {
        return Json.bytes(tree(record).put("epoch", epoch));
    }

    /** The value of a record with further fields, so that {@link #decode} reads it too. */
    static ByteSequence encode(ParkedRecord parked) {
        ObjectNode node = tree(parked.stored().record())
                .put("epoch", parked.stored().epoch())
                .put("bytes", parked.bytes())
                .put("roundTrips", parked.roundTrips());
        parked.pause().ifPresent(pause -> node.put("pauseNanos", pause.toNanos()));
        return Json.bytes(node);
    }

    static ParkedRecord decodeParked(KeyValue stored) {
        return Json.read(
                stored,
                node -> new ParkedRecord(
                        new StoredRecord(record(node), Json.number(node, "epoch"), stored.getModRevision()),
                        Json.number(node, "bytes"),
                        node.has("pauseNanos")
                                ? Optional.of(Duration.ofNanos(Json.number(node, "pauseNanos")))
                                : Optional.empty(),
                        Json.number(node, "roundTrips")));
    }

    private static ObjectNode tree(MigrationRecord record) {
        ObjectNode node = Json.object()
                .put("migration", record.migrationId())
                .put("item", record.item().key())
                .put("source", record.sourceHome().partition().name())
                .put("sourceEpoch", record.sourceHome().epoch())
                .put("target", record.target().name())
                .put("state", record.state().name())
                .put("claim", record.claim())
                .put("executor", record.executor())
                .put("finalVersion", record.finalVersion())
                .put("verdict", record.verdict().name())
                .put("createdAt", record.createdAt().toEpochMilli())
                .put("deadline", record.deadline().toEpochMilli())
                .put("stateSince", record.stateSince().toEpochMilli())
                .put("cause", record.cause())
                .put("dropsShadow", record.dropsShadow());
        record.predictedArrival().map(Instant::toEpochMilli).ifPresent(at -> node.put("predictedArrival", at));
        if (record.isOfCustomer()) {
            node.put("ofCustomer", true);
        }
        record.group().ifPresent(group -> node.put("group", group));
        record.reverses().ifPresent(reversed -> node.put("reverses", reversed));
        if (!record.origin().equals(Origin.UNKNOWN)) {
            node.put("trigger", record.origin().trigger())
                    .put("reason", record.origin().reason());
        }
        return node;
    }

    public static StoredRecord decode(KeyValue stored) {
        return Json.read(stored, node -> {
            long epoch = node.has("epoch")
                    ? Json.number(node, "epoch")
                    : stored.getCreateRevision() + Json.number(node, "base");
            return new StoredRecord(record(node), epoch, stored.getModRevision());
        });
    }

    /** Returns the value of a parked migration's entry in the queue of its old copy. */
    static ByteSequence encodeOldCopy(MigrationRecord record) {
        return Json.bytes(Json.object()
                .put("migration", record.migrationId())
                .put("trigger", record.origin().trigger()));
    }

    static Trigger triggerOfOldCopy(KeyValue stored) {
        return Trigger.named(Json.read(
                stored,
                node -> Json.optionalText(node, "trigger")
                        .orElseGet(() -> StoredMigrations.triggerOf("", Json.text(node, "migration")))));
    }

    private static MigrationRecord record(JsonNode node) {
        String trigger = Json.optionalText(node, "trigger").orElse("");
        boolean dropsShadow = node.path("dropsShadow").asBoolean();
        if (!node.has("dropsShadow")) {
            trigger = StoredMigrations.triggerOf(trigger, Json.text(node, "migration"));
            dropsShadow = StoredMigrations.dropsShadow(Json.text(node, "verdict"), Json.text(node, "cause"), "");
        }
        return new MigrationRecord(
                Json.text(node, "migration"),
                ItemId.parse(Json.text(node, "item")),
                new Home(new PartitionId(Json.text(node, "source")), Json.number(node, "sourceEpoch")),
                new PartitionId(Json.text(node, "target")),
                MigrationState.valueOf(Json.text(node, "state")),
                Json.number(node, "claim"),
                Json.text(node, "executor"),
                Json.number(node, "finalVersion"),
                Verdict.valueOf(Json.text(node, "verdict")),
                Json.instant(node, "createdAt"),
                Json.instant(node, "deadline"),
                Json.optionalInstant(node, "predictedArrival"),
                Json.instant(node, "stateSince"),
                Json.text(node, "cause"),
                Json.optionalText(node, "group"),
                Json.optionalText(node, "reverses"),
                new Origin(trigger, Json.optionalText(node, "reason").orElse("")),
                dropsShadow,
                node.path("ofCustomer").asBoolean());
    }
}
