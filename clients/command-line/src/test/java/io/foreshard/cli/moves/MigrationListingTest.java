package io.foreshard.cli.moves;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.controlplane.controls.OperatorControls;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.Region;
import io.foreshard.core.Topology;
import io.foreshard.core.migration.MigrationRecord;
import io.foreshard.core.migration.MigrationState;
import io.foreshard.core.migration.Origin;
import io.foreshard.core.migration.StoredRecord;
import io.foreshard.core.migration.Verdict;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class MigrationListingTest {

    private static final Instant NOW = Instant.parse("2026-03-01T12:00:00Z");
    private static final Region EU = new Region("eu");
    private static final Region US = new Region("us");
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
        Topology topology = new Topology(
                List.of(EU, US), Map.of(EU, Map.of(US, Duration.ofMillis(80))), Map.of(EU_1, EU, US_1, US));
        OperatorControls controls = new OperatorControls(
                false, Map.of(), Map.of(), Map.of(HELD, "a test"), Map.of(), Set.of(), Set.of(), Map.of(), false);
        return new MigrationListing(
                topology,
                controls,
                Map.of("m-stuck", "the old copy in eu-1 cannot be deleted: no right"),
                Map.of("m-young", "a run of 3 from us"),
                NOW);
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
