package io.foreshard.flink.planner;

import static io.foreshard.flink.TestConfiguration.AMERICA;
import static io.foreshard.flink.TestConfiguration.ASIA;
import static io.foreshard.flink.TestConfiguration.EUROPE;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.analysis.AnalyzerObservations;
import io.foreshard.core.Region;
import io.foreshard.flink.analyzer.AnalysisHarness;
import io.foreshard.schemas.MapScope;
import io.foreshard.schemas.MobilityScore;
import io.foreshard.schemas.QueryKind;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.apache.flink.core.memory.DataInputDeserializer;
import org.apache.flink.core.memory.DataOutputSerializer;
import org.junit.jupiter.api.Test;

/** A team works in America from 12 o'clock to midnight, and otherwise in Europe. The planner must learn that hour, whenever a score is made. */
class AlignedForecastHarnessTest {

    private static final long MINUTE = 60_000;
    private static final long HOUR = 60 * MINUTE;
    private static final int PER_HOUR = 6;
    private static final long TODAY = AnalysisHarness.START + 8 * 24 * HOUR;
    private static final long NOON = TODAY + 12 * HOUR;
    private static final long NOW = TODAY + 3 * HOUR + 30 * MINUTE;

    /** The weekly pattern is pulled a little towards the mean. */
    private static final double TOLERANCE = 0.3;

    @Test
    void aShiftBeginsOnTheHourWhateverTheLatenessIs() throws Exception {
        try (AnalysisHarness analyzer = trained()) {
            MobilityScore hourly = latest(analyzer);
            long noon = NOON + 24 * HOUR;

            assertEquals(30 * MINUTE, hourly.getWindowEnd() % HOUR);
            assertEquals(0, americans(hourly, noon - HOUR), TOLERANCE);
            assertEquals(PER_HOUR, americans(hourly, noon), TOLERANCE);
        }
    }

    @Test
    void aShiftBeginsOnTheHourWhenAnAccessCausesTheScore() throws Exception {
        MobilityScore score = causedByAnAccess();

        assertEquals(0, americans(score, NOON - HOUR), TOLERANCE);
        assertEquals(PER_HOUR, americans(score, NOON), TOLERANCE);
    }

    @Test
    void withoutAlignedMeansTheWindowsBeginAtTheTimeOfTheScore() throws Exception {
        MobilityScore score = causedByAnAccess();
        score.getForecasts().forEach(forecast -> forecast.put("alignedMeans", List.of()));

        assertEquals(NOW, score.getWindowEnd());
        assertEquals(0, americans(score, NOON - 90 * MINUTE), TOLERANCE);
        assertEquals(PER_HOUR / 2.0, americans(score, NOON - 30 * MINUTE), TOLERANCE);
        assertEquals(PER_HOUR, americans(score, NOON + 30 * MINUTE), TOLERANCE);
    }

    @Test
    void aScoreThatAVisitHasRaisedSaysSo() throws Exception {
        String reason = causedByAnAccess().getReason();

        assertTrue(
                reason.matches("raised from 0\\.\\d\\d by a visit: the last \\d+ accesses came from " + ASIA), reason);
    }

    @Test
    void anExplanationBeginsWithThePresentWindow() throws Exception {
        try (AnalysisHarness analyzer = trained()) {
            MobilityScore score = analyzer.clock(NOW)
                    .ask(QueryKind.EXPLAIN, "team")
                    .getDemands()
                    .get(0)
                    .getScore();
            List<Float> fromThree = requireNonNull(score).getForecasts().stream()
                    .filter(forecast -> forecast.getRegion().equals(AMERICA))
                    .findFirst()
                    .orElseThrow()
                    .getWindowMeans();

            assertEquals(0, fromThree.get(11 - 3), TOLERANCE);
            assertEquals(PER_HOUR, fromThree.get(12 - 3), TOLERANCE);
        }
    }

    @Test
    void theScoreOfAnItemThatIsOnlyUsedAtHomeGetsNoLarger() throws Exception {
        try (AnalysisHarness analyzer = AnalysisHarness.open(Map.of())) {
            analyzer.map(MapScope.ITEM, "team", "doc", EUROPE + "-1", 1)
                    .clock(NOW)
                    .access("team", "doc", EUROPE, NOW);

            assertEquals(List.of(), latest(analyzer).getForecasts().get(0).getAlignedMeans());
        }
    }

    private static MobilityScore causedByAnAccess() throws Exception {
        try (AnalysisHarness analyzer = trained()) {
            for (int access = 0; access < 20; access++) {
                analyzer.clock(NOW).access("team", "doc", ASIA, NOW);
            }
            return latest(analyzer);
        }
    }

    private static AnalysisHarness trained() throws Exception {
        AnalysisHarness analyzer = AnalysisHarness.open(Map.of("analyzer.lateness", "30m"));
        analyzer.map(MapScope.ITEM, "team", "doc", EUROPE + "-1", 1);
        for (long now = AnalysisHarness.START; now < NOW; now += HOUR / PER_HOUR) {
            analyzer.clock(now).watermark(now - 30 * MINUTE);
            analyzer.access("team", "doc", now / HOUR % 24 < 12 ? EUROPE : AMERICA, now);
        }
        return analyzer;
    }

    private static MobilityScore latest(AnalysisHarness analyzer) {
        List<MobilityScore> scores = analyzer.scores();
        return scores.getLast();
    }

    /** Returns what the planner expects from America in the hour from a time on, after the score has passed between its operators. */
    private static double americans(MobilityScore score, long fromMillis) throws IOException {
        DataOutputSerializer out = new DataOutputSerializer(1024);
        new PlannerRecordCodec().write(PlannerRecord.of(score), out);
        PlannerRecord record = new PlannerRecordCodec().read(new DataInputDeserializer(out.getCopyOfBuffer()));
        return AnalyzerObservations.of((MobilityScore) record.value())
                .demand()
                .between(new Region(AMERICA), fromMillis, fromMillis + HOUR);
    }
}
