package io.foreshard.flink.analyzer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.foreshard.flink.AnalyzedLog;
import io.foreshard.flink.TestConfiguration;
import io.foreshard.schemas.AccessAnomaly;
import io.foreshard.schemas.MapScope;
import io.foreshard.schemas.Operation;
import io.foreshard.schemas.QueryKind;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Gives the shipped example to {@code foreshard analyze}, and to the job's operator as if it came live. {@code AnalyzerIT} compares them on a cluster. */
class AnalyzeAgreementTest {

    private static final Path EXAMPLE = Path.of("../examples/analyze/access.csv");
    private static final long LATENESS = Duration.ofMinutes(5).toMillis();

    /** Thresholds are learned from all items, and Flink visits those of one window in no fixed order. So each customer has a run of its own. */
    @ParameterizedTest
    @ValueSource(strings = {"alice", "bob", "carol", "desk"})
    void theCommandFindsTheScoresForecastsAndAnomaliesOfTheJob(String customer, @TempDir Path folder) throws Exception {
        List<String> lines = endingOnTheHour(Files.readAllLines(EXAMPLE).stream()
                .filter(line -> line.startsWith("time,") || line.contains(customer))
                .toList());
        Path configuration = folder.resolve("foreshard.yaml");
        TestConfiguration.document(folder, "127.0.0.1:9092").write(configuration);
        AnalyzedLog command =
                AnalyzedLog.of(Files.write(folder.resolve("log.csv"), lines), folder, "--config=" + configuration);

        try (AnalysisHarness job = AnalysisHarness.open(Map.of())) {
            job.map(MapScope.CUSTOMER, customer, null, lines.get(1).split(",", -1)[2] + "-1", 1);
            sendLive(job, lines.subList(1, lines.size()));

            command.requireEqualTo(
                    job.ask(QueryKind.EXPLAIN, customer).getDemands().get(0).getScore());
            requireEqual(job.anomalies(), command.rows("anomalies", customer), lines);
            assertFalse(job.anomalies().isEmpty());
        }
    }

    /** The command's windows begin at the end of the log, and those of an explanation on the hour. So the last access is repeated at the next full hour. */
    private static List<String> endingOnTheHour(List<String> lines) {
        String[] timeAndRest = lines.getLast().split(",", 2);
        Instant hour =
                Instant.parse(timeAndRest[0]).truncatedTo(ChronoUnit.HOURS).plus(Duration.ofHours(1));
        return Stream.concat(lines.stream(), Stream.of(hour + "," + timeAndRest[1]))
                .toList();
    }

    private static void sendLive(AnalysisHarness job, List<String> lines) throws Exception {
        long closing = Instant.parse("2026-01-05T00:00:00Z").toEpochMilli() + LATENESS;
        for (String line : lines) {
            String[] cells = line.split(",", -1);
            long time = Instant.parse(cells[0]).toEpochMilli();
            for (; closing <= time; closing += AnalysisHarness.HOUR) {
                job.clock(closing).watermark(closing - LATENESS - 1);
            }
            job.clock(time)
                    .access(cells[1], "*", cells[2], time, cells[3].equals("POST") ? Operation.WRITE : Operation.READ);
        }
    }

    /** The rows have the final figures, which begin with those of the job's first reports. */
    private static void requireEqual(List<AccessAnomaly> ofJob, List<JsonNode> rows, List<String> lines) {
        assertEquals(
                ofJob.stream()
                        .map(anomaly ->
                                anomaly.getKind() + anomaly.getRegion() + Instant.ofEpochMilli(anomaly.getTimestamp()))
                        .toList(),
                rows.stream()
                        .map(row -> row.get("kind").asText()
                                + row.get("region").asText()
                                + row.get("time").asText())
                        .toList());
        for (int index = 0; index < rows.size(); index++) {
            JsonNode row = rows.get(index);
            assertEquals(accessesIn(row, lines), row.get("observed").asLong(), row::toString);
            for (String figure : List.of("observed", "expected", "severity")) {
                assertTrue(
                        (double) ofJob.get(index).get(figure) <= row.get(figure).asDouble() + AnalyzedLog.ROUNDING,
                        figure);
            }
        }
    }

    private static long accessesIn(JsonNode anomaly, List<String> lines) {
        Instant since = Instant.parse(anomaly.get("since").asText());
        Instant until = Instant.parse(anomaly.get("until").asText());
        return lines.stream()
                .filter(line -> line.contains(anomaly.get("region").asText()))
                .map(line -> Instant.parse(line.substring(0, line.indexOf(','))))
                .filter(time -> !time.isBefore(since) && !time.isAfter(until))
                .count();
    }
}
