package io.foreshard.flink.planner;

import static io.foreshard.flink.planner.PlacementHarness.MIDNIGHT;
import static io.foreshard.flink.planner.QueriesHarnessTest.run;
import static io.foreshard.flink.planner.QueriesHarnessTest.usedAtHome;
import static io.foreshard.flink.planner.QueriesHarnessTest.visit;
import static io.foreshard.schemas.QueryKind.EXPLAIN;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.foreshard.core.ItemId;
import io.foreshard.flink.TestCustomers;
import io.foreshard.flink.Turns;
import io.foreshard.schemas.MapScope;
import io.foreshard.schemas.MigrationEvent;
import io.foreshard.schemas.MigrationRequest;
import io.foreshard.schemas.MigrationState;
import io.foreshard.schemas.ShardMapChange;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A key that has moved to America with epoch 9, and is retired. The runs name its first home, which is in Europe and has epoch 3. */
class RetiredKeysHarnessTest {

    private static final ItemId CART = new ItemId(TestCustomers.treated("team"), "cart");
    private static final Instant RETIRED = MIDNIGHT.plus(Duration.ofDays(1));
    private static final PlannerRecord REMOVAL = PlannerRecord.of(ShardMapChange.newBuilder()
            .setScope(MapScope.ITEM)
            .setCustomerId(CART.customerId())
            .setItemId(CART.itemId())
            .setEpoch(0)
            .setRevision(12)
            .build());

    @Test
    void theMovesOfARetiredKeyLeaveNoState() throws Exception {
        try (PlacementHarness harness = visit(usedAtHome(Map.of(), CART), CART)) {
            MigrationRequest request = harness.requests().get(0);
            harness.read(TestCustomers.event(request, MigrationState.COMMITTED, 9, RETIRED));
            assertEquals(1, harness.ask(EXPLAIN, CART.customerId()).getMoves().size());

            harness.give(REMOVAL);

            assertEquals(0, harness.stateEntries());
        }
    }

    @Test
    void anAttemptThatFindsTheKeyEndedLeavesNoState() throws Exception {
        try (PlacementHarness harness = visit(usedAtHome(Map.of(), CART), CART)) {
            MigrationRequest request = harness.requests().get(0);
            harness.give(REMOVAL);

            harness.read(MigrationEvent.newBuilder(TestCustomers.event(request, MigrationState.ABORTED, 9, RETIRED))
                    .setTrigger("RUN")
                    .setCause("NOTHING_TO_MOVE")
                    .build());

            assertEquals(0, harness.stateEntries());
        }
    }

    @Test
    void aLateScoreDoesNotKeepTheNextLifeAtTheOldHome() throws Exception {
        try (PlacementHarness harness = PlacementHarness.open(Map.of()).reach(RETIRED)) {
            harness.give(REMOVAL).read(Turns.score(CART, "us-east-1", 9, RETIRED));

            assertEquals("us-east", homeAfterUse(harness, Duration.ofHours(1)), "the analyzer may still lag");
            assertEquals("eu-west", homeAfterUse(harness, Duration.ofHours(3)));
        }
    }

    @Test
    void oldRunsDoNotUndoAHomeThatTheJobHasLearnedWhileItCaughtUp() throws Exception {
        try (PlacementHarness harness = PlacementHarness.open(Map.of()).clock(RETIRED)) {
            harness.watermark(MIDNIGHT).read(Turns.score(CART, "us-east-1", 9, MIDNIGHT));

            harness.give(run(CART, "eu-west", RETIRED.minus(Duration.ofHours(5)), 1));

            assertEquals("us-east", home(harness));
        }
    }

    private static String homeAfterUse(PlacementHarness harness, Duration sinceRetirement) throws Exception {
        Instant time = RETIRED.plus(sinceRetirement);
        return home(harness.reach(time).give(run(CART, "eu-west", time, 1)));
    }

    private static String home(PlacementHarness harness) throws Exception {
        return harness.ask(EXPLAIN, CART.customerId()).getPlacements().get(0).getHomeRegion();
    }
}
