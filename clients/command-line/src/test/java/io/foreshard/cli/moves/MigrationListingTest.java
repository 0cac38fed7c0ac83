package io.foreshard.cli.moves;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.configuration.document.ConfigurationDocument;
import io.foreshard.controlplane.controls.ControlEntry;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.Region;
import io.foreshard.core.migration.MigrationRecord;
import io.foreshard.core.migration.MigrationState;
import io.foreshard.core.migration.Origin;
import io.foreshard.core.migration.StoredRecord;
import io.foreshard.core.migration.Verdict;
import io.foreshard.operations.Servers;
import io.foreshard.operations.actions.Control;
import io.foreshard.operations.actions.Controls;
import io.foreshard.operations.moves.MovesUnderWay;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class MigrationListingTest {

    private static final Instant NOW = Instant.parse("2026-03-01T12:00:00Z");
    private static final Region EU = new Region("eu");
    private static final PartitionId EU_1 = new PartitionId("eu-1");
    private static final PartitionId US_1 = new PartitionId("us-1");
    private static final ItemId HELD = new ItemId("held", "x\ny");

    private static StoredRecord stored(ItemId item, MigrationState state, int minutes) {
        Instant since = NOW.minus(Duration.ofMinutes(minutes));
        MigrationRecord record = new MigrationRecord(
                "m-" + item.customerId(),
                item,
                new Home(EU_1, 3),
                US_1,
                state,
                1,
                "executor-1",
                0,
                Verdict.CONFIDENT,
                since,
                NOW,
                Optional.empty(),
                since,
                "REQUESTED",
                Optional.empty(),
                Optional.empty(),
                Origin.UNKNOWN);
        return new StoredRecord(record, 9, 9);
    }

    private static MigrationListing table() {
        ConfigurationDocument document = ConfigurationDocument.empty(Path.of("."))
                .set("regions", List.of("eu", "us"))
                .set("roundTrips.eu.us", Duration.ofMillis(80))
                .set("kafka.bootstrapServers", List.of("127.0.0.1:1"))
                .set("etcd.endpoints", List.of("127.0.0.1:2"));
        Map.of("eu", 3, "us", 4)
                .forEach((region, port) -> document.set("partitions." + region + "-1.region", region)
                        .set("partitions." + region + "-1.kind", "redis")
                        .set("partitions." + region + "-1.host", "127.0.0.1")
                        .set("partitions." + region + "-1.port", port));
        Controls controls = new Controls(List.of(
                control(ControlEntry.Kind.PAUSE_ITEM, "paused:a"),
                control(ControlEntry.Kind.PAUSE_ITEM, HELD.key()),
                control(ControlEntry.Kind.HOLD, HELD.key()),
                control(ControlEntry.Kind.HOLD, "whole:*")));
        MovesUnderWay underWay = new MovesUnderWay(
                new Servers(document.toConfiguration(Map.of()), EU),
                controls,
                Map.of("m-stuck", "the old copy in eu-1 cannot be deleted: no right"),
                true,
                NOW);
        return new MigrationListing(underWay, Map.of("m-young", "a run of 3 from us"));
    }

    private static Control control(ControlEntry.Kind kind, String subject) {
        return new Control(kind, subject, null, null, null, "a test", "", null);
    }

    @Test
    void theHoldOfACustomerIsTheObstacleOfItsItems() {
        List<String> lines = table().lines(List.of(
                stored(new ItemId("whole", "a"), MigrationState.READY, 3),
                stored(new ItemId("paused", "a"), MigrationState.READY, 2)));

        assertTrue(lines.get(0).endsWith("\tfor 3 min, held: a test"), lines.get(0));
        assertTrue(lines.get(1).endsWith("\tfor 2 min, paused"), lines.get(1));
    }

    @Test
    void whatWaitsComesBeforeWhatIsOverAndSaysWhatItWaitsFor() {
        List<String> lines = table().lines(List.of(
                stored(new ItemId("moved", "a"), MigrationState.COOLDOWN, 29),
                stored(new ItemId("young", "a"), MigrationState.REGISTERED, 0),
                stored(HELD, MigrationState.REGISTERED, 23)));
        assertEquals(
                List.of("held:x\\u000ay", "young:a", "moved:a"),
                lines.stream()
                        .map(line -> line.substring(0, line.indexOf('\t')))
                        .toList());
        assertTrue(lines.get(0).endsWith("\tfor 23 min, held: a test"), lines.get(0));
        assertTrue(lines.get(1).endsWith("\tfor 0 s, a run of 3 from us"), lines.get(1));
    }

    @Test
    void aBlockedCleanUpComesBeforeCooldownsAndNamesItsObstacle() {
        List<String> lines = table().lines(List.of(
                stored(new ItemId("moved", "a"), MigrationState.COOLDOWN, 29),
                stored(new ItemId("stuck", "a"), MigrationState.COOLDOWN, 7)));
        assertTrue(
                lines.get(0).endsWith("\tfor 7 min, blocked: the old copy in eu-1 cannot be deleted: no right"),
                lines.get(0));
    }

    @Test
    void programsGetTheFieldsByName() {
        String json = table().json(List.of(stored(HELD, MigrationState.REGISTERED, 23)));
        assertTrue(json.contains("\"item\" : \"held:x\\ny\""), json);
        assertTrue(json.contains("\"obstacle\" : \"held: a test\""), json);
    }
}
