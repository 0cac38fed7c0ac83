package io.foreshard.flink.planner;

import static io.foreshard.flink.TestConfiguration.AMERICA;
import static io.foreshard.flink.TestConfiguration.EUROPE;
import static io.foreshard.flink.planner.PlacementHarness.MIDNIGHT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.ItemId;
import io.foreshard.flink.TestCustomers;
import io.foreshard.flink.Turns;
import io.foreshard.schemas.AccessRun;
import io.foreshard.schemas.MigrationRequest;
import io.foreshard.schemas.MobilityScore;
import io.foreshard.schemas.PreviousRun;
import io.foreshard.schemas.QueryKind;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Items that only the region of their home uses cost little state, and are planned like any other once a second region comes. */
class ResidentItemsHarnessTest {
    static final String HOME = "eu-west-1";
    static final long EPOCH = 3;
    private static final ItemId ITEM = new ItemId(TestCustomers.treated("resident"), "cart");
    private static final List<Integer> RUN_LENGTHS = List.of(1, 2, 3, 5, 8, 13, 21, 34, 55, 89);
    private static final int HOURS = 100;
    private static final Instant LATER = hour(HOURS);

    private static Instant hour(int number) {
        return MIDNIGHT.plus(Duration.ofHours(number));
    }

    static PlannerRecord scoreAtHome(ItemId item, Instant windowEnd) {
        MobilityScore shared = Turns.score(item, HOME, EPOCH, windowEnd);
        return PlannerRecord.of(MobilityScore.newBuilder(shared)
                .setId("at home/" + windowEnd)
                .setScore(0)
                .setForecasts(shared.getForecasts().subList(0, 1))
                .build());
    }

    static AccessRun.Builder run(ItemId item, String region, Instant start, int length) {
        return AccessRun.newBuilder()
                .setId(item + "/" + region + "/" + length)
                .setCustomerId(item.customerId())
                .setItemId(item.itemId())
                .setRegion(region)
                .setStart(start.toEpochMilli())
                .setLastAccess(start.toEpochMilli())
                .setLength(length)
                .setHomePartition(HOME)
                .setHomeEpoch(EPOCH);
    }

    /** The item is used once per hour, and gets a score each time. */
    private static void useAtHome(PlacementHarness harness, ItemId item) throws Exception {
        for (int hour = 0; hour < HOURS; hour++) {
            harness.give(scoreAtHome(item, hour(hour)));
            if (RUN_LENGTHS.contains(hour + 1)) {
                harness.give(PlannerRecord.of(run(item, EUROPE, MIDNIGHT, hour + 1)
                        .setLastAccess(hour(hour).toEpochMilli())
                        .build()));
            }
        }
    }

    private static PlannerRecord finalScore(Instant windowEnd) {
        return PlannerRecord.of(MobilityScore.newBuilder(Turns.score(ITEM, HOME, EPOCH, windowEnd))
                .setId("end/" + windowEnd)
                .setScore(0)
                .setForecasts(List.of())
                .setAccesses(0)
                .build());
    }

    @Test
    void anItemThatHasEndedLeavesNothingUnlessItWasUsedSince() throws Exception {
        try (PlacementHarness harness = PlacementHarness.open(Map.of())) {
            harness.reach(hour(1))
                    .give(PlannerRecord.of(run(ITEM, EUROPE, hour(1), 1).build()));
            assertEquals(1, harness.give(finalScore(hour(1))).timers());

            harness.reach(hour(3)).give(finalScore(hour(3))).give(finalScore(hour(3)));
            assertEquals(0, harness.stateEntries());
            assertEquals(0, harness.timers());
        }
    }

    /** A repeat that is not recognized brings its removed item back. */
    @Test
    void eachOfTheLast64RecordsIsRecognizedWhenItIsRepeated() throws Exception {
        try (PlacementHarness harness = PlacementHarness.open(Map.of())) {
            harness.reach(MIDNIGHT).read(run(ITEM, EUROPE, MIDNIGHT, 1).build());
            ItemId removed = new ItemId(ITEM.customerId(), "removed");
            for (int length = 1; length <= 200; length++) {
                harness.read(run(removed, EUROPE, MIDNIGHT, length).build())
                        .read(PlacementFunctionHarnessTest.moved(removed, null, length));
                for (int repeated = Math.max(1, length - 63); repeated <= length; repeated++) {
                    harness.read(run(removed, EUROPE, MIDNIGHT, repeated).build());
                }
                assertEquals(
                        1, harness.ask(QueryKind.EXPLAIN, ITEM.customerId()).getItemCount(), "record " + length);
            }

            harness.read(run(removed, EUROPE, MIDNIGHT, 100).build());
            assertEquals(2, harness.ask(QueryKind.EXPLAIN, ITEM.customerId()).getItemCount(), "the memory is bounded");
        }
    }

    @Test
    void aResidentTakesLittleState() throws Exception {
        int customers = 100;
        try (PlacementHarness harness = PlacementHarness.open(Map.of())) {
            for (int customer = 0; customer < customers; customer++) {
                useAtHome(harness, new ItemId("customer-" + customer, "cart"));
            }
            long bytes =
                    harness.snapshot().getManagedKeyedState().iterator().next().getStateSize() / customers;
            assertTrue(bytes < 550, bytes + " bytes per customer");
        }
    }

    @Test
    void aResidentMovesWhenASecondRegionComesAfterARestore() throws Exception {
        try (PlacementHarness before = PlacementHarness.open(Map.of())) {
            useAtHome(before.reach(MIDNIGHT), ITEM);
            try (PlacementHarness harness = PlacementHarness.restore(Map.of(), before.snapshot())) {
                PreviousRun atHome = new PreviousRun(
                        EUROPE, MIDNIGHT.toEpochMilli(), hour(HOURS - 1).toEpochMilli(), (long) HOURS);
                harness.reach(LATER)
                        .give(PlannerRecord.of(Turns.score(ITEM, HOME, EPOCH, LATER)))
                        .give(PlannerRecord.of(run(ITEM, AMERICA, LATER, 50)
                                .setPrevious(atHome)
                                .build()));

                assertEquals(
                        List.of("us-east-1"),
                        harness.requests().stream()
                                .map(MigrationRequest::getTargetPartition)
                                .toList());
            }
        }
    }

    @Test
    void aRepeatedScoreFromItsTimeAsAResidentChangesNothing() throws Exception {
        try (PlacementHarness harness = PlacementHarness.open(Map.of())) {
            useAtHome(harness.reach(MIDNIGHT), ITEM);
            harness.reach(LATER).give(PlannerRecord.of(Turns.score(ITEM, HOME, EPOCH, LATER)));

            harness.give(scoreAtHome(ITEM, hour(HOURS - 1)));
            assertEquals(2.0 / 3, scoreOf(harness), 1e-9);

            // An analyzer that has lost its state knows only one region again, and is believed.
            harness.give(scoreAtHome(ITEM, hour(HOURS + 2)));
            assertEquals(0, scoreOf(harness));
        }
    }

    private static double scoreOf(PlacementHarness harness) throws Exception {
        return harness.ask(QueryKind.EXPLAIN, ITEM.customerId())
                .getPlacements()
                .get(0)
                .getScore();
    }
}
