package io.foreshard.flink.planner;

import static io.foreshard.flink.planner.PlacementHarness.MIDNIGHT;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.foreshard.core.ItemId;
import io.foreshard.flink.TestCustomers;
import io.foreshard.schemas.LedgerEntry;
import io.foreshard.schemas.LedgerKind;
import io.foreshard.schemas.MigrationRequest;
import io.foreshard.schemas.PartitionStatus;
import io.foreshard.schemas.PlacementPolicy;
import io.foreshard.schemas.QueryKind;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.apache.flink.runtime.checkpoint.OperatorSubtaskState;
import org.apache.flink.streaming.util.OperatorSnapshotUtil;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Advice is written once, and holds up neither other decisions nor the move itself. */
class AdviceHarnessTest {

    private static final Map<String, Object> ADVISE = Map.of("planner.mode", "advise", "planner.cooldown", "1h");
    private static final Map<String, Object> ACT = Map.of("planner.cooldown", "1h");
    private static final ItemId DOC = new ItemId(TestCustomers.treated("team"), "doc");
    private static final Instant VISIT = MIDNIGHT.plusSeconds(600);

    /** This is the state of {@link #visited} with {@link #ADVISE}, in the format of release 0.4. */
    private static final String PENDING_ADVICE = "src/test/resources/state/planner/planner-0.4-advice.snapshot";

    private static PlacementHarness visited(Map<String, Object> settings) throws Exception {
        return QueriesHarnessTest.visit(QueriesHarnessTest.usedAtHome(settings, DOC), DOC);
    }

    private static OperatorSubtaskState savepoint(Map<String, Object> settings) throws Exception {
        try (PlacementHarness harness = visited(settings)) {
            return harness.snapshot();
        }
    }

    private static void use(PlacementHarness harness, String region, Instant start, int length) throws Exception {
        harness.reach(start.plusMillis(length)).give(QueriesHarnessTest.run(DOC, region, start, length));
    }

    private static List<String> advised(PlacementHarness harness) {
        return harness.ledger().stream()
                .filter(entry -> entry.getKind() == LedgerKind.ADVICE)
                .map(LedgerEntry::getRegion)
                .toList();
    }

    private static List<String> requested(PlacementHarness harness) {
        return harness.requests().stream()
                .map(MigrationRequest::getTargetPartition)
                .toList();
    }

    /** Sends a broadcast record that changes nothing, as the regular statuses of the partitions do. */
    private static PlacementHarness broadcast(PlacementHarness harness) throws Exception {
        return harness.demand(PlannerRecord.of(
                PlacementPolicy.newBuilder().setId("none").setDeleted(true).build()));
    }

    private static String cause(PlacementHarness harness) throws Exception {
        return harness.ask(QueryKind.EXPLAIN, DOC.customerId())
                .getPlacements()
                .get(0)
                .getCause();
    }

    private static void assertMovesOnceWithoutFurtherRecord(OperatorSubtaskState savepoint) throws Exception {
        try (PlacementHarness harness = PlacementHarness.restore(ACT, savepoint)) {
            assertEquals(List.of(), requested(broadcast(harness)), "event time has not begun");
            assertEquals("DUE", cause(harness));
            assertEquals(List.of("us-east-1"), requested(broadcast(harness.reach(VISIT.plusSeconds(30)))));
            assertEquals("MOVING", cause(harness));

            harness.give(QueriesHarnessTest.run(DOC, "us-east", VISIT, 64));
            assertEquals(List.of("us-east-1"), requested(harness));
        }
    }

    @Test
    void aRestartJustAfterTheSwitchLosesNoAdvice() throws Exception {
        try (PlacementHarness interrupted = PlacementHarness.restore(ACT, savepoint(ADVISE))) {
            assertMovesOnceWithoutFurtherRecord(interrupted.snapshot());
        }
    }

    @Test
    void anAdvisedItemMovesWhenThePlannerActs() throws Exception {
        assertMovesOnceWithoutFurtherRecord(savepoint(ADVISE));
    }

    @Test
    void manyAdvisedItemsMoveInStepsThatARestartContinues() throws Exception {
        Map<String, Object> advise = Map.of("planner.mode", "advise", "controlGroup.share", 0);
        Map<String, Object> act = Map.of("controlGroup.share", 0);
        Instant later = VISIT.plusSeconds(30);
        try (PlacementHarness advising = PlacementHarness.open(advise).reach(VISIT.plusSeconds(1))) {
            for (int customer = 0; customer < 1200; customer++) {
                advising.give(QueriesHarnessTest.run(new ItemId("team-" + customer, "doc"), "us-east", VISIT, 64));
            }
            assertEquals(1200, advised(advising).size());
            try (PlacementHarness acting = PlacementHarness.restore(act, advising.snapshot())) {
                assertEquals(1000, requested(broadcast(acting.reach(later))).size());
                try (PlacementHarness restarted = PlacementHarness.restore(act, acting.snapshot())) {
                    assertEquals(
                            200, requested(broadcast(restarted.reach(later))).size());
                }
            }
        }
    }

    @Test
    void anErasedCustomerLeavesNoAdviceBehind() throws Exception {
        try (PlacementHarness harness = visited(ADVISE)) {
            harness.ask(QueryKind.ERASE, DOC.customerId());
            assertEquals(0, harness.stateEntries());
        }
    }

    @Test
    void adviceThatAnEarlierReleaseLeftPendingBlocksNothing() throws Exception {
        assertMovesOnceWithoutFurtherRecord(OperatorSnapshotUtil.readStateHandle(PENDING_ADVICE));
    }

    @Test
    void aGrowingRunIsAdvisedOnceAlsoAcrossARestart() throws Exception {
        try (PlacementHarness harness = visited(ADVISE)) {
            use(harness, "us-east", VISIT, 8);
            assertEquals(List.of("us-east"), advised(harness));
            try (PlacementHarness restarted = PlacementHarness.restore(ADVISE, harness.snapshot())) {
                use(restarted, "us-east", VISIT, 64);
                assertEquals(List.of(), advised(restarted));
                assertEquals("ADVISING", cause(restarted));
            }
        }
    }

    @Test
    void adviceDoesNotHoldUpAdviceForAnotherRegion() throws Exception {
        try (PlacementHarness harness = visited(ADVISE)) {
            use(harness, "ap-south", VISIT.plusSeconds(60), 64);
            assertEquals(List.of("us-east", "ap-south"), advised(harness));
        }
    }

    @Test
    void anItemWhoseUserHasReturnedNeitherMovesNorIsSaidTo() throws Exception {
        try (PlacementHarness harness = visited(ADVISE)) {
            use(harness, "eu-west", VISIT.plusSeconds(60), 64);
            assertEquals("NO_DEMAND", cause(harness));
            try (PlacementHarness acting = PlacementHarness.restore(ACT, harness.snapshot())) {
                assertEquals(List.of(), requested(broadcast(acting.reach(VISIT.plusSeconds(120)))));
            }
        }
    }

    @Test
    void aRequestIsNotCalledAdviceAfterTheSwitchToAdvise() throws Exception {
        try (PlacementHarness harness = PlacementHarness.restore(ADVISE, savepoint(ACT))) {
            assertEquals("MOVING", cause(harness.reach(VISIT.plusSeconds(30))));
        }
    }

    private static Map<String, Object> withGroups() {
        return Map.of(
                "partitions.eu-west-1.kind",
                "postgres",
                "partitions.us-east-1.kind",
                "postgres",
                "tables.shop.key",
                "id",
                "tables.shop.tables",
                List.of("shops"),
                "tables.crm.key",
                "id",
                "tables.crm.tables",
                List.of("contacts"));
    }

    private static PlacementHarness status(
            PlacementHarness harness, String partition, long millis, String... unfollowed) throws Exception {
        return harness.demand(PlannerRecord.of(
                new PartitionStatus(partition, "eu-west", millis, true, 1L, 0L, 0L, 100L, false, List.of(unfollowed))));
    }

    /** A whole customer takes the rows of both groups along. */
    @ParameterizedTest
    @CsvSource({"shop, 1", "*, 0"})
    void rowsAreOnlyAdvisedUntilAnApplicationFollowsThem(String itemId, int movesWithShop) throws Exception {
        ItemId item = new ItemId(DOC.customerId(), itemId);
        Map<String, Object> settings = withGroups();
        try (PlacementHarness before = QueriesHarnessTest.usedAtHome(settings, item)) {
            before.reach(VISIT.plusSeconds(1)).give(QueriesHarnessTest.run(item, "us-east", VISIT, 64));
            assertEquals(List.of(), requested(before), "no executor has reported yet");
            status(status(before, "removed", 1, "shop", "crm"), "eu-west-1", 2, "shop", "crm");
            assertEquals(List.of(), requested(before));
            assertEquals(List.of("us-east"), advised(before));
            assertEquals("UNFOLLOWED", cause(before));

            try (PlacementHarness harness = PlacementHarness.restore(settings, before.snapshot())) {
                status(harness.reach(VISIT.plusSeconds(30)), "eu-west-1", 3, "crm");
                assertEquals(movesWithShop, requested(harness).size());
                status(harness, "eu-west-1", 4);
                assertEquals(List.of("us-east-1"), requested(harness));
                assertEquals(List.of(), advised(harness));
            }
        }
    }

    @Test
    void keysMoveBesideAnUnfollowedGroupAndTakeNoRowsAlong() throws Exception {
        try (PlacementHarness harness = QueriesHarnessTest.usedAtHome(withGroups(), DOC)) {
            ItemId rows = new ItemId(DOC.customerId(), "shop");
            harness.give(QueriesHarnessTest.run(rows, "eu-west", MIDNIGHT, 2));
            harness.reach(VISIT.plusSeconds(1)).give(QueriesHarnessTest.run(DOC, "us-east", VISIT, 64));
            assertEquals(
                    List.of("doc"),
                    harness.requests().stream().map(MigrationRequest::getItemId).toList());
            assertEquals(List.of(), advised(harness));

            harness.ask(QueryKind.ERASE, DOC.customerId());
            assertEquals(0, harness.stateEntries());
        }
    }

    @Test
    void theRuleThatFollowsTheLastAccessExplainsItsAdviceToo() throws Exception {
        try (PlacementHarness harness = visited(Map.of("planner.mode", "advise", "planner.policy", "follow-last"))) {
            assertEquals("ADVISING", cause(harness));
        }
    }
}
