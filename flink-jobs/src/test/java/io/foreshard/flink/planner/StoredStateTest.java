package io.foreshard.flink.planner;

import static io.foreshard.flink.planner.PlacementHarness.MIDNIGHT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.ItemId;
import io.foreshard.core.placement.Population;
import io.foreshard.core.savepoint.OldPopulations;
import io.foreshard.flink.OldEntries;
import io.foreshard.flink.TestCustomers;
import io.foreshard.schemas.MigrationRequest;
import io.foreshard.schemas.MigrationState;
import io.foreshard.schemas.PlacementPolicy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.flink.runtime.checkpoint.OperatorSubtaskState;
import org.apache.flink.streaming.util.OperatorSnapshotUtil;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * The planner continues from the state of each version that was released. {@code -Dforeshard.state.store=NAME} writes that of the
 * present version.
 */
class StoredStateTest {

    private static final Path FOLDER = Path.of("src/test/resources/state/planner");
    private static final String STORE = "foreshard.state.store";
    private static final String PLACEMENT = "-placement.snapshot";
    private static final String ADMISSION = "-admission.snapshot";
    private static final Map<String, Object> DEFAULTS = Map.of();
    private static final long EPOCH = 3;
    private static final ItemId DOC = new ItemId(TestCustomers.treated("team"), "doc");
    private static final Duration LEARNED = Duration.ofDays(12);
    private static final MigrationRequest OUT = AdmissionFunctionHarnessTest.request("out", 9);

    private static List<OperatorSubtaskState> stored(String kind) throws Exception {
        try (Stream<Path> files = Files.list(FOLDER)) {
            List<Path> found = files.filter(file -> file.toString().endsWith(kind))
                    .sorted()
                    .toList();
            assertFalse(found.isEmpty());
            List<OperatorSubtaskState> states = new java.util.ArrayList<>();
            for (Path file : found) {
                states.add(OperatorSnapshotUtil.readStateHandle(file.toString()));
            }
            return states;
        }
    }

    /** What was learnt of the item's turns in twelve days leads to requests on the next one, and the policy is kept. */
    @Test
    void whatWasLearntIsContinuedFrom() throws Exception {
        for (OperatorSubtaskState state : stored(PLACEMENT)) {
            try (PlacementHarness harness = PlacementHarness.restore(DEFAULTS, state)) {
                assertTrue(harness.timers() > 0, "without a timer, the item would never be woken");
                harness.reach(MIDNIGHT.minus(Duration.ofMillis(1)))
                        .turns(List.of(DOC), "eu-west-1", EPOCH, MIDNIGHT, MIDNIGHT.plus(Duration.ofDays(1)));
                List<String> asked = harness.requests().stream()
                        .map(request -> request.getCustomerId() + ":" + request.getItemId() + " "
                                + request.getSourcePartition() + "@" + request.getExpectedEpoch() + " to "
                                + request.getTargetPartition())
                        .distinct()
                        .toList();
                assertEquals(List.of(DOC + " eu-west-1@" + EPOCH + " to us-east-1"), asked);
            }
        }
    }

    @Test
    void whatWaitedForCreditsIsAdmittedWhenTheyComeBack() throws Exception {
        for (OperatorSubtaskState state : stored(ADMISSION)) {
            try (var harness = new AdmissionFunctionHarnessTest.Harness(AdmissionFunctionHarnessTest.TWO_CREDITS)
                    .restored(state)) {
                harness.clock(MIDNIGHT.plusSeconds(5));
                assertEquals(List.of(), harness.admitted());
                harness.hear(OUT, MigrationState.ABORTED).clock(MIDNIGHT.plusSeconds(6));
                assertEquals(List.of("waiting"), harness.admitted());
            }
        }
    }

    @Test
    void anOldItemLosesNothingInItsConversion() throws Exception {
        OldEntries.assertReadAsByRelease06(
                "planned",
                bytes -> new PlannedItemSerializer().fromBytes(bytes).open().toBytes());
    }

    @Test
    void anOldPopulationLosesNothingInItsConversion() throws Exception {
        OldEntries.assertReadAsByRelease06(
                "population",
                bytes -> Population.fromBytes(OldPopulations.toPresent(bytes)).toBytes());
    }

    /** Run with the property to keep the state of today under the name that it gives. */
    @BeforeAll
    static void storeIfAskedTo() throws Exception {
        String name = System.getProperty(STORE);
        if (name != null) {
            store(Files.createDirectories(FOLDER).resolve("planner-" + name));
        }
    }

    private static void store(Path version) throws Exception {
        try (PlacementHarness harness = PlacementHarness.open(DEFAULTS)) {
            Instant begin = MIDNIGHT.minus(LEARNED);
            harness.demand(PlannerRecord.of(PlacementPolicy.newBuilder()
                            .setId("no asia")
                            .setAllowedRegions(List.of("eu-west", "us-east"))
                            .build()))
                    .turns(List.of(DOC), "eu-west-1", EPOCH, begin, MIDNIGHT);
            OperatorSnapshotUtil.writeStateHandle(harness.snapshot(), version + PLACEMENT);
        }
        try (var harness = new AdmissionFunctionHarnessTest.Harness(AdmissionFunctionHarnessTest.TWO_CREDITS).open()) {
            harness.offer(OUT, AdmissionFunctionHarnessTest.request("out too", 8))
                    .clock(MIDNIGHT.plusSeconds(1));
            harness.offer(AdmissionFunctionHarnessTest.request("waiting", 5));
            OperatorSnapshotUtil.writeStateHandle(harness.snapshot(), version + ADMISSION);
        }
    }
}
