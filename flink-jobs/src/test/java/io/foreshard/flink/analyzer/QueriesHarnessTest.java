package io.foreshard.flink.analyzer;

import static io.foreshard.flink.analyzer.AnalysisHarness.HOUR;
import static io.foreshard.flink.analyzer.AnalysisHarness.START;
import static io.foreshard.schemas.QueryKind.ERASE;
import static io.foreshard.schemas.QueryKind.EXPLAIN;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.analysis.AccessSegment;
import io.foreshard.schemas.CustomerQuery;
import io.foreshard.schemas.CustomerReport;
import io.foreshard.schemas.ItemDemand;
import io.foreshard.schemas.MapScope;
import io.foreshard.schemas.ObservedDemand;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The analyzer tells what it has counted of a customer, and forgets a customer that is erased. */
class QueriesHarnessTest {

    private static final Map<String, Object> DEFAULTS = Map.of();

    /** Two accesses from Europe in the first hour, and three from America in the third. */
    private static AnalysisHarness used(AnalysisHarness harness) throws Exception {
        harness.rule(1, "eu-west-1")
                .access("alice", "doc", "eu-west", START)
                .access("alice", "doc", "eu-west", START + 1);
        harness.reach(START + 2 * HOUR + 10);
        for (int i = 0; i < 3; i++) {
            harness.access("alice", "doc", "us-east", START + 2 * HOUR + i);
        }
        return harness;
    }

    private static List<Integer> lastThreeWindows(ObservedDemand observed) {
        return observed.getCounts().subList(45, 48);
    }

    @Test
    void aReportHasTheCountsOfEachRegionAndThePresentScore() throws Exception {
        try (AnalysisHarness harness = used(AnalysisHarness.openOnDisk(DEFAULTS))) {
            ItemDemand demand = harness.ask(EXPLAIN, "alice").getDemands().get(0);

            assertEquals(START - 45 * HOUR, demand.getObservedFrom());
            assertEquals(
                    List.of("eu-west", "us-east"),
                    demand.getObserved().stream().map(ObservedDemand::getRegion).toList());
            assertEquals(List.of(2, 0, 0), lastThreeWindows(demand.getObserved().get(0)));
            assertEquals(List.of(0, 0, 3), lastThreeWindows(demand.getObserved().get(1)));
            assertEquals("eu-west-1", demand.getScore().getHomePartition());
            assertTrue(demand.getScore().getScore() > 0, demand::toString);
        }
    }

    @Test
    void askingChangesNothing() throws Exception {
        try (AnalysisHarness asked = used(AnalysisHarness.open(DEFAULTS));
                AnalysisHarness quiet = used(AnalysisHarness.open(DEFAULTS))) {
            int entries = asked.stateEntries();
            asked.ask(EXPLAIN, "alice");
            assertEquals(0, asked.ask(EXPLAIN, "nobody").getItemCount());
            assertEquals(entries, asked.stateEntries());

            assertEquals(
                    quiet.reach(START + 30 * HOUR).scores(),
                    asked.reach(START + 30 * HOUR).scores());
        }
    }

    @Test
    void aReportDescribesTheItemsThatWereUsedLastOrTheOneThatIsNamed() throws Exception {
        try (AnalysisHarness harness = AnalysisHarness.open(DEFAULTS).clock(START + HOUR - 1)) {
            for (int i = 0; i < 25; i++) {
                harness.access("alice", "item-" + i, "eu-west", START + i);
            }
            CustomerReport all = harness.ask(EXPLAIN, "alice");
            CustomerReport one = harness.ask(new CustomerQuery("q", EXPLAIN, "alice", "item-0", START + HOUR))
                    .orElseThrow();

            assertEquals(25, all.getItemCount());
            assertEquals(20, all.getDemands().size());
            assertEquals("item-24", all.getDemands().get(0).getItemId());
            assertEquals(
                    List.of("item-0"),
                    one.getDemands().stream().map(ItemDemand::getItemId).toList());
        }
    }

    @Test
    void aQuestionOfYesterdayIsNotAnswered() throws Exception {
        try (AnalysisHarness harness = AnalysisHarness.open(DEFAULTS)) {
            assertEquals(
                    Optional.empty(), harness.ask(new CustomerQuery("q", EXPLAIN, "alice", null, START - 24 * HOUR)));
        }
    }

    @Test
    void anErasedCustomerLeavesNoStateWhicheverTopicIsBehind() throws Exception {
        try (AnalysisHarness harness = used(AnalysisHarness.open(DEFAULTS))) {
            harness.map(MapScope.ITEM, "alice", "doc", "us-east-1", 5)
                    .map(MapScope.CUSTOMER, "alice", null, "us-east-1", 6);
            harness.map(MapScope.ITEM, "alice", "doc", null, 7);

            assertEquals(1, harness.ask(ERASE, "alice").getItemCount());
            harness.map(MapScope.CUSTOMER, "alice", null, null, 8)
                    .access("alice", "doc", "us-east", START + 2 * HOUR + 5);

            assertEquals(0, harness.stateEntries());
            assertEquals(0, harness.timers());
        }
    }

    @Test
    void afterLostQueriesNoCustomerKeepsStateOrComesBackFromALateLog() throws Exception {
        try (AnalysisHarness harness = used(AnalysisHarness.open(DEFAULTS))) {
            harness.direct(new Directive.LostQueries(START + 2 * HOUR + 10))
                    .access("alice", "doc", "eu-west", START + HOUR);
            assertEquals(0, harness.stateEntries());

            harness.reach(START + 100 * 24 * HOUR);
            assertEquals(0, harness.stateEntries());
            assertEquals(0, harness.timers());
            assertEquals(
                    1,
                    harness.access("alice", "doc", "eu-west", START + 100 * 24 * HOUR)
                            .ask(EXPLAIN, "alice")
                            .getItemCount());
        }
    }

    @Test
    void afterLostMapChangesOnlyTheEntriesThatTheTopicStillHasCount() throws Exception {
        try (AnalysisHarness harness = used(AnalysisHarness.openOnDisk(DEFAULTS))) {
            String kept = AnalysisHarness.STILL_MAPPED;
            harness.map(MapScope.ITEM, "alice", "doc", "us-east-1", 5)
                    .map(MapScope.ITEM, "alice", kept, "us-east-1", 6)
                    .map(MapScope.CUSTOMER, "bob", null, "us-east-1", 7)
                    .direct(new Directive.LostMapChanges())
                    .access("alice", kept, "eu-west", START + 2 * HOUR)
                    .access("bob", "cart", "eu-west", START + 2 * HOUR);

            assertEquals(
                    Map.of("doc", "eu-west-1", kept, "us-east-1", "cart", "eu-west-1"),
                    Stream.concat(
                                    harness.ask(EXPLAIN, "alice").getDemands().stream(),
                                    harness.ask(EXPLAIN, "bob").getDemands().stream())
                            .collect(Collectors.toMap(
                                    ItemDemand::getItemId,
                                    demand -> demand.getScore().getHomePartition())));
        }
    }

    @Test
    void aLogThatIsWeeksLateDoesNotBringAnErasedCustomerBack() throws Exception {
        try (AnalysisHarness harness = used(AnalysisHarness.open(DEFAULTS))) {
            harness.ask(ERASE, "alice");
            var _ = harness.reach(START + 40 * 24 * HOUR).snapshot();

            harness.access("alice", "doc", "eu-west", START + HOUR);

            assertEquals(0, harness.stateEntries());
        }
    }

    @Test
    void anErasureOutlastsARestartAndSparesLaterAccessesAndOtherCustomers() throws Exception {
        long erased = START + 2 * HOUR + 10;
        try (AnalysisHarness harness = used(AnalysisHarness.open(DEFAULTS))) {
            harness.access("bob", "doc", "eu-west", erased)
                    .map(MapScope.CUSTOMER, "alice", null, "us-east-1", 6)
                    .ask(ERASE, "alice");
            try (AnalysisHarness restored =
                    AnalysisHarness.restore(DEFAULTS, harness.snapshot(), harness.offset(), erased + 1)) {
                restored.access("alice", "doc", "eu-west", erased).access("alice", "new", "us-east", erased + 1);

                restored.accesses("alice", "mixed", new AccessSegment("eu-west", erased - 5, erased + 1, 2, 0, 0, 99));

                List<ItemDemand> demands = restored.ask(EXPLAIN, "alice").getDemands();
                assertEquals(
                        List.of("new"),
                        demands.stream().map(ItemDemand::getItemId).toList());
                assertEquals("us-east-1", demands.get(0).getScore().getHomePartition(), "the map still has this entry");
                assertEquals(1, restored.ask(EXPLAIN, "bob").getItemCount());
            }
        }
    }
}
