package io.foreshard.flink.analyzer;

import static io.foreshard.flink.TestConfiguration.AMERICA;
import static io.foreshard.flink.analyzer.AnalysisHarness.HOUR;
import static io.foreshard.flink.analyzer.AnalysisHarness.START;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.foreshard.schemas.MobilityScore;
import io.foreshard.schemas.QueryKind;
import io.foreshard.schemas.codec.TimeToLiveHeader;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Keys that are absent, deleted or about to expire are no demand, and the analyzer does not keep them. */
class DeadKeysHarnessTest {

    private static final long SECOND = 1000;
    private static final String KEY = "key";

    private static AnalysisHarness open() throws Exception {
        return AnalysisHarness.open(Map.of()).rule(1, "eu-west-1").reach(START);
    }

    private static void use(AnalysisHarness analyzer, long time, long timeToLiveMillis) throws Exception {
        analyzer.reach(time).access(KEY, "value", AMERICA, time, timeToLiveMillis);
    }

    private static int itemsOf(AnalysisHarness analyzer) throws Exception {
        return analyzer.ask(QueryKind.EXPLAIN, KEY).getItemCount();
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 5_000, 60_000})
    void aMissOrALockLeavesNothing(long timeToLiveMillis) throws Exception {
        try (AnalysisHarness analyzer = open()) {
            for (int access = 0; access < 10; access++) {
                use(analyzer, START + access * SECOND, timeToLiveMillis);
            }
            assertEquals(List.of(), analyzer.runs());
            assertEquals(List.of(), analyzer.scores());
            assertEquals(0, analyzer.stateEntries());
            assertEquals(0, analyzer.timers());
        }
    }

    @Test
    void aConsumedTokenIsForgottenAfterAWindowEvenIfClientsKeepAskingForIt() throws Exception {
        try (AnalysisHarness analyzer = open()) {
            use(analyzer, START, 24 * HOUR);
            use(analyzer, START + SECOND, 0);
            use(analyzer, START + HOUR + SECOND, 0);
            assertEquals(1, itemsOf(analyzer));
            analyzer.reach(START + 2 * HOUR + HOUR / 2);

            assertEquals(0, analyzer.stateEntries());
            assertEquals(0, analyzer.timers());
            MobilityScore last = analyzer.scores().getLast();
            assertEquals(List.of(), last.getForecasts());
            assertEquals(0, last.getAccesses());
            assertEquals(START + 2 * HOUR, last.getWindowEnd());
        }
    }

    @Test
    void aSessionIsDemandAndIsForgottenAfterItsLastExpiryAlsoAfterARestore() throws Exception {
        try (AnalysisHarness before = open()) {
            use(before, START, 2 * HOUR);
            use(before, START + HOUR, 2 * HOUR);
            assertFalse(before.runs().isEmpty());
            try (AnalysisHarness analyzer =
                    AnalysisHarness.restore(Map.of(), before.snapshot(), before.offset(), START + HOUR)) {
                // It expires in the fourth hour, and its two accesses keep it for two more.
                assertEquals(1, itemsOf(analyzer.reach(START + 5 * HOUR + HOUR / 2)));
                assertEquals(0, itemsOf(analyzer.reach(START + 6 * HOUR + HOUR / 2)));
            }
        }
    }

    @Test
    void anItemThatIsCreatedAgainKeepsItsHistory() throws Exception {
        try (AnalysisHarness analyzer = open()) {
            use(analyzer, START, TimeToLiveHeader.UNLIMITED);
            use(analyzer, START + SECOND, 0);
            use(analyzer, START + 2 * SECOND, TimeToLiveHeader.UNLIMITED);
            assertEquals(1, itemsOf(analyzer.reach(START + 100 * HOUR)));
            assertEquals(2, analyzer.runs().get(1).getLength());
        }
    }

    @Test
    void aMissThatArrivesAfterTheCreationEndsNothing() throws Exception {
        try (AnalysisHarness analyzer = open()) {
            use(analyzer, START + 2 * SECOND, TimeToLiveHeader.UNLIMITED);
            analyzer.access(KEY, "value", AMERICA, START + SECOND, 0);
            assertEquals(1, itemsOf(analyzer.reach(START + 100 * HOUR)));
        }
    }
}
