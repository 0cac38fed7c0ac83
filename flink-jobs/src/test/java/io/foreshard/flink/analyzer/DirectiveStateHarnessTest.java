package io.foreshard.flink.analyzer;

import static io.foreshard.flink.TestConfiguration.AMERICA;
import static io.foreshard.flink.TestConfiguration.ASIA;
import static io.foreshard.flink.TestConfiguration.EUROPE;
import static io.foreshard.flink.analyzer.AnalysisHarness.HOUR;
import static io.foreshard.flink.analyzer.AnalysisHarness.START;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.foreshard.analysis.AnalyzerSettings;
import io.foreshard.configuration.LiveParameters;
import io.foreshard.flink.TestConfiguration;
import io.foreshard.schemas.AnalyzerParameters;
import io.foreshard.schemas.MobilityScore;
import io.foreshard.schemas.RoundTrip;
import io.foreshard.schemas.codec.Decoded;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** What operators publish while the analysis runs. */
class DirectiveStateHarnessTest {

    private static final Map<String, String> ON_TIME = Map.of("analyzer.lateness", "0s");
    private static final Map<String, String> WEIGHED = Map.of("analyzer.lateness", "0s", "analyzer.readWeight", "5");

    private static AnalyzerParameters published(Map<String, String> settings, long revision) {
        return LiveParameters.of(TestConfiguration.with(settings)).toRecord(Instant.ofEpochMilli(revision));
    }

    private static void drive(AnalysisHarness analysis, int from, int to) throws Exception {
        for (int hour = from; hour < to; hour++) {
            analysis.access("anna", "cart", hour % 3 == 0 ? AMERICA : EUROPE, START + hour * HOUR);
            analysis.access("ben", "cart", ASIA, START + hour * HOUR + 1);
            analysis.reach(START + (hour + 1) * HOUR);
        }
    }

    private static double demand(AnalysisHarness analysis, String customer) {
        List<MobilityScore> scores = analysis.scores().stream()
                .filter(score -> score.getCustomerId().equals(customer))
                .toList();
        return scores.getLast().getDemandPerHour();
    }

    @Test
    void newWeightsAreInTheScoresAtTheNextWindowsEnd() throws Exception {
        try (AnalysisHarness analysis = AnalysisHarness.open(ON_TIME);
                AnalysisHarness configured = AnalysisHarness.open(WEIGHED)) {
            drive(analysis, 0, 20);
            drive(configured, 0, 20);
            double before = demand(analysis, "anna");
            analysis.parameters(published(WEIGHED, 7));
            for (AnalysisHarness each : List.of(analysis, configured)) {
                each.reach(START + 21 * HOUR).tick();
            }
            for (String customer : List.of("anna", "ben")) {
                assertEquals(
                        demand(configured, customer), demand(analysis, customer), 0.1 * demand(configured, customer));
            }
            assertEquals(5, demand(analysis, "anna") / before, 0.7);
        }
    }

    @Test
    void theyOutliveARestartAnOlderPublicationAndEndWhenAnOperatorEndsThem() throws Exception {
        try (AnalysisHarness first = AnalysisHarness.open(ON_TIME)) {
            first.parameters(published(WEIGHED, 7));
            drive(first, 0, 20);
            try (AnalysisHarness analysis =
                    AnalysisHarness.restore(ON_TIME, first.snapshot(), first.offset(), START + 20 * HOUR)) {
                analysis.reach(START + 20 * HOUR).parameters(published(ON_TIME, 6));
                drive(analysis, 20, 40);
                assertEquals(5, demand(analysis, "ben"), 0.7);
                analysis.parameters(AnalyzerParameters.newBuilder(published(WEIGHED, 8))
                        .setEnded(true)
                        .build());
                drive(analysis, 40, 42);
                assertEquals(1, demand(analysis, "ben"), 0.2);
            }
        }
    }

    @Test
    void distancesCountFromTheNextWindowsEndOn() throws Exception {
        AnalyzerParameters configured = published(ON_TIME, 7);
        List<RoundTrip> even = configured.getRoundTrips().stream()
                .map(trip -> new RoundTrip(trip.getFrom(), trip.getTo(), 1_000L))
                .toList();
        try (AnalysisHarness analysis = AnalysisHarness.open(ON_TIME)) {
            analysis.rule(5, "eu-west-1");
            drive(analysis, 0, 20);
            double before = lastScore(analysis, "anna");
            analysis.parameters(AnalyzerParameters.newBuilder(configured)
                    .setRoundTrips(even)
                    .build());
            drive(analysis, 20, 21);
            assertNotEquals(before, lastScore(analysis, "anna"), 0.02);
            assertEquals(1, lastScore(analysis, "ben"), 0.02, "all that is remote is as far as can be");
        }
    }

    private static double lastScore(AnalysisHarness analysis, String customer) {
        return analysis.scores().stream()
                .filter(score -> score.getCustomerId().equals(customer))
                .reduce((earlier, later) -> later)
                .orElseThrow()
                .getScore();
    }

    @Test
    void whatCannotBeUsedIsRefusedBeforeItGetsIntoState() {
        AnalyzerSettings settings = AnalyzerSettings.of(TestConfiguration.with(ON_TIME));
        ParametersCheck check = new ParametersCheck(settings.topology().regions());
        AnalyzerParameters good = published(ON_TIME, 7);
        assertInstanceOf(Decoded.Value.class, check.checked(new Decoded.Value<>(good)));
        for (AnalyzerParameters bad : List.of(
                AnalyzerParameters.newBuilder(good).setRoundTrips(List.of()).build(),
                AnalyzerParameters.newBuilder(good).setPartitions(List.of()).build(),
                AnalyzerParameters.newBuilder(good)
                        .setRegions(good.getRegions().subList(0, 1))
                        .setPartitions(good.getPartitions().stream()
                                .filter(place -> place.getRegion()
                                        .equals(good.getRegions().get(0).getRegion()))
                                .toList())
                        .build(),
                AnalyzerParameters.newBuilder(good)
                        .setReadWeight(0)
                        .setWriteWeight(0)
                        .build(),
                AnalyzerParameters.newBuilder(good).setDemandFloor(Double.NaN).build())) {
            assertInstanceOf(Decoded.Rejected.class, check.checked(new Decoded.Value<>(bad)), bad::toString);
        }
    }
}
