package io.foreshard.flink.planner;

import static io.foreshard.flink.planner.PlacementHarness.MIDNIGHT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.flink.TestCustomers;
import io.foreshard.schemas.AccessRun;
import io.foreshard.schemas.CustomerHome;
import io.foreshard.schemas.CustomerQuery;
import io.foreshard.schemas.ItemStanding;
import io.foreshard.schemas.LedgerEntry;
import io.foreshard.schemas.MapScope;
import io.foreshard.schemas.MigrationEvent;
import io.foreshard.schemas.MigrationRequest;
import io.foreshard.schemas.MigrationState;
import io.foreshard.schemas.PlacementPolicy;
import io.foreshard.schemas.PreviousRun;
import io.foreshard.schemas.QueryKind;
import io.foreshard.schemas.RequestTrigger;
import io.foreshard.schemas.ShardMapChange;
import io.foreshard.schemas.Verdict;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A tenant with 100 keys has its home in Europe. Then one key after the other is used from another region, one per second. */
class CustomerMovesHarnessTest {

    private static final String TENANT = TestCustomers.treated("tenant");
    private static final CustomerHome EUROPE = new CustomerHome("eu-west-1", 3L);
    private static final CustomerHome AMERICA = new CustomerHome("us-east-1", 9L);

    private final Map<String, PreviousRun> lastRuns = new HashMap<>();
    private Instant now = MIDNIGHT;
    private int nextKey;

    @Test
    void theCustomerIsRequestedOnceAndItsKeysNoMoreAlsoAfterARestart() throws Exception {
        try (PlacementHarness before = atHome(Map.of())) {
            use(before, "us-east", 5, EUROPE);
            try (PlacementHarness after = PlacementHarness.restore(Map.of(), before.snapshot())) {
                List<MigrationRequest> requests = use(after, "us-east", 30, EUROPE);

                MigrationRequest last = requests.get(requests.size() - 1);
                assertEquals(List.of("5", "6", "*"), itemsOf(requests));
                assertEquals("eu-west-1", last.getSourcePartition());
                assertEquals(3, last.getExpectedEpoch());
                assertEquals("us-east-1", last.getTargetPartition());
                assertEquals(RequestTrigger.RUN, last.getTrigger());
                assertEquals(Verdict.CONFIDENT, last.getVerdict());

                after.ask(QueryKind.ERASE, TENANT);
                assertEquals(0, after.stateEntries());
            }
        }
    }

    @Test
    void afterARefusalTheKeysMoveAloneUntilTheNextAttempt() throws Exception {
        try (PlacementHarness harness = atHome(Map.of())) {
            harness.read(TestCustomers.event(requestOfCustomer(harness), MigrationState.REFUSED, 0, now));

            assertEquals(List.of("8", "9"), itemsOf(use(harness, "us-east", 2, EUROPE)));
            assertTrue(itemsOf(use(harness, "us-east", 40, EUROPE)).contains("*"));
        }
    }

    @Test
    void aKeyThatLosesItsEntryIsKeptAndOneThatWasTakenAlongIsBookedAsMoved() throws Exception {
        try (PlacementHarness harness = atHome(Map.of())) {
            MigrationRequest request = requestOfCustomer(harness);
            harness.read(entry("0")
                    .setPartition("us-east-1")
                    .setEpoch(4)
                    .setRevision(10)
                    .build());

            harness.read(entry("0").setEpoch(0).setRevision(11).build());
            harness.read(TestCustomers.event(request, MigrationState.COMMITTED, 9, now));
            use(harness, "us-east", 1, AMERICA);

            assertEquals(100, harness.ask(QueryKind.EXPLAIN, TENANT).getItemCount());
            List<LedgerEntry> stays = harness.ledger().stream()
                    .filter(stay -> stay.getItemId().equals("8") && stay.getMoved())
                    .toList();
            assertFalse(stays.isEmpty());
            assertTrue(stays.stream().noneMatch(LedgerEntry::getImposed));
        }
    }

    @Test
    void aCustomerThatHasJustReturnedFollowsOnlyALongerStay() throws Exception {
        CustomerHome again = new CustomerHome("eu-west-1", 10L);
        try (PlacementHarness harness = atHome(Map.of())) {
            harness.read(TestCustomers.event(requestOfCustomer(harness), MigrationState.COMMITTED, 9, now));
            MigrationRequest back = use(harness, "eu-west", 8, AMERICA).getLast();
            assertEquals("*", back.getItemId());
            harness.read(TestCustomers.event(back, MigrationState.COMMITTED, 10, now));

            assertFalse(itemsOf(use(harness, "us-east", 20, again)).contains("*"));
            assertTrue(standing(harness).getReason().startsWith("several regions use it at once"));
            assertTrue(itemsOf(use(harness, "us-east", 20, again)).contains("*"));
        }
    }

    /** A gigabyte costs 4,096 round trips. */
    @ParameterizedTest
    @CsvSource({"100000,true", "1073741824,false"})
    void theSizeOfItsLastMoveDecidesWhetherTheCustomerFollowsAShortVisit(long bytes, boolean follows) throws Exception {
        try (PlacementHarness harness = atHome(Map.of())) {
            harness.read(MigrationEvent.newBuilder(
                            TestCustomers.event(requestOfCustomer(harness), MigrationState.COMMITTED, 9, now))
                    .setBytes(bytes)
                    .build());
            now = now.plusSeconds(600);

            assertEquals(follows, itemsOf(use(harness, "eu-west", 50, AMERICA)).contains("*"));
        }
    }

    @ParameterizedTest
    @CsvSource({"planner.mode,advise", "planner.policy,threshold", "planner.scoreHigh,1", "controlGroup.share,0.99"})
    void anOptionKeepsTheCustomerInPlace(String option, String value) throws Exception {
        try (PlacementHarness harness = atHome(Map.of(option, value))) {
            assertFalse(itemsOf(use(harness, "us-east", 30, EUROPE)).contains("*"));
        }
    }

    @Test
    void anOfficeThatWasTakenAlongGetsItsKeysBackTogether() throws Exception {
        try (PlacementHarness harness = PlacementHarness.open(Map.of())) {
            work(harness, "eu-west", 0, 50, EUROPE);
            nextKey = 50;
            MigrationRequest journey = use(harness, "us-east", 12, EUROPE).getLast();
            assertEquals("*", journey.getItemId());
            harness.read(TestCustomers.event(journey, MigrationState.COMMITTED, 9, now));
            work(harness, "us-east", 50, 100, AMERICA);
            for (int key = 0; key < 50; key++) {
                harness.read(entry(Integer.toString(key))
                        .setPartition("us-east-1")
                        .setEpoch(9)
                        .setRevision(10 + key)
                        .build());
            }
            now = now.plusSeconds(3_600);
            nextKey = 0;

            List<MigrationRequest> requests = use(harness, "eu-west", 8, AMERICA);

            assertEquals(
                    IntStream.range(0, 50).boxed().toList(),
                    itemsOf(requests).stream().map(Integer::valueOf).sorted().toList());
            assertTrue(requests.stream()
                    .allMatch(request -> request.getTargetPartition().equals("eu-west-1")));
        }
    }

    @Test
    void aPolicyKeepsTheCustomerInPlace() throws Exception {
        try (PlacementHarness harness = atHome(Map.of())) {
            harness.demand(PlannerRecord.of(PlacementPolicy.newBuilder()
                    .setId("europe")
                    .setAllowedRegions(List.of("eu-west"))
                    .build()));

            assertEquals(List.of(), use(harness, "us-east", 30, EUROPE));
            assertEquals("POLICY", standing(harness).getCause());
        }
    }

    @Test
    void theAnswerForTheWholeCustomerNamesTheNumberOfKeysAtWhichItThenMoves() throws Exception {
        try (PlacementHarness harness = atHome(Map.of())) {
            assertEquals("NO_DEMAND", standing(harness).getCause());

            use(harness, "us-east", 3, EUROPE);
            use(harness, "eu-west", 1, EUROPE);
            ItemStanding waiting = standing(harness);
            assertEquals("PATIENCE", waiting.getCause());
            assertEquals("us-east", waiting.getWantedRegion());
            assertEquals("us-east has waited for 3 of its keys, while other regions have used 1", waiting.getReason());
            assertTrue(waiting.getOutlook().startsWith("That changes at 12 keys"), waiting::getOutlook);

            assertFalse(itemsOf(use(harness, "us-east", 8, EUROPE)).contains("*"));
            assertEquals(List.of("*"), itemsOf(use(harness, "us-east", 1, EUROPE)));
            assertEquals("MOVING", standing(harness).getCause());
            assertTrue(harness.ask(QueryKind.EXPLAIN, TENANT).getPlacements().stream()
                    .noneMatch(item -> item.getItemId().equals("*")));
        }
    }

    @Test
    void theAnswerForTwoBusyOfficesNamesNoNumberOfKeysThatItCannotReach() throws Exception {
        try (PlacementHarness harness = atHome(Map.of())) {
            for (int n = 0; n < 40; n++) {
                use(harness, "us-east", 1, EUROPE);
                use(harness, "eu-west", 1, EUROPE);
            }

            assertEquals("SINGLE_ITEMS", standing(harness).getCause());
            assertEquals(
                    "That changes when the other regions fall silent.",
                    standing(harness).getOutlook());
        }
    }

    @Test
    void theAnswerForALargeCustomerNamesThePriceOfItsMove() throws Exception {
        try (PlacementHarness harness = atHome(Map.of())) {
            harness.read(MigrationEvent.newBuilder(
                            TestCustomers.event(requestOfCustomer(harness), MigrationState.COMMITTED, 9, now))
                    .setBytes(1L << 30)
                    .build());
            now = now.plusSeconds(600);
            use(harness, "eu-west", 50, AMERICA);

            ItemStanding standing = standing(harness);
            assertEquals("BENEFIT", standing.getCause());
            assertTrue(
                    standing.getReason().startsWith("a move of its size costs 4099 round trips"), standing::getReason);
        }
    }

    @Test
    void theAnswerAfterARefusalNamesTheTimeOfTheNextAttempt() throws Exception {
        try (PlacementHarness harness = atHome(Map.of())) {
            harness.read(TestCustomers.event(requestOfCustomer(harness), MigrationState.REFUSED, 0, now));

            assertEquals("RETRY", standing(harness).getCause());
            assertEquals(now.plusSeconds(5).toEpochMilli(), standing(harness).getUntil());
        }
    }

    @ParameterizedTest
    @CsvSource({"planner.mode,advise,ADVISING", "planner.policy,threshold,SINGLE_ITEMS", "planner.scoreHigh,1,SCORE"})
    void theAnswerNamesTheOptionThatKeepsTheCustomer(String option, String value, String cause) throws Exception {
        try (PlacementHarness harness = atHome(Map.of(option, value))) {
            use(harness, "us-east", 30, EUROPE);

            assertEquals(cause, standing(harness).getCause());
        }
    }

    private ItemStanding standing(PlacementHarness harness) throws Exception {
        return harness.ask(new CustomerQuery("whole", QueryKind.EXPLAIN, TENANT, "*", now.toEpochMilli()))
                .orElseThrow()
                .getPlacements()
                .get(0);
    }

    private PlacementHarness atHome(Map<String, ?> settings) throws Exception {
        PlacementHarness harness = PlacementHarness.open(settings);
        use(harness, "eu-west", 100, EUROPE);
        return harness;
    }

    private MigrationRequest requestOfCustomer(PlacementHarness harness) throws Exception {
        List<MigrationRequest> requests = use(harness, "us-east", 8, EUROPE);
        assertEquals("*", requests.get(requests.size() - 1).getItemId());
        return requests.get(requests.size() - 1);
    }

    /** Uses the next keys, which have no entries of their own, and returns the requests. */
    private List<MigrationRequest> use(PlacementHarness harness, String region, int keys, CustomerHome home)
            throws Exception {
        for (int n = 0; n < keys; n++) {
            run(harness, region, Integer.toString(nextKey++ % 100), 1, home);
        }
        return harness.takeRequests();
    }

    /** Uses each of these keys ten times. */
    private void work(PlacementHarness harness, String region, int fromKey, int untilKey, CustomerHome home)
            throws Exception {
        for (int key = fromKey; key < untilKey; key++) {
            run(harness, region, Integer.toString(key), 10, home);
        }
        var _ = harness.takeRequests();
    }

    private void run(PlacementHarness harness, String region, String itemId, long accesses, CustomerHome home)
            throws Exception {
        now = now.plusSeconds(1);
        long millis = now.toEpochMilli();
        PreviousRun last = lastRuns.get(itemId);
        PreviousRun present = last != null && last.getRegion().equals(region)
                ? new PreviousRun(region, last.getStart(), millis, last.getLength() + accesses)
                : new PreviousRun(region, millis, millis, accesses);
        lastRuns.put(itemId, present);
        harness.reach(now)
                .read(AccessRun.newBuilder()
                        .setId("run at " + now)
                        .setCustomerId(TENANT)
                        .setItemId(itemId)
                        .setRegion(region)
                        .setStart(present.getStart())
                        .setLastAccess(millis)
                        .setLength(present.getLength())
                        .setPrevious(last == null || last.getRegion().equals(region) ? null : last)
                        .setHomePartition(home.getPartition())
                        .setHomeEpoch(home.getEpoch())
                        .setCustomerHome(home)
                        .build());
    }

    private static ShardMapChange.Builder entry(String itemId) {
        return ShardMapChange.newBuilder()
                .setScope(MapScope.ITEM)
                .setCustomerId(TENANT)
                .setItemId(itemId);
    }

    private static List<String> itemsOf(List<MigrationRequest> requests) {
        return requests.stream().map(MigrationRequest::getItemId).toList();
    }
}
