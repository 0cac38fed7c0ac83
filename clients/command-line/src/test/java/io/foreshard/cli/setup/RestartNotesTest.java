package io.foreshard.cli.setup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.configuration.StartOptions;
import io.foreshard.configuration.document.ConfigurationDocument;
import io.foreshard.configuration.document.SettingRecords;
import io.foreshard.controlplane.members.RunningService;
import io.foreshard.schemas.ReportingJob;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RestartNotesTest {

    private static ForeshardConfiguration configuration(Map<String, Object> changes) {
        ConfigurationDocument document = ConfigurationDocument.empty(Path.of("."))
                .set("regions", List.of("eu", "us"))
                .set("roundTrips.eu.us", "80ms")
                .set("kafka.bootstrapServers", List.of("127.0.0.1:1"))
                .set("etcd.endpoints", List.of("127.0.0.1:2"))
                .set("accessLogs.customer", "url ~ [?&]id=([^%]+)")
                .set("partitions.eu-1.region", "eu")
                .set("partitions.eu-1.kind", "redis")
                .set("partitions.eu-1.host", "127.0.0.1")
                .set("partitions.eu-1.port", 3)
                .set("partitions.eu-1.password", "sesame");
        changes.forEach(document::set);
        return document.toConfiguration(Map.of());
    }

    private static List<String> notes(ReportingJob job, Map<String, Object> changes) {
        return new RestartNotes(configuration(changes)).ofJob(job, StartOptions.of(job, configuration(Map.of())));
    }

    @Test
    void eachChangedOptionIsNamedAndTheThresholdPointsToAPolicy() {
        assertEquals(
                List.of(
                        "Restart the planner to apply:",
                        "  planner.mode: advise (running with act)",
                        "  planner.scoreHigh: 0.3 (running with 0.02)",
                        "    A policy needs no restart: foreshard policy set NAME --customers '*' --threshold 0.3"),
                notes(ReportingJob.PLANNER, Map.of("planner.mode", "advise", "planner.scoreHigh", 0.3)));
    }

    @Test
    void aRoundTripNeedsARestartOfThePlannerAlone() {
        Map<String, Object> changes =
                Map.of("roundTrips.eu.us", "90ms", "analyzer.readWeight", 3, "analyzer.window", "60m");
        assertEquals(
                List.of("No changed option needs a restart of the analyzer."), notes(ReportingJob.ANALYZER, changes));
        assertEquals(
                List.of("Restart the planner to apply:", "  roundTrips.eu.us: 90ms (running with 80ms)"),
                notes(ReportingJob.PLANNER, changes));
    }

    @Test
    void anAddedOptionIsNamedAndALongValueIsShortened() {
        List<String> ranges =
                IntStream.range(0, 200).mapToObj(n -> "10." + n + ".0.0/16").toList();
        String line = notes(ReportingJob.ANALYZER, Map.of("accessLogs.aliases.eu", ranges))
                .get(1);
        assertTrue(
                line.matches("  accessLogs.aliases.eu: a long value with the hash .{36} .running with no value."),
                line);
    }

    @Test
    void duringARollingRestartEachExecutorIsJudgedByItsOwnOptions() {
        ForeshardConfiguration before = configuration(Map.of("executor.concurrency", 8));
        ForeshardConfiguration after = configuration(Map.of("executor.concurrency", 9, "executor.port", 5));
        assertEquals(
                List.of(
                        "No changed option needs a restart of executor a.",
                        "Restart executor b to apply:",
                        "  executor.concurrency: 9 (running with 8)",
                        "The options of executor c could not be compared. They are not reported in a form that this release can read."),
                new RestartNotes(after)
                        .ofExecutors(List.of(
                                new RunningService("a", Optional.of(StartOptions.ofExecutor(after))),
                                new RunningService("b", Optional.of(StartOptions.ofExecutor(before))),
                                new RunningService("c", Optional.empty()))));
    }

    @Test
    void secretsAreNotAmongTheTextsOfOptions() {
        Map<String, String> texts = SettingRecords.texts(configuration(Map.of()));
        assertEquals("3", texts.get("partitions.eu-1.port"));
        assertFalse(texts.containsKey("partitions.eu-1.password"));
        assertFalse(texts.toString().contains("sesame"));
    }

    @Test
    void aMalformedHeaderIsNotTakenForOptions() {
        for (String header : List.of("", "planner.mode", "planner.mode=%zz")) {
            assertEquals(Optional.empty(), StartOptions.decode(header), header);
        }
    }
}
