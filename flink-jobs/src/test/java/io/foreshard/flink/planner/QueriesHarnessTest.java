package io.foreshard.flink.planner;

import static io.foreshard.flink.planner.PlacementHarness.MIDNIGHT;
import static io.foreshard.schemas.QueryKind.ERASE;
import static io.foreshard.schemas.QueryKind.EXPLAIN;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.ItemId;
import io.foreshard.flink.TestCustomers;
import io.foreshard.flink.Turns;
import io.foreshard.flink.queries.ErasureMemory;
import io.foreshard.schemas.AccessRun;
import io.foreshard.schemas.CustomerQuery;
import io.foreshard.schemas.ItemStanding;
import io.foreshard.schemas.LedgerEntry;
import io.foreshard.schemas.LedgerKind;
import io.foreshard.schemas.MapScope;
import io.foreshard.schemas.MigrationEvent;
import io.foreshard.schemas.MigrationRequest;
import io.foreshard.schemas.MigrationState;
import io.foreshard.schemas.PartitionStatus;
import io.foreshard.schemas.PlacementPolicy;
import io.foreshard.schemas.ShardMapChange;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The planner tells why an item stays, for each cause that there is. It reports stays that go on, and forgets a customer that is erased. */
class QueriesHarnessTest {

    private static final Map<String, Object> DEFAULTS = Map.of();
    private static final ItemId DOC = new ItemId(TestCustomers.treated("team"), "doc");
    private static final Instant VISIT = MIDNIGHT.plusSeconds(600);

    /** A run of an item whose first home is in Europe, with one access per millisecond. */
    static PlannerRecord run(ItemId item, String region, Instant start, int length) {
        AccessRun any = Turns.of(item, "eu-west-1", 3, MIDNIGHT, MIDNIGHT.plusSeconds(3600))
                .get(0);
        return PlannerRecord.of(AccessRun.newBuilder(any)
                .setId("run-" + start + "-" + length)
                .setRegion(region)
                .setStart(start.toEpochMilli())
                .setLastAccess(start.toEpochMilli() + length - 1)
                .setLength(length)
                .setPrevious(null)
                .build());
    }

    static PlacementHarness usedAtHome(Map<String, Object> settings, ItemId item) throws Exception {
        return PlacementHarness.open(settings).reach(MIDNIGHT).give(run(item, "eu-west", MIDNIGHT, 1));
    }

    static PlacementHarness visit(PlacementHarness harness, ItemId item) throws Exception {
        return harness.reach(VISIT).give(run(item, "us-east", VISIT, 1));
    }

    private static ItemStanding standing(PlacementHarness harness, ItemId item) throws Exception {
        return harness.ask(EXPLAIN, item.customerId()).getPlacements().get(0);
    }

    private static ItemStanding afterVisit(Map<String, Object> settings) throws Exception {
        try (PlacementHarness harness = visit(usedAtHome(settings, DOC), DOC)) {
            return standing(harness, DOC);
        }
    }

    private static PlannerRecord outcome(MigrationRequest request, MigrationState state, Instant time) {
        return PlannerRecord.of(TestCustomers.event(request, state, 9, time));
    }

    @Test
    void anItemThatIsUsedAtHomeHasNoDemandElsewhere() throws Exception {
        try (PlacementHarness harness = usedAtHome(DEFAULTS, DOC)) {
            ItemStanding standing = standing(harness, DOC);

            assertEquals("NO_DEMAND", standing.getCause());
            assertEquals("eu-west", standing.getHomeRegion());
            assertEquals(0.02, standing.getScoreThreshold());
            assertNull(standing.getMovedAt());
        }
    }

    @Test
    void afterLostQueriesNoCustomerKeepsStateOrComesBackFromAnOldRun() throws Exception {
        try (PlacementHarness harness = visit(usedAtHome(DEFAULTS, DOC), DOC)) {
            harness.give(outcome(harness.requests().get(0), MigrationState.COMMITTED, VISIT));

            harness.demand(PlannerRecord.of(
                            new CustomerQuery("", ERASE, ErasureMemory.EVERYBODY, null, VISIT.toEpochMilli())))
                    .give(run(DOC, "eu-west", MIDNIGHT, 2));
            assertEquals(0, harness.stateEntries());

            Instant later = VISIT.plusSeconds(400 * 86_400);
            assertEquals(0, harness.reach(later).timers());
            assertEquals(
                    1,
                    harness.give(run(DOC, "eu-west", later, 1))
                            .ask(EXPLAIN, DOC.customerId())
                            .getItemCount());
        }
    }

    @Test
    void aRequestedMoveIsToldWithItsTarget() throws Exception {
        ItemStanding standing = afterVisit(DEFAULTS);

        assertEquals("MOVING", standing.getCause());
        assertEquals("us-east", standing.getWantedRegion());
    }

    @Test
    void aScoreBelowTheThresholdIsToldBesideIt() throws Exception {
        ItemStanding standing = afterVisit(Map.of("planner.scoreHigh", 0.9));

        assertEquals("SCORE", standing.getCause());
        assertTrue(standing.getReason().endsWith("is below the threshold 0.9"), standing::getReason);
    }

    @Test
    void aPlannerThatOnlyAdvisesSaysSo() throws Exception {
        assertEquals("ADVISING", afterVisit(Map.of("planner.mode", "advise")).getCause());
    }

    @Test
    void oneAccessIsNotEnoughForAnExpensiveMove() throws Exception {
        ItemStanding standing = afterVisit(Map.of("planner.moveCostRoundTrips", 300));

        assertEquals("PATIENCE", standing.getCause(), standing::getReason);
    }

    @Test
    void theControlGroupIsToldWithAndWithoutDemandFromAfar() throws Exception {
        ItemId control = new ItemId(TestCustomers.control("control"), "doc");
        try (PlacementHarness harness = usedAtHome(DEFAULTS, control)) {
            assertEquals("CONTROL_GROUP", standing(harness, control).getCause());
            assertEquals(
                    "CONTROL_GROUP", standing(visit(harness, control), control).getCause());
        }
    }

    @Test
    void aPolicyIsNamedAndItsRemovalMakesTheMoveDue() throws Exception {
        PlacementPolicy.Builder europe =
                PlacementPolicy.newBuilder().setId("europe").setAllowedRegions(List.of("eu-west"));
        try (PlacementHarness harness =
                visit(usedAtHome(DEFAULTS, DOC).demand(PlannerRecord.of(europe.build())), DOC)) {
            ItemStanding standing = standing(harness, DOC);
            assertEquals("POLICY", standing.getCause());
            assertEquals("policy europe does not allow the data in us-east", standing.getReason());

            harness.demand(PlannerRecord.of(europe.setDeleted(true).build()));
            assertEquals("DUE", standing(harness, DOC).getCause());
            assertEquals(List.of(), harness.requests(), "asking must not move it");
        }
    }

    @Test
    void aRegionWhosePartitionDrainsHasNoRoom() throws Exception {
        PartitionStatus draining =
                new PartitionStatus("us-east-1", "us-east", 0L, true, 1L, 0L, 100L, 100L, true, null);
        try (PlacementHarness harness = visit(usedAtHome(DEFAULTS, DOC).demand(PlannerRecord.of(draining)), DOC)) {
            assertEquals("NO_ROOM", standing(harness, DOC).getCause());
        }
    }

    @Test
    void anOldRunIsToldAsCatchingUp() throws Exception {
        try (PlacementHarness harness = usedAtHome(DEFAULTS, DOC)) {
            harness.clock(MIDNIGHT.plus(Duration.ofDays(1))).give(run(DOC, "us-east", VISIT, 1));

            assertEquals("CATCHING_UP", standing(harness, DOC).getCause());
        }
    }

    @Test
    void aCooldownAndTheWaitAfterAFailureAreToldWithTheirEnds() throws Exception {
        Map<String, Object> cooling = Map.of("planner.cooldown", "1h");
        try (PlacementHarness moved = visit(usedAtHome(cooling, DOC), DOC);
                PlacementHarness failed = visit(usedAtHome(cooling, DOC), DOC)) {
            Instant back = VISIT.plusSeconds(60);
            moved.reach(back)
                    .give(outcome(moved.requests().get(0), MigrationState.COMMITTED, back))
                    .give(run(DOC, "eu-west", back, 1));
            failed.reach(back).give(outcome(failed.requests().get(0), MigrationState.ABORTED, back));

            ItemStanding cooldown = standing(moved, DOC);
            ItemStanding retry = standing(failed, DOC);
            assertEquals(List.of("COOLDOWN", "RETRY"), List.of(cooldown.getCause(), retry.getCause()));
            assertEquals(back.toEpochMilli(), cooldown.getMovedAt());
            assertEquals(back.plusSeconds(3600).toEpochMilli(), cooldown.getUntil());
            assertEquals(back.plusSeconds(3600).toEpochMilli(), retry.getUntil());
        }
    }

    @Test
    void aMoveThatFoundNoDataIsNotRepeatedAtOnce() throws Exception {
        try (PlacementHarness empty = visit(usedAtHome(DEFAULTS, DOC), DOC);
                PlacementHarness failed = visit(usedAtHome(DEFAULTS, DOC), DOC)) {
            MigrationEvent aborted = TestCustomers.event(empty.requests().get(0), MigrationState.ABORTED, 9, VISIT);
            failed.give(PlannerRecord.of(aborted));
            empty.give(PlannerRecord.of(MigrationEvent.newBuilder(aborted)
                    .setCause("NOTHING_TO_MOVE")
                    .build()));

            assertEquals(2, failed.reach(VISIT.plusSeconds(60)).requests().size());
            assertEquals(1, empty.reach(VISIT.plusSeconds(60)).requests().size());
        }
    }

    @Test
    void askingChangesNoDecision() throws Exception {
        try (PlacementHarness asked = PlacementHarness.open(DEFAULTS);
                PlacementHarness quiet = PlacementHarness.open(DEFAULTS)) {
            for (int hours = 0; hours < 24 * 6; hours += 8) {
                Instant from = MIDNIGHT.plus(Duration.ofHours(hours));
                quiet.turns(List.of(DOC), "eu-west-1", 3, from, from.plus(Turns.TURN));
                asked.turns(List.of(DOC), "eu-west-1", 3, from, from.plus(Turns.TURN))
                        .ask(EXPLAIN, DOC.customerId());
            }
            assertFalse(quiet.requests().isEmpty());
            assertEquals(quiet.requests(), asked.requests());
            assertEquals(quiet.ledger(), asked.ledger());
        }
    }

    @Test
    void manyRefusalsDoNotPushOutTheLastMove() throws Exception {
        try (PlacementHarness harness = visit(usedAtHome(DEFAULTS, DOC), DOC)) {
            MigrationRequest request = harness.requests().get(0);
            harness.give(outcome(request, MigrationState.COMMITTED, VISIT));
            for (int i = 1; i <= 15; i++) {
                MigrationRequest another =
                        MigrationRequest.newBuilder(request).setId("r" + i).build();
                harness.give(outcome(another, MigrationState.REFUSED, VISIT.plusSeconds(i)));
            }
            List<String> told = harness.ask(EXPLAIN, DOC.customerId()).getMoves().stream()
                    .map(MigrationEvent::getMigrationId)
                    .toList();

            assertEquals(request.getId(), told.get(0));
            assertEquals(IntStream.rangeClosed(7, 15).mapToObj(i -> "r" + i).toList(), told.subList(1, told.size()));
        }
    }

    @Test
    void anErasedCustomerLeavesNoStateUntilItIsUsedAgain() throws Exception {
        try (PlacementHarness harness = visit(usedAtHome(DEFAULTS, DOC), DOC)) {
            MigrationRequest request = harness.requests().get(0);
            Instant erased = VISIT.plusSeconds(10);
            harness.give(outcome(request, MigrationState.COMMITTED, VISIT))
                    .reach(erased)
                    .ask(ERASE, DOC.customerId());
            harness.give(run(DOC, "us-east", VISIT, 4))
                    .give(PlannerRecord.of(Turns.score(DOC, "eu-west-1", 3, erased.plusSeconds(1))))
                    .give(outcome(request, MigrationState.ABORTED, erased.plusSeconds(1)));
            assertEquals(0, harness.stateEntries());
            assertEquals(0, harness.timers());

            harness.give(run(DOC, "eu-west", erased.plusSeconds(2), 1));
            assertEquals(1, harness.ask(EXPLAIN, DOC.customerId()).getItemCount());
        }
    }

    @Test
    void onlyTheLatestHundredThousandErasuresAreRememberedAlsoAfterARestore() throws Exception {
        ItemId second = new ItemId("second", "doc");
        try (PlacementHarness before = PlacementHarness.open(DEFAULTS)) {
            var unused = before.reach(VISIT).ask(ERASE, DOC.customerId());
            unused = before.reach(VISIT.plusSeconds(1)).ask(ERASE, second.customerId());
            long later = VISIT.plusSeconds(2).toEpochMilli();
            before.reach(Instant.ofEpochMilli(later));
            for (int i = 0; i < 99_998; i++) {
                before.give(PlannerRecord.of(new CustomerQuery("query", ERASE, "other-" + i, null, later)));
            }
            try (PlacementHarness harness = PlacementHarness.restore(DEFAULTS, before.snapshot())) {
                unused = harness.reach(VISIT.plusSeconds(3)).ask(ERASE, "one-too-many");
                harness.give(run(DOC, "eu-west", MIDNIGHT, 1)).give(run(second, "eu-west", MIDNIGHT, 1));

                assertEquals(1, harness.ask(EXPLAIN, DOC.customerId()).getItemCount());
                assertEquals(0, harness.ask(EXPLAIN, second.customerId()).getItemCount());
            }
        }
    }

    @Test
    void theLedgerHasAMoveAtOnceAndItsStayWheneverTheAccessesHaveDoubled() throws Exception {
        try (PlacementHarness harness = visit(usedAtHome(DEFAULTS, DOC), DOC)) {
            harness.give(outcome(harness.requests().get(0), MigrationState.COMMITTED, VISIT));
            for (int length = 2; length <= 10; length++) {
                harness.give(run(DOC, "us-east", VISIT, length));
            }
            List<LedgerEntry> open = openStaysInAmerica(harness);

            assertEquals(
                    List.of(0L, 1L, 2L, 4L, 8L),
                    open.stream().map(LedgerEntry::getAccesses).toList());
            assertTrue(open.stream().allMatch(entry -> entry.getMoved() && !entry.getImposed()), open::toString);
        }
    }

    @Test
    void theLedgerMarksAMoveThatThePlannerDidNotAskFor() throws Exception {
        try (PlacementHarness asking = visit(usedAtHome(DEFAULTS, DOC), DOC);
                PlacementHarness harness = usedAtHome(DEFAULTS, DOC)) {
            harness.give(outcome(asking.requests().get(0), MigrationState.COMMITTED, VISIT));

            assertTrue(openStaysInAmerica(harness).get(0).getImposed());
        }
    }

    @ParameterizedTest
    @CsvSource({"RUN, false", "OPERATOR, true"})
    void anItemThatMovesWithItsCustomerIsBookedByWhoHasAskedForThat(String trigger, boolean imposed) throws Exception {
        try (PlacementHarness asking = visit(usedAtHome(DEFAULTS, DOC), DOC);
                PlacementHarness harness = usedAtHome(DEFAULTS, DOC)) {
            MigrationEvent commit = (MigrationEvent) outcome(asking.requests().get(0), MigrationState.COMMITTED, VISIT)
                    .value();
            harness.give(PlannerRecord.of(MigrationEvent.newBuilder(commit)
                    .setMigrationId("whole/1")
                    .setGroup("whole")
                    .setTrigger(trigger)
                    .build()));

            assertEquals(imposed, openStaysInAmerica(harness).get(0).getImposed());
        }
    }

    @Test
    void aCustomerIsNotRequestedAgainIfTheEndOfItsMoveOvertakesTheMap() throws Exception {
        ItemId customer = new ItemId(DOC.customerId(), ItemId.WHOLE_CUSTOMER);
        try (PlacementHarness harness = visit(usedAtHome(DEFAULTS, customer), customer)) {
            MigrationRequest request = harness.requests().get(0);
            harness.give(PlannerRecord.of(
                    MigrationEvent.newBuilder(TestCustomers.event(request, MigrationState.DONE, 9, VISIT))
                            .setGroup(request.getId())
                            .setTrigger("RUN")
                            .build()));

            harness.give(run(customer, "us-east", VISIT, 8));

            assertEquals(List.of(request), harness.requests());
            assertEquals("us-east", standing(harness, customer).getHomeRegion());
        }
    }

    @Test
    void aNewHomeCountsAsAMoveOnlyOnceItsMigrationIsReported() throws Exception {
        try (PlacementHarness asking = visit(usedAtHome(DEFAULTS, DOC), DOC);
                PlacementHarness harness = usedAtHome(DEFAULTS, DOC)) {
            harness.give(PlannerRecord.of(Turns.score(DOC, "us-east-1", 9, VISIT)));
            assertFalse(openStaysInAmerica(harness).get(0).getMoved(), "it may be the first home of a new customer");
            assertNull(standing(harness, DOC).getMovedAt());

            harness.give(outcome(asking.requests().get(0), MigrationState.COMMITTED, VISIT));
            LedgerEntry latest = openStaysInAmerica(harness).get(1);
            assertTrue(latest.getMoved() && latest.getImposed(), latest::toString);
            assertEquals("eu-west", latest.getPreviousRegion());
        }
    }

    @Test
    void aJobThatStartsWithoutStateBooksNoOldMoveAndNoOldAccessAgain() throws Exception {
        Instant restart = VISIT.plusSeconds(60);
        try (PlacementHarness first = visit(usedAtHome(DEFAULTS, DOC), DOC);
                PlacementHarness second = PlacementHarness.openAt(DEFAULTS, restart)) {
            MigrationRequest request = first.requests().get(0);
            second.give(run(DOC, "eu-west", MIDNIGHT, 1))
                    .give(run(DOC, "us-east", VISIT, 5))
                    .give(entryInAmerica(DOC))
                    .give(outcome(request, MigrationState.COMMITTED, VISIT))
                    .give(outcome(request, MigrationState.DONE, restart.plusSeconds(1))); // its cooldown ends only now
            assertEquals(List.of(), second.ledger());

            AccessRun longer = AccessRun.newBuilder(
                            (AccessRun) run(DOC, "us-east", VISIT, 8).value())
                    .setLastAccess(restart.plusSeconds(2).toEpochMilli())
                    .build();
            second.give(PlannerRecord.of(longer));
            assertEquals(
                    List.of("3 accesses since " + restart + ", moved: false"),
                    second.ledger().stream()
                            .map(entry -> entry.getAccesses() + " accesses since "
                                    + Instant.ofEpochMilli(entry.getBegin()) + ", moved: " + entry.getMoved())
                            .toList());
        }
    }

    @Test
    void aNewMoveForOldAccessesIsBookedOnceAsThePlanners() throws Exception {
        Instant restart = VISIT.plusSeconds(60);
        try (PlacementHarness harness = PlacementHarness.openAt(DEFAULTS, restart)) {
            harness.give(run(DOC, "eu-west", MIDNIGHT, 1)).give(run(DOC, "us-east", VISIT, 5));
            harness.give(entryInAmerica(DOC))
                    .give(outcome(harness.requests().get(0), MigrationState.COMMITTED, restart.plusSeconds(1)));

            assertEquals(
                    List.of(false),
                    harness.ledger().stream()
                            .filter(LedgerEntry::getMoved)
                            .map(LedgerEntry::getImposed)
                            .toList());
        }
    }

    /** The planner has asked for the move in each case, but an operator may have been faster. */
    @ParameterizedTest
    @CsvSource({
        "*, DONE, FORECAST, false",
        "*, DONE, OPERATOR, true",
        "doc, COMMITTED, RUN, false",
        "doc, COMMITTED, POLICY, true"
    })
    void aMoveIsCreditedToItsTriggerWhenTheMapOvertakesItsEvent(
            String name, MigrationState end, String trigger, boolean imposed) throws Exception {
        ItemId item = new ItemId(DOC.customerId(), name);
        for (Instant start : List.of(MIDNIGHT, VISIT.plusSeconds(60))) {
            try (PlacementHarness harness = PlacementHarness.openAt(DEFAULTS, start)) {
                harness.give(run(item, "eu-west", MIDNIGHT, 1)).give(run(item, "us-east", VISIT, 5));
                MigrationRequest request = harness.requests().get(0);
                MigrationEvent event = MigrationEvent.newBuilder(
                                TestCustomers.event(request, end, 9, VISIT.plusSeconds(61)))
                        .setGroup(end == MigrationState.DONE ? request.getId() : null)
                        .setTrigger(trigger)
                        .build();

                harness.give(entryInAmerica(item)).give(PlannerRecord.of(event));

                List<LedgerEntry> open = openStaysInAmerica(harness);
                assertEquals(imposed, open.getLast().getImposed(), "started at " + start);
                assertEquals(
                        List.of(event), harness.ask(EXPLAIN, item.customerId()).getMoves());
            }
        }
    }

    private static PlannerRecord entryInAmerica(ItemId item) {
        return PlannerRecord.of(ShardMapChange.newBuilder()
                .setScope(MapScope.ITEM)
                .setCustomerId(item.customerId())
                .setItemId(item.itemId())
                .setPartition("us-east-1")
                .setEpoch(9)
                .setRevision(9)
                .build());
    }

    private static List<LedgerEntry> openStaysInAmerica(PlacementHarness harness) {
        return harness.ledger().stream()
                .filter(entry -> entry.getKind() == LedgerKind.OPEN_STAY
                        && entry.getRegion().equals("us-east"))
                .toList();
    }
}
