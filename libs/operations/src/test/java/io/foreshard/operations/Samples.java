package io.foreshard.operations;

import io.foreshard.configuration.document.ConfigurationDocument;
import io.foreshard.controlplane.controls.ControlEntry;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.Region;
import io.foreshard.core.migration.MigrationRecord;
import io.foreshard.core.migration.Origin;
import io.foreshard.operations.actions.Control;
import io.foreshard.operations.actions.Controls;
import io.foreshard.schemas.MigrationEvent;
import io.foreshard.schemas.MigrationState;
import io.foreshard.schemas.moves.OutcomeRules;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/** A deployment with the partitions eu-1 and us-1, and records of it. */
public final class Samples {

    public static final Instant NOW = Instant.parse("2026-03-01T12:00:00Z");
    public static final PartitionId EU = new PartitionId("eu-1");
    static final PartitionId US = new PartitionId("us-1");

    private Samples() {}

    /** Nothing listens on these ports, and unit tests do not connect. */
    public static ConfigurationDocument document() {
        ConfigurationDocument document = ConfigurationDocument.empty(Path.of("."))
                .set("regions", List.of("eu", "us"))
                .set("roundTrips.eu.us", Duration.ofMillis(80))
                .set("kafka.bootstrapServers", List.of("127.0.0.1:1"))
                .set("etcd.endpoints", List.of("127.0.0.1:2"))
                .set("controlGroup.share", 0);
        int port = 3;
        for (String region : List.of("eu", "us")) {
            document.set("partitions." + region + "-1.region", region)
                    .set("partitions." + region + "-1.kind", "redis")
                    .set("partitions." + region + "-1.host", "127.0.0.1")
                    .set("partitions." + region + "-1.port", port++);
        }
        return document;
    }

    public static Servers servers(ConfigurationDocument document) {
        return new Servers(document.toConfiguration(Map.of()), new Region("eu"));
    }

    /** Returns an event of the move of CUSTOMER:cart from eu-1 to us-1, whose id is m-CUSTOMER. */
    public static MigrationEvent.Builder event(String customer, MigrationState state, Instant time) {
        return MigrationEvent.newBuilder()
                .setId(customer + "/" + state)
                .setMigrationId("m-" + customer)
                .setCustomerId(customer)
                .setItemId("cart")
                .setSourcePartition(EU.name())
                .setTargetPartition(US.name())
                .setFromState("")
                .setState(state)
                .setOutcome(OutcomeRules.outcomeOf(state))
                .setCause("PROCEEDED")
                .setEpoch(7)
                .setClaim(1)
                .setExecutor("executor-1")
                .setTimestamp(time.toEpochMilli())
                .setEventTime(time.toEpochMilli());
    }

    /** Returns the record of the same move. Its deadline is three hours after the time. */
    public static MigrationRecord record(
            String customer,
            io.foreshard.core.migration.MigrationState state,
            io.foreshard.core.migration.Verdict verdict,
            Instant since) {
        return new MigrationRecord(
                "m-" + customer,
                new ItemId(customer, "cart"),
                new Home(EU, 3),
                US,
                state,
                1,
                "executor-1",
                0,
                verdict,
                since,
                since.plus(Duration.ofHours(3)),
                Optional.empty(),
                since,
                "PROCEEDED",
                Optional.empty(),
                Optional.empty(),
                new Origin("RUN", "a run of 3 from us"));
    }

    public static Control control(ControlEntry.Kind kind, String subject) {
        return Controls.describe(
                new ControlEntry(
                        kind,
                        subject,
                        Optional.empty(),
                        "audit",
                        Optional.of("ann"),
                        Optional.of(NOW.minusSeconds(600)),
                        OptionalLong.empty()),
                NOW);
    }
}
