package io.foreshard.whatif;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Logs that invite a wrong "Worth it", with the shipped defaults. */
class WhatIfVerdictTest {

    private static final String CASES = "src/test/resources/cases/";

    @TempDir
    private Path folder = Path.of("");

    private final StringWriter printed = new StringWriter();

    private int run(String... words) {
        return WhatIf.commandLine()
                .setOut(new PrintWriter(printed))
                .setErr(new PrintWriter(printed))
                .execute(Stream.concat(
                                Stream.of(words),
                                Stream.of(
                                        "--json=" + folder.resolve("result.json"),
                                        "--html=" + folder.resolve("page.html")))
                        .toArray(String[]::new));
    }

    private JsonNode answer(String... words) throws IOException {
        assertEquals(0, run(words), printed::toString);
        return new ObjectMapper().readTree(folder.resolve("result.json").toFile());
    }

    @ParameterizedTest
    @CsvSource({
        "pages.csv.gz, 3600, 0, Not worth it",
        "settled.csv --home=us-east, 90, 0, Not worth it: place each customer once",
        "border.csv, 72, 0, the places are so near",
        "zones.csv, 48, 0, each waits only 1.0 ms",
        "states.csv, 48, 0, only 0.0 %",
        "state-names.csv, 48, 0, only 0.0 %",
        "null.csv, 48, 48, only 0.0 %",
        "zero.csv, 48, 1, Worth it",
        "batch.json, 60, 0, from 95.0 % to 5.0 %"
    })
    void theCountAndTheVerdictAreRight(String arguments, int accesses, int skipped, String words) throws IOException {
        JsonNode answer = answer((CASES + arguments).split(" ", -1));

        assertEquals(accesses, answer.path("accesses").asInt());
        assertEquals(skipped, answer.path("skipped").asInt());
        assertTrue(answer.at("/verdict/sentence").asText().contains(words), printed::toString);
    }

    @Test
    void aPlainLogAsksForADatabaseAndItsRefusedRequestsDoNotCount() throws IOException {
        String log = CASES + "refused.log.gz";
        assertEquals(2, run(log));
        assertTrue(printed.toString().matches("(?s).*--addresses FILE.*db-ip.com.*"), printed::toString);

        String ranges = "--addresses="
                + Files.writeString(folder.resolve("ranges.csv"), "192.0.2.0/24,US\n,\n203.0.113.0/24,JP\n");
        JsonNode answer = answer(log, ranges);
        assertEquals("[\"us-east\"]", answer.path("regions").toString());
        assertEquals(
                400, answer.path("accesses").asInt() + answer.path("excluded").asInt());
        assertEquals(
                400, answer(log, ranges, "--count-refused").path("accesses").asInt());
    }

    @Test
    void inACompressedRunARefreshTakesMinutesOfTheLog() throws IOException {
        Path log = Files.writeString(folder.resolve("log.csv"), """
                time,customer,item,region,operation
                2026-01-05T10:00:00Z,ann,cart,us-east,WRITE
                2026-01-05T10:01:00Z,ann,cart,us-east,WRITE
                2026-01-05T11:00:00Z,ann,cart,eu-west,READ
                2026-01-05T12:00:00Z,ann,cart,us-east,WRITE
                2026-01-05T12:01:00Z,ann,cart,eu-west,READ
                """);
        Path compressed = Files.writeString(folder.resolve("fast.yaml"), "timeScale: {factor: 1920}");
        String withStandingCopies = "/steps/3/waiting_share";
        assertEquals(
                0.2,
                answer(log.toString(), "--data=keys").at(withStandingCopies).asDouble());
        assertEquals(
                0.4,
                answer(log.toString(), "--data=keys", "--config=" + compressed)
                        .at(withStandingCopies)
                        .asDouble());
    }

    @Test
    void aFolderAndAPatternAreReadByOneMapping() throws IOException {
        Path logs = Files.createDirectory(folder.resolve("logs"));
        for (String name : List.of("quiet.log", "rotated.log.1", "rotated.log.gz")) {
            Files.copy(Path.of(CASES, name), logs.resolve(name));
        }
        Files.createSymbolicLink(logs.resolve("latest.log"), logs.resolve("rotated.log.1"));
        Files.writeString(logs.resolve("prices.csv"), "fruit,colour,price\napple,red,3\n");

        for (String files : List.of(logs + "/*.log*", logs.toString())) {
            JsonNode answer = answer("us-east=" + files);
            assertEquals(
                    List.of(300, 20, 1),
                    List.of(
                            answer.path("accesses").asInt(),
                            answer.path("skipped").asInt(),
                            answer.path("mappings").size()));
        }
        assertTrue(printed.toString().contains("Warning: the answer leaves out 1 file"), printed::toString);
    }

    /** Every hour, us-east writes two items twice each, and eu-west then reads each once. Only its first two reads wait if there are standing copies. */
    @Test
    void copiesAreRecommendedOnlyForKeysThatMayBeStale() throws IOException {
        StringBuilder rows = new StringBuilder("time,customer,item,region,operation\n");
        for (int i = 0; i < 300; i++) {
            rows.append(1_767_254_400 + 600 * i)
                    .append(i % 2 == 0 ? ",acme,cart," : ",acme,list,")
                    .append(i % 6 < 4 ? "us-east,WRITE\n" : "eu-west,READ\n");
        }
        String log = Files.writeString(folder.resolve("keys.csv"), rows).toString();
        assertEquals(4, answer(log).path("steps").size(), "reads are strict, so no row has a cache");
        Path carts = Files.writeString(folder.resolve("carts.yaml"), "sidecar: {boundedKeys: ['*:cart']}");
        assertEquals(
                (1 + 50) / 300.0,
                answer(log, "--config=" + carts).at("/steps/3/waiting_share").asDouble(),
                "the first read of the cart waits, and each one of the list");

        JsonNode keys = answer(log, "--data=keys");
        assertEquals("COPIES", keys.at("/verdict/recommendation").asText());
        assertEquals(100 / 300.0, keys.at("/steps/2/waiting_share").asDouble());
        assertEquals(2 / 300.0, keys.at("/steps/3/waiting_share").asDouble());
        assertEquals(
                "planner.moveCostRoundTrips: 0.5", keys.at("/prices/0/setting").asText());

        assertEquals(
                "NOTHING",
                answer(log, "--data=tables", "--round-trips=1")
                        .at("/verdict/recommendation")
                        .asText());
        assertEquals(4, answer("--trace=" + log, "--cost=3").path("steps").size());
    }

    /** A move of three round trips cannot pay for visits of four requests with one round trip each, but it does with four each. */
    @Test
    void theRoundTripsOfARequestPriceItsWaitingAndLetThePlannerMove() throws IOException {
        StringBuilder rows = new StringBuilder("time,customer,region\n");
        for (int i = 0; i < 400; i++) {
            rows.append(1_767_254_400 + 600 * i).append(i % 8 < 4 ? ",acme,us-east\n" : ",acme,eu-west\n");
        }
        String log = Files.writeString(folder.resolve("pages.csv"), rows).toString();
        JsonNode single = answer(log, "--cost=3");
        assertEquals("NOTHING", single.at("/verdict/recommendation").asText());

        JsonNode tables = answer(log, "--cost=3", "--data=tables");
        assertEquals(4, tables.path("round_trips_per_access").asDouble());
        assertTrue(printed.toString().contains("A remote access waits for 4 round trips"), printed::toString);
        assertEquals(
                200 * 4 * tables.path("mean_round_trip_ms").asDouble(),
                tables.at("/steps/0/waiting_ms").asDouble(),
                1e-6);
        assertEquals(99 * 3, tables.path("optimum").asDouble(), 1e-6);
        JsonNode planned = tables.at("/placements/0");
        assertEquals(
                4.0 * planned.path("remote").asInt() + 3 * planned.path("moves").asInt(),
                planned.path("cost").asDouble(),
                1e-6);
        assertTrue(planned.path("moves").asInt() > 80, printed::toString);
        assertEquals(2, run(log, "--round-trips=0.5"));
    }

    /** A team works in two regions by turns. If its log is an hour late, following misses the first of each shift's three hours. */
    @Test
    void aLateLogMakesTheForecastMatter() throws IOException {
        StringBuilder rows = new StringBuilder("time,customer,region\n");
        for (int shift = 0; shift < 80; shift++) {
            for (int i = 0; i < 36; i++) {
                rows.append(1_767_254_400 + 43_200 * shift + 300 * i)
                        .append(shift % 2 == 0 ? ",acme,eu-west\n" : ",acme,us-east\n");
            }
        }
        JsonNode answer =
                answer(Files.writeString(folder.resolve("shifts.csv"), rows).toString(), "--log-delay=1h");

        assertEquals(13 / 36.0, answer.at("/steps/2/waiting_share").asDouble(), 0.05, printed::toString);
        assertEquals("FORECAST", answer.at("/verdict/recommendation").asText(), printed::toString);
    }
}
