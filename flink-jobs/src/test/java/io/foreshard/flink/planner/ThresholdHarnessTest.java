package io.foreshard.flink.planner;

import static io.foreshard.flink.planner.PlacementHarness.MIDNIGHT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.ItemId;
import io.foreshard.flink.TestCustomers;
import io.foreshard.flink.Turns;
import io.foreshard.schemas.AccessRun;
import io.foreshard.schemas.LedgerKind;
import io.foreshard.schemas.MigrationState;
import io.foreshard.schemas.PlacementPolicy;
import io.foreshard.schemas.QueryKind;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The policy threshold advises, is booked, and shares its savepoints with the adaptive policy. */
class ThresholdHarnessTest {

    private static final Map<String, Object> ADAPTIVE = Map.of();
    private static final Map<String, Object> THRESHOLD = Map.of("planner.policy", "threshold");
    private static final ItemId DOC = new ItemId(TestCustomers.treated("team"), "doc");
    private static final Instant VISIT = MIDNIGHT.plusSeconds(3600);
    private static final Instant RETURN = VISIT.plusSeconds(3600);

    private static PlacementHarness visited(Map<String, Object> settings) throws Exception {
        return visit(QueriesHarnessTest.usedAtHome(settings, DOC), "us-east", VISIT, "eu-west-1", 3);
    }

    private static PlacementHarness visit(
            PlacementHarness harness, String region, Instant start, String home, long epoch) throws Exception {
        AccessRun run =
                (AccessRun) QueriesHarnessTest.run(DOC, region, start, 13).value();
        return harness.reach(start.plusSeconds(1))
                .read(AccessRun.newBuilder(run)
                        .setHomePartition(home)
                        .setHomeEpoch(epoch)
                        .build())
                .read(Turns.score(DOC, home, epoch, start));
    }

    private static List<String> requested(PlacementHarness harness) {
        return harness.requests().stream()
                .map(request -> request.getVerdict() + " " + request.getTargetPartition())
                .toList();
    }

    private static String cause(PlacementHarness harness) throws Exception {
        return harness.ask(QueryKind.EXPLAIN, DOC.customerId())
                .getPlacements()
                .get(0)
                .getCause();
    }

    /** Moves the item to a visitor under one policy, and returns the requests for the visitor's return under the other. */
    private static List<String> returnAfterSwitch(Map<String, Object> before, Map<String, Object> after)
            throws Exception {
        try (PlacementHarness first = visited(before)) {
            first.read(TestCustomers.event(first.requests().get(0), MigrationState.COMMITTED, 4, VISIT.plusSeconds(2)));
            first.read(Turns.score(DOC, "us-east-1", 4, VISIT.plusSeconds(3)));
            assertTrue(
                    first.ledger().stream()
                            .anyMatch(entry -> entry.getRegion().equals("us-east") && entry.getPredictedMillis() > 0),
                    first.ledger()::toString);
            try (PlacementHarness second = PlacementHarness.restore(after, first.snapshot())) {
                assertEquals(List.of(), requested(second.reach(RETURN)), "the switch itself moves nothing");
                return requested(visit(second, "eu-west", RETURN, "us-east-1", 4));
            }
        }
    }

    @Test
    void itContinuesFromASavepointOfTheAdaptivePolicy() throws Exception {
        assertEquals(List.of("PROBATION eu-west-1"), returnAfterSwitch(ADAPTIVE, THRESHOLD));
    }

    @Test
    void theAdaptivePolicyContinuesFromItsSavepoint() throws Exception {
        assertEquals(List.of("CONFIDENT eu-west-1"), returnAfterSwitch(THRESHOLD, ADAPTIVE));
    }

    @Test
    void adviceIsWrittenOnceAndCarriedOutWhenThePlannerActs() throws Exception {
        try (PlacementHarness advising = visited(Map.of("planner.policy", "threshold", "planner.mode", "advise"))) {
            assertEquals(List.of(), requested(advising.reach(RETURN)));
            assertEquals("ADVISING", cause(advising));
            assertEquals(
                    1,
                    advising.ledger().stream()
                            .filter(entry -> entry.getKind() == LedgerKind.ADVICE)
                            .count());
            try (PlacementHarness acting = PlacementHarness.restore(THRESHOLD, advising.snapshot())) {
                acting.reach(RETURN.plusSeconds(1))
                        .demand(PlannerRecord.of(PlacementPolicy.newBuilder()
                                .setId("none")
                                .setDeleted(true)
                                .build()));
                assertEquals(List.of("PROBATION us-east-1"), requested(acting));
                assertEquals("PROBATION", cause(acting));
            }
        }
    }
}
