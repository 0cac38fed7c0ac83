package io.foreshard.flink.analyzer;

import static io.foreshard.flink.TestConfiguration.AMERICA;
import static io.foreshard.flink.TestConfiguration.ASIA;
import static io.foreshard.flink.TestConfiguration.EUROPE;
import static io.foreshard.flink.analyzer.AnalysisHarness.HOUR;
import static io.foreshard.flink.analyzer.AnalysisHarness.START;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.foreshard.analysis.AccessSegment;
import io.foreshard.schemas.AccessRun;
import io.foreshard.schemas.MapScope;
import io.foreshard.schemas.MobilityScore;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Accesses of a backlog that wait in state for event time. */
class PendingAccessesHarnessTest {

    private static final int CUSTOMERS = 12;
    private static final int HOURS = 40;
    private static final Map<String, String> PATIENT =
            Map.of("analyzer.lateness", "0s", "analyzer.catchUpBound", "30d");

    private static void backlog(AnalysisHarness analysis, int from, int to) throws Exception {
        String[] regions = {EUROPE, AMERICA, ASIA};
        for (int hour = from; hour < to; hour++) {
            SplittableRandom random = new SplittableRandom(hour);
            for (int i = 0; i < 3 * CUSTOMERS; i++) {
                int customer = random.nextInt(CUSTOMERS);
                int region = (customer + (customer == 0 && hour > 30 ? 1 : 0)) % regions.length;
                analysis.access("customer" + customer, "cart", regions[region], START + hour * HOUR + i * 60_000L);
            }
            analysis.watermark(START + (hour + 1) * HOUR - 1);
        }
    }

    /** What was counted of each item. Forecasts depend on the order of customers a little, by what they learn from each other. */
    private static Map<String, String> latest(AnalysisHarness analysis) {
        Map<String, String> latest = new TreeMap<>();
        for (MobilityScore score : analysis.scores()) {
            latest.put(score.getCustomerId(), score.getAccesses() + " accesses");
        }
        for (AccessRun run : analysis.runs()) {
            latest.put(run.getCustomerId() + " run", run.getId());
        }
        return latest;
    }

    @Test
    void whatWaitsIsInACheckpoint() throws Exception {
        try (AnalysisHarness whole = AnalysisHarness.open(PATIENT)) {
            whole.clock(START + (HOURS + 10) * HOUR);
            backlog(whole, 0, HOURS / 2);
            var state = whole.snapshot();
            try (AnalysisHarness restored =
                    AnalysisHarness.restore(PATIENT, state, whole.offset(), START + (HOURS + 10) * HOUR)) {
                for (AnalysisHarness analysis : List.of(whole, restored)) {
                    backlog(analysis, HOURS / 2, HOURS);
                    analysis.reach(START + (HOURS + 10) * HOUR);
                }
                assertEquals(latest(whole), latest(restored));
                assertEquals(whole.timers(), restored.timers());
            }
        }
    }

    /** Half an hour of accesses was counted together in a window that is shorter now. */
    @Test
    void theWindowMayBeShorterAfterARestart() throws Exception {
        try (AnalysisHarness hourly = AnalysisHarness.open(PATIENT)) {
            hourly.clock(START + 10 * HOUR);
            hourly.accesses("anna", "cart", new AccessSegment(EUROPE, START, START + HOUR / 2, 7, 0, 0, 0));
            Map<String, String> shorter = new TreeMap<>(PATIENT);
            shorter.put("analyzer.window", "10m");
            try (AnalysisHarness restored = AnalysisHarness.restore(shorter, hourly.snapshot(), 1, START + 10 * HOUR)) {
                restored.reach(START + 10 * HOUR);
                assertEquals(7, restored.runs().get(0).getLength());
            }
        }
    }

    @Test
    void aChangeOfTheMapCountsFromWhereItCame() throws Exception {
        try (AnalysisHarness analysis = AnalysisHarness.open(PATIENT)) {
            analysis.clock(START + 10 * HOUR);
            for (String customer : List.of("anna", "ben", "carl")) {
                analysis.access(customer, "cart", EUROPE, START);
            }
            analysis.access("anna", "cart", AMERICA, START + 1);
            analysis.map(MapScope.ITEM, "anna", "cart", "ap-south-1", 9);
            analysis.access("anna", "cart", ASIA, START + 2);
            analysis.reach(START + 10 * HOUR);
            List<Long> epochs = analysis.runs().stream()
                    .filter(run -> run.getCustomerId().equals("anna"))
                    .map(AccessRun::getHomeEpoch)
                    .toList();
            assertEquals(List.of(1L, 1L, 9L), epochs);
        }
    }

    @Test
    void aNewRuleCountsFromWhereItCame() throws Exception {
        try (AnalysisHarness analysis = AnalysisHarness.open(PATIENT)) {
            analysis.clock(START + 10 * HOUR);
            analysis.access("anna", "cart", EUROPE, START).access("anna", "cart", AMERICA, START + 1);
            analysis.rule(5, "us-east-1").access("anna", "cart", ASIA, START + 2);
            analysis.reach(START + 10 * HOUR);
            assertEquals(
                    List.of(1L, 1L, 5L),
                    analysis.runs().stream().map(AccessRun::getHomeEpoch).toList());
        }
    }
}
