package io.foreshard.flink.analyzer;

import static io.foreshard.flink.TestConfiguration.AMERICA;
import static io.foreshard.flink.TestConfiguration.ASIA;
import static io.foreshard.flink.TestConfiguration.EUROPE;
import static io.foreshard.flink.analyzer.AnalysisHarness.HOUR;
import static io.foreshard.flink.analyzer.AnalysisHarness.START;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.foreshard.analysis.AccessSegment;
import io.foreshard.schemas.AccessRun;
import io.foreshard.schemas.MobilityScore;
import io.foreshard.schemas.QueryKind;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The analyzer with the shipped defaults on logs that are late or out of order. */
class LateLogsHarnessTest {

    private static final long SECOND = 1000;
    private static final long WEEK = 7 * 24 * HOUR;

    private static void hour(AnalysisHarness analysis, long begin) throws Exception {
        analysis.accesses("anna", "cart", new AccessSegment(EUROPE, begin, begin + HOUR / 2, 10, 0, 0, begin));
    }

    private static MobilityScore score(AnalysisHarness analysis) throws Exception {
        return requireNonNull(
                analysis.ask(QueryKind.EXPLAIN, "anna").getDemands().get(0).getScore());
    }

    @Test
    void oldLogsThatAreAddedAfterGoingLiveCountIntoTheirOwnWindows() throws Exception {
        try (AnalysisHarness analysis = AnalysisHarness.open(Map.of())) {
            hour(analysis.clock(START + HOUR / 2), START);
            analysis.reach(START + HOUR);
            for (long begin = START - WEEK; begin < START; begin += HOUR) {
                hour(analysis, begin);
            }
            hour(analysis.clock(START + 3 * HOUR / 2), START + HOUR);
            analysis.reach(START + 2 * HOUR);

            MobilityScore score = score(analysis);
            assertEquals(10 * (7 * 24 + 2), score.getAccesses());
            assertEquals(10, score.getDemandPerHour(), 1);
        }
    }

    @Test
    void accessesThatWaitForAnotherRegionArePublishedWhenTheirWindowEnds() throws Exception {
        try (AnalysisHarness analysis = AnalysisHarness.open(Map.of())) {
            analysis.clock(START + 30 * SECOND)
                    .access("anna", "cart", EUROPE, START)
                    .access("anna", "cart", EUROPE, START + 20 * SECOND)
                    .access("anna", "cart", ASIA, START + 10 * SECOND)
                    .access("anna", "cart", AMERICA, START + 25 * SECOND);
            assertEquals(List.of(EUROPE, EUROPE), regionsOfRuns(analysis));

            analysis.reach(START + 2 * HOUR);

            assertEquals(List.of(EUROPE, EUROPE, AMERICA), regionsOfRuns(analysis));
        }
    }

    @Test
    void aPunctualAccessDoesNotWaitBehindALateOneInItsBatch() throws Exception {
        try (AnalysisHarness analysis = AnalysisHarness.open(Map.of())) {
            analysis.reach(START + SECOND)
                    .accesses(
                            "anna",
                            "cart",
                            new AccessSegment(EUROPE, START - WEEK, START - WEEK, 1, 0, 0, 1),
                            new AccessSegment(AMERICA, START, START, 1, 0, 0, 2));

            assertEquals(List.of(EUROPE, AMERICA), regionsOfRuns(analysis));
        }
    }

    private static List<String> regionsOfRuns(AnalysisHarness analysis) {
        return analysis.runs().stream().map(AccessRun::getRegion).toList();
    }
}
