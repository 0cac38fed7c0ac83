package io.foreshard.flink.analyzer;

import static io.foreshard.flink.TestConfiguration.EUROPE;
import static io.foreshard.flink.analyzer.AnalysisHarness.HOUR;
import static io.foreshard.flink.analyzer.AnalysisHarness.START;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.foreshard.analysis.AccessSegment;
import io.foreshard.schemas.MobilityScore;
import io.foreshard.schemas.ScoreTrigger;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The customers of one window are looked at over several seconds, with the results that they would have had at once. */
class TimerSpreadHarnessTest {
    private static final Map<String, String> SETTINGS = Map.of("analyzer.lateness", "0s");
    private static final int CUSTOMERS = 2500;
    private static final String LAST = "customer-" + (CUSTOMERS - 1);
    private static final long END = START + HOUR;

    private static AnalysisHarness afterABusyHour() throws Exception {
        AnalysisHarness analysis = AnalysisHarness.open(SETTINGS).rule(1, "eu-west-1");
        for (int customer = 0; customer < CUSTOMERS; customer++) {
            analysis.access("customer-" + customer, "cart", EUROPE, START)
                    .accesses("customer-" + customer, "cart", new AccessSegment(EUROPE, START, START, 50, 0, 0, 0));
        }
        return analysis;
    }

    private static List<MobilityScore> scoresOfTheWindowEnd(AnalysisHarness analysis) {
        return analysis.scores().stream()
                .filter(score -> score.getTrigger() != ScoreTrigger.NEW && score.getWindowEnd() == END)
                .toList();
    }

    @Test
    void aThousandCustomersAreLookedAtPerSecond() throws Exception {
        try (AnalysisHarness analysis = afterABusyHour()) {
            assertEquals(1000, scoresOfTheWindowEnd(analysis.reach(END + 999)).size());
            assertEquals(2000, scoresOfTheWindowEnd(analysis.reach(END + 1000)).size());
            assertEquals(2500, scoresOfTheWindowEnd(analysis.reach(END + 2000)).size());
            assertEquals(CUSTOMERS, analysis.timers());
        }
    }

    @Test
    void anAccessBeforeTheDelayedTimerClosesTheWindowFirst() throws Exception {
        try (AnalysisHarness before = afterABusyHour();
                AnalysisHarness analysis = AnalysisHarness.restore(SETTINGS, before.snapshot(), 1_000_000, START)) {
            analysis.reach(END).access(LAST, "cart", EUROPE, END + 1);

            List<Long> counted = scoresOfTheWindowEnd(analysis).stream()
                    .filter(score -> score.getCustomerId().equals(LAST))
                    .map(MobilityScore::getAccesses)
                    .toList();
            assertEquals(List.of(51L), counted);
            assertEquals(CUSTOMERS, analysis.timers(), "the delayed timer was found and deleted");
        }
    }
}
