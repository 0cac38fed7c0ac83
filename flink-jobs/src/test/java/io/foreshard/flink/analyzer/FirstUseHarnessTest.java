package io.foreshard.flink.analyzer;

import static io.foreshard.flink.TestConfiguration.AMERICA;
import static io.foreshard.flink.TestConfiguration.ASIA;
import static io.foreshard.flink.TestConfiguration.EUROPE;
import static io.foreshard.flink.analyzer.AnalysisHarness.HOUR;
import static io.foreshard.flink.analyzer.AnalysisHarness.START;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.configuration.LiveParameters;
import io.foreshard.configuration.NeededSecrets;
import io.foreshard.configuration.NeededServers;
import io.foreshard.configuration.document.ConfigurationDocument;
import io.foreshard.flink.TestConfiguration;
import io.foreshard.schemas.MapScope;
import io.foreshard.schemas.MobilityScore;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.apache.flink.runtime.checkpoint.OperatorSubtaskState;
import org.junit.jupiter.api.Test;

/** The analyzer alone takes the region of an item's first access for its home. */
class FirstUseHarnessTest {

    private static final ForeshardConfiguration ALONE = alone("1h");
    private static final ForeshardConfiguration DEPLOYMENT = TestConfiguration.with(Map.of("analyzer.lateness", "0s"));

    @Test
    void aCustomerWhoNeverTravelsScoresZeroInEveryRegion() throws Exception {
        for (String region : List.of(EUROPE, AMERICA, ASIA)) {
            try (AnalysisHarness analysis = AnalysisHarness.open(ALONE)) {
                use(analysis, region, START);

                assertEquals(List.of("first-used-in-" + region), homes(analysis));
                analysis.scores().forEach(score -> assertEquals(0, score.getScore()));
            }
        }
    }

    @Test
    void aScoreSaysWhetherItsHomeIsAssumed() throws Exception {
        try (AnalysisHarness alone = AnalysisHarness.open(ALONE);
                AnalysisHarness deployed = AnalysisHarness.open(DEPLOYMENT)) {
            use(alone, EUROPE, START);
            use(deployed, EUROPE, START);

            assertEquals(true, alone.scores().get(0).getHomeAssumed());
            assertEquals(false, deployed.scores().get(0).getHomeAssumed());
        }
    }

    @Test
    void theHomeOutlastsAJourneyAndARestart() throws Exception {
        OperatorSubtaskState state;
        try (AnalysisHarness analysis = AnalysisHarness.open(ALONE)) {
            analysis.access("anna", "cart", ASIA, START);
            use(analysis, EUROPE, START);
            state = analysis.snapshot();
        }
        try (AnalysisHarness analysis = restore(ALONE, state)) {
            use(analysis, EUROPE, START + HOUR);

            assertEquals(List.of("first-used-in-ap-south"), homes(analysis));
            assertTrue(
                    analysis.scores().stream().allMatch(score -> score.getScore() > 0.5), analysis.scores()::toString);
        }
    }

    @Test
    void whatADeploymentHasLeftInTheTopicsChangesNoHome() throws Exception {
        try (AnalysisHarness analysis = AnalysisHarness.open(ALONE)) {
            analysis.rule(3, "us-east-1").map(MapScope.ITEM, "anna", "cart", "eu-west-1", 4);
            analysis.parameters(LiveParameters.of(DEPLOYMENT).toRecord(Instant.ofEpochMilli(START)));
            use(analysis, ASIA, START);

            assertEquals(List.of("first-used-in-ap-south"), homes(analysis));
        }
    }

    @Test
    void aDeploymentContinuesFromTheStateAndScoresForTheRealHome() throws Exception {
        try (AnalysisHarness analysis = restore(DEPLOYMENT, afterAnHourInAsia(ALONE))) {
            analysis.rule(3, "us-east-1");

            assertEquals(List.of("us-east-1"), homes(analysis));
            assertEquals(20, analysis.scores().get(0).getAccesses());
        }
    }

    @Test
    void theStateOfADeploymentRestoresWithoutItsShardMap() throws Exception {
        try (AnalysisHarness analysis = restore(ALONE, afterAnHourInAsia(DEPLOYMENT))) {
            analysis.reach(START + 8 * HOUR);

            assertEquals(List.of("first-used-in-ap-south"), homes(analysis));
        }
    }

    @Test
    void anItemThatBeginsAnewUnderALongerWindowWaitsForItsNextAccess() throws Exception {
        try (AnalysisHarness analysis = restore(alone("2h"), afterAnHourInAsia(ALONE))) {
            analysis.reach(START + 8 * HOUR);
            assertEquals(List.of(), homes(analysis));

            use(analysis, EUROPE, START + 8 * HOUR);
            assertEquals(List.of("first-used-in-eu-west"), homes(analysis));
        }
    }

    private static ForeshardConfiguration alone(String window) {
        return ConfigurationDocument.empty(Path.of(""))
                .set("regions", List.of(EUROPE, AMERICA, ASIA))
                .set("kafka.bootstrapServers", "127.0.0.1:9092")
                .set("analyzer.lateness", "0s")
                .set("analyzer.window", window)
                .toConfiguration(Map.of(), NeededSecrets.JOB, NeededServers.KAFKA);
    }

    private static OperatorSubtaskState afterAnHourInAsia(ForeshardConfiguration configuration) throws Exception {
        try (AnalysisHarness analysis = AnalysisHarness.open(configuration)) {
            use(analysis, ASIA, START);
            return analysis.snapshot();
        }
    }

    private static AnalysisHarness restore(ForeshardConfiguration configuration, OperatorSubtaskState state)
            throws Exception {
        return AnalysisHarness.restore(configuration, state, 100, START + HOUR);
    }

    /** Makes twenty accesses in an hour, and lets that hour end. */
    private static void use(AnalysisHarness analysis, String region, long hourStart) throws Exception {
        for (int minute = 1; minute <= 20; minute++) {
            long time = hourStart + minute * 60_000L;
            analysis.clock(time).access("anna", "cart", region, time);
        }
        analysis.reach(hourStart + HOUR);
    }

    private static List<String> homes(AnalysisHarness analysis) {
        return analysis.scores().stream()
                .map(MobilityScore::getHomePartition)
                .distinct()
                .toList();
    }
}
