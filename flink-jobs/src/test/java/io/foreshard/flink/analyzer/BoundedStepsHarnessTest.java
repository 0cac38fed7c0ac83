package io.foreshard.flink.analyzer;

import static io.foreshard.flink.TestConfiguration.ASIA;
import static io.foreshard.flink.analyzer.AnalysisHarness.HOUR;
import static io.foreshard.flink.analyzer.AnalysisHarness.START;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.configuration.LiveParameters;
import io.foreshard.flink.StateTraffic;
import io.foreshard.flink.TestConfiguration;
import io.foreshard.schemas.MobilityScore;
import io.foreshard.schemas.QueryKind;
import java.time.Instant;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.apache.flink.runtime.state.StateBackend;
import org.apache.flink.runtime.state.hashmap.HashMapStateBackend;
import org.apache.flink.state.rocksdb.EmbeddedRocksDBStateBackend;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A new rule or new parameters reach every item, and no call of the operator takes them all. Each item's score changes, so the scores count the visits. */
class BoundedStepsHarnessTest {

    private static final Map<String, String> SETTINGS = Map.of("analyzer.lateness", "0s");
    private static final Map<String, String> WEIGHED = Map.of("analyzer.lateness", "0s", "analyzer.readWeight", "50");
    private static final int MAX_SCORES_PER_CALL = 1000;

    private final Set<String> rescored = new HashSet<>();

    /** Returns an operator whose items were used once from afar, and rest since the first window's end. */
    private static AnalysisHarness resting(StateBackend backend, int customers, int itemsEach) throws Exception {
        AnalysisHarness analysis = AnalysisHarness.open(SETTINGS, backend, StateLimits.DEFAULT);
        analysis.rule(1, "eu-west-1").reach(START);
        for (int item = 0; item < customers * itemsEach; item++) {
            analysis.access("customer-" + item % customers, "item-" + item, ASIA, START)
                    .takeAll();
        }
        for (int second = 0; second <= customers / 1000; second++) {
            analysis.reach(START + HOUR + second * 1000L).tick().takeAll();
        }
        return analysis;
    }

    private static AnalysisHarness reload(AnalysisHarness analysis) throws Exception {
        return analysis.parameters(
                LiveParameters.of(TestConfiguration.with(WEIGHED)).toRecord(Instant.ofEpochMilli(7)));
    }

    private void checkCall(AnalysisHarness analysis, long epoch) {
        int scores = analysis.scores().size();
        assertTrue(scores <= MAX_SCORES_PER_CALL, scores + " scores in one call");
        for (MobilityScore score : analysis.scores()) {
            assertEquals(epoch, score.getHomeEpoch());
            rescored.add(score.getItemId());
        }
        analysis.takeAll();
    }

    private void assertAllCatchUp(AnalysisHarness analysis, int items, long epoch) throws Exception {
        checkCall(analysis, epoch);
        for (int hour = 2; hour <= 25 && rescored.size() < items; hour++) {
            for (int second = 0; second <= items / 1000 + 1; second++) {
                checkCall(analysis.reach(START + hour * HOUR + second * 1000L), epoch);
                checkCall(analysis.tick(), epoch);
            }
        }
        assertEquals(items, rescored.size());
    }

    private void assertBoundedReload(int customers) throws Exception {
        StateTraffic traffic = new StateTraffic();
        try (AnalysisHarness analysis = resting(traffic.backend(), customers, 1)) {
            long before = traffic.bytes();
            reload(analysis).tick();
            long bytes = traffic.bytes() - before;
            assertTrue(bytes < 400_000, "the reload has read and written " + bytes + " bytes");
            assertAllCatchUp(analysis, customers, 1);
        }
    }

    @Test
    void aReloadReachesAllCustomersInSteps() throws Exception {
        assertBoundedReload(2500);
    }

    @Test
    @Tag("release")
    void theStepsAreNoLargerWithAHundredThousandItems() throws Exception {
        assertBoundedReload(100_000);
    }

    @Test
    void aNewRuleReachesAllCustomersInSteps() throws Exception {
        try (AnalysisHarness analysis = resting(new HashMapStateBackend(), 2500, 1)) {
            assertAllCatchUp(analysis.rule(2, "us-east-1"), 2500, 2);
        }
    }

    @Test
    void oneAccessLetsALargeCustomerCatchUpWindowByWindowAlsoAfterARestart() throws Exception {
        AnalysisHarness first = resting(new HashMapStateBackend(), 1, 2500);
        checkCall(first.rule(2, "us-east-1"), 2);
        try (AnalysisHarness analysis = first.restart(SETTINGS, new HashMapStateBackend(), StateLimits.DEFAULT)) {
            analysis.reach(START + HOUR).access("customer-0", "item-0", ASIA, START + HOUR);
            checkCall(analysis, 2);
            checkCall(analysis.reach(START + 2 * HOUR), 2);
            assertEquals(1000, rescored.size());
            analysis.reach(START + 4 * HOUR).scores().forEach(score -> rescored.add(score.getItemId()));
            assertEquals(2500, rescored.size());
        }
    }

    @Test
    void aRestartReadsNoCustomer() throws Exception {
        StateTraffic traffic = new StateTraffic();
        try (AnalysisHarness analysis = resting(new EmbeddedRocksDBStateBackend(), 100, 1)
                .restart(SETTINGS, traffic.backend(), StateLimits.DEFAULT)) {
            analysis.reach(START + HOUR);
            long before = traffic.bytes();
            analysis.tick();
            assertEquals(before, traffic.bytes());
        }
    }

    @Test
    void anErasedCustomerWaitsInNoQueue() throws Exception {
        try (AnalysisHarness analysis = resting(new HashMapStateBackend(), 1, 1)) {
            reload(analysis).ask(QueryKind.ERASE, "customer-0");
            assertEquals(0, analysis.stateEntries());
        }
    }
}
