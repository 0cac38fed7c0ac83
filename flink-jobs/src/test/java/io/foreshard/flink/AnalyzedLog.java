package io.foreshard.flink;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.foreshard.schemas.MobilityScore;
import io.foreshard.schemas.RegionForecast;
import io.foreshard.whatif.analyze.Analyze;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;

/** The files that {@code foreshard analyze} has written for a log, to be compared with what the job publishes. */
public record AnalyzedLog(Path folder) {

    /** The files have three decimals. */
    public static final double ROUNDING = 0.00051;

    public static AnalyzedLog of(Path log, Path folder, String... options) {
        StringWriter printed = new StringWriter();
        String[] arguments = Stream.concat(
                        Stream.of(log.toString(), "--jsonl=" + folder, "--html=" + folder.resolve("page.html")),
                        Stream.of(options))
                .toArray(String[]::new);
        int exit = Analyze.commandLine()
                .setOut(new PrintWriter(printed))
                .setErr(new PrintWriter(printed))
                .execute(arguments);
        assertEquals(0, exit, printed::toString);
        return new AnalyzedLog(folder);
    }

    public List<JsonNode> rows(String file, String customer) throws IOException {
        List<JsonNode> rows = new ObjectMapper()
                .readerFor(JsonNode.class)
                .<JsonNode>readValues(Files.readString(folder.resolve(file + ".jsonl")))
                .readAll();
        return rows.stream()
                .filter(row -> row.get("customerId").asText().equals(customer))
                .toList();
    }

    /** Compares the score of a customer's only item, and each of its forecasts. */
    public void requireEqualTo(MobilityScore ofJob) throws IOException {
        JsonNode score = rows("scores", ofJob.getCustomerId()).get(0);
        assertEquals(
                Instant.ofEpochMilli(ofJob.getWindowEnd()).toString(),
                score.get("time").asText());
        assertEquals(ofJob.getAccesses(), score.get("accesses").asLong());
        assertEquals(ofJob.getHomeRegion(), score.get("homeRegion").asText());
        assertEquals(ofJob.getBestRegion(), score.get("bestRegion").asText());
        assertEquals(ofJob.getScore(), score.get("score").asDouble(), ROUNDING);
        assertEquals(ofJob.getScoreLower(), score.get("lower").asDouble(), ROUNDING);
        assertEquals(ofJob.getScoreUpper(), score.get("upper").asDouble(), ROUNDING);
        List<JsonNode> forecasts = rows("forecasts", ofJob.getCustomerId());
        assertEquals(ofJob.getForecasts().size(), forecasts.size());
        for (int region = 0; region < forecasts.size(); region++) {
            requireEqual(ofJob.getForecasts().get(region), forecasts.get(region));
        }
    }

    private static void requireEqual(RegionForecast ofJob, JsonNode row) {
        int hours = ofJob.getWindowMeans().size();
        double weight = ofJob.getAccessWeight();
        assertEquals(ofJob.getRegion(), row.get("region").asText());
        assertEquals(ofJob.getModel(), row.get("model").asText());
        assertEquals(ofJob.getMean() * hours / weight, row.get("accesses").asDouble(), ROUNDING);
        assertEquals(ofJob.getLower() * hours / weight, row.get("lower").asDouble(), ROUNDING);
        assertEquals(ofJob.getUpper() * hours / weight, row.get("upper").asDouble(), ROUNDING);
        for (int hour = 0; hour < hours; hour++) {
            assertEquals(
                    ofJob.getWindowMeans().get(hour) / weight,
                    row.get("perWindow").get(hour).asDouble(),
                    ROUNDING);
        }
    }
}
