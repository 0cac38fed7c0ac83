package io.foreshard.flink.planner;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.flink.TestCustomers;
import io.foreshard.flink.analyzer.AnalysisHarness;
import io.foreshard.schemas.AccessEvent;
import io.foreshard.schemas.LedgerEntry;
import io.foreshard.schemas.MapScope;
import io.foreshard.schemas.MigrationEvent;
import io.foreshard.schemas.MigrationRequest;
import io.foreshard.schemas.MigrationState;
import io.foreshard.schemas.Operation;
import io.foreshard.schemas.QueryKind;
import io.foreshard.schemas.ServedBy;
import io.foreshard.schemas.codec.CopyHeader;
import io.foreshard.schemas.moves.OutcomeRules;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.apache.avro.specific.SpecificRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A settled key is read once from afar and then written there, so that one move has two requests. */
class ConfirmationHarnessTest {
    private static final String CUSTOMER = TestCustomers.treated("anna");

    private final AnalysisHarness analyzer = AnalysisHarness.open(Map.of());
    private PlacementHarness planner = PlacementHarness.open(Map.of());
    private final MigrationRequest probation;
    private final MigrationRequest confirmation;
    private long now = AnalysisHarness.START;

    ConfirmationHarnessTest() throws Exception {
        analyzer.map(MapScope.ITEM, CUSTOMER, "cart", "eu-west-1", 10);
        for (int hour = 0; hour < 50; hour++) {
            now += 3_600_000;
            access("eu-west", Operation.WRITE, ServedBy.LOCAL_HOME);
        }
        access("us-east", Operation.READ, ServedBy.REMOTE_HOME);
        probation = planner.takeRequests().get(0);
        confirmation = requestsAfterWrites().get(0);
        try (PlacementHarness stopped = planner) {
            planner = PlacementHarness.restore(Map.of(), stopped.snapshot());
        }
    }

    @AfterEach
    void close() {
        analyzer.close();
        planner.close();
    }

    @Test
    void theConfirmationNamesTheRequestInAFieldAndInTheIdThatRelease06Reads() {
        assertEquals(probation.getId(), confirmation.getConfirms());
        assertTrue(probation.getId().endsWith("-probation"), probation::getId);
        assertEquals(probation.getId() + "-confirmation", confirmation.getId());
    }

    @Test
    void theMoveIsBookedOnceWithItsPredictionAndExplainedWithoutARefusal() throws Exception {
        answer(confirmation, MigrationState.REFUSED, "MIGRATION_IN_PROGRESS");
        answer(probation, MigrationState.COMMITTED, "PROCEEDED");
        assertEquals(
                List.of(confirmation.getBenefitMillis()),
                planner.ledger().stream()
                        .filter(entry -> entry.getMoved() && !entry.getImposed())
                        .map(LedgerEntry::getPredictedMillis)
                        .toList());
        assertEquals(1, planner.ask(QueryKind.EXPLAIN, CUSTOMER).getMoves().size());
    }

    @Test
    void anAbortOfTheConfirmedMigrationEndsTheWait() throws Exception {
        answer(confirmation, MigrationState.REFUSED, "MIGRATION_IN_PROGRESS");
        assertEquals(List.of(), requestsAfterWrites());
        answer(probation, MigrationState.ABORTED, "STORE_FAILED");
        assertEquals(1, requestsAfterWrites().size());
    }

    @Test
    void aConfirmationAfterTheDropIsAMoveOfItsOwn() throws Exception {
        answer(probation, MigrationState.ABORTED, "DEADLINE");
        assertEquals(List.of(), requestsAfterWrites());
        answer(confirmation, MigrationState.ABORTED, "STORE_FAILED");
        assertEquals(1, requestsAfterWrites().size());
    }

    private void answer(MigrationRequest request, MigrationState state, String cause) throws Exception {
        planner.read(MigrationEvent.newBuilder(TestCustomers.event(request, state, 11, Instant.ofEpochMilli(now)))
                .setCause(cause)
                .setOutcome(OutcomeRules.outcomeOf(state, cause.equals("DEADLINE")))
                .setRedundant(state == MigrationState.REFUSED)
                .setVerdict(request.getVerdict().name())
                .build());
    }

    private List<MigrationRequest> requestsAfterWrites() throws Exception {
        for (int i = 0; i < 30; i++) {
            access("us-east", Operation.WRITE, ServedBy.REMOTE_HOME);
        }
        return planner.takeRequests();
    }

    private void access(String region, Operation operation, ServedBy tier) throws Exception {
        now += 1_000;
        planner.reach(Instant.ofEpochMilli(now));
        analyzer.clock(now)
                .access(
                        new AccessEvent(CUSTOMER, "cart", now, region, operation, 0L, null, tier),
                        operation == Operation.READ ? CopyHeader.KEPT : CopyHeader.NONE);
        for (SpecificRecord record : analyzer.takeRunsAndScores()) {
            planner.read(record);
        }
    }
}
