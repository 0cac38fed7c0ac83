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
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WhatIfTest {

    private static final long START = 1_767_571_200_000L;
    private static final long MINUTE = 60_000;

    /** One item: 3 accesses from eu, 4 from us, 1 from eu, 2 from ap; another one that never leaves eu. */
    private static final List<String> REGIONS = List.of("eu", "eu", "eu", "us", "us", "us", "us", "eu", "ap", "ap");

    @TempDir
    private Path folder = Path.of("");

    private final StringWriter printed = new StringWriter();

    private int run(String... arguments) {
        return WhatIf.commandLine()
                .setOut(new PrintWriter(printed))
                .setErr(new PrintWriter(printed))
                .execute(arguments);
    }

    @Test
    void noOutputReplacesAnInputOrAnotherOutput() throws IOException {
        String log = csv().toString();
        String before = Files.readString(Path.of(log));
        Path link = Files.createSymbolicLink(folder.resolve("link"), Path.of(log));
        String policy = write("policy.yaml", List.of("planner: {cooldown: 1h}")).toString();
        String page = folder.resolve("page.html").toString();

        assertEquals(2, run(log, "--html", log));
        assertEquals(2, run(log, "--html", page, "--json", link.toString()));
        assertEquals(2, run(log, "--config", policy, "--html", policy));
        assertEquals(2, run(log, "--html", page, "--json", page));
        assertEquals(2, run(log, "--html", folder.toString()));

        assertEquals(before, Files.readString(Path.of(log)));
        assertEquals(5, printed.toString().lines().count(), printed::toString);
    }

    @Test
    void aFolderOfLogsMayHoldThePageOfAnEarlierRun() throws IOException {
        String logs = csv().resolveSibling("").toString();
        String page = folder.resolve("page.html").toString();

        assertEquals(0, run(logs, "--html", page), printed::toString);
        assertEquals(0, run(logs, "--html", page), printed::toString);
    }

    private Path write(String name, List<String> lines) throws IOException {
        return Files.writeString(folder.resolve(name), String.join("\n", lines) + "\n");
    }

    private Path csv() throws IOException {
        List<String> rows = new ArrayList<>(List.of("timestamp_ms,customer_id,region,data_item"));
        IntStream.range(0, REGIONS.size()).forEach(i -> {
            rows.add((START + i * MINUTE) + ",alice," + REGIONS.get(i) + ",profile");
            rows.add((START + i * MINUTE + 1) + ",bob,eu,profile");
        });
        return write("log.csv", rows);
    }

    private Path json() throws IOException {
        List<String> rows = new ArrayList<>();
        IntStream.range(0, REGIONS.size()).forEach(i -> {
            rows.add("{\"customerId\":\"alice\",\"itemId\":\"profile\",\"timestamp\":" + (START + i * MINUTE)
                    + ",\"region\":\"" + REGIONS.get(i) + "\"}");
            rows.add("{\"customerId\":\"bob\",\"itemId\":\"profile\",\"timestamp\":" + (START + i * MINUTE + 1)
                    + ",\"region\":\"eu\",\"operation\":\"WRITE\"}");
        });
        Collections.reverse(rows);
        return write("log.jsonl", rows);
    }

    private JsonNode compare(Path log, String policy, String... more) throws IOException {
        Path result = folder.resolve("result.json");
        List<String> arguments = new ArrayList<>(List.of(
                "--trace=" + log,
                "--policy-config=" + write("policy.yaml", List.of(policy)),
                "--json=" + result,
                "--html=" + folder.resolve("page.html")));
        arguments.addAll(List.of(more));
        assertEquals(0, run(arguments.toArray(String[]::new)), printed::toString);
        return new ObjectMapper().readTree(result.toFile());
    }

    private static JsonNode placement(JsonNode result, int index) {
        return result.get("placements").get(index);
    }

    @Test
    void costsAreThoseOfAPlainCount() throws IOException {
        JsonNode result = compare(csv(), "planner: {policy: follow-last, cooldown: 0s, scoreHigh: 0}", "--cost=1.5");
        // alice asks 6 times from elsewhere; following her takes 3 moves, each after one remote access
        assertEquals(6, placement(result, 1).get("cost").asDouble(), 1e-9);
        assertEquals(3 + 3 * 1.5, placement(result, 2).get("cost").asDouble(), 1e-9);
        // the cheapest: to us for 4 accesses, then to ap; one access from eu stays remote
        assertEquals(2 * 1.5 + 1, result.get("optimum").asDouble(), 1e-9);
        assertEquals(
                "best of 16 fixed rules: nothing moves",
                placement(result, 3).get("name").asText());
        assertEquals(7.5 / 6, placement(result, 0).get("over_best_rule").asDouble(), 1e-9);
        assertEquals(2, result.get("items").asInt());
        assertEquals(
                placement(result, 2).get("cost"), placement(result, 0).get("cost"), "the planner's own follow-last");
    }

    @Test
    void thePolicyThresholdIsShownWithTheFiguresOfItsOwnReplay() throws IOException {
        JsonNode asked = placement(compare(csv(), "planner: {policy: threshold}", "--home=us"), 0);
        JsonNode result = compare(csv(), "planner: {policy: follow-last}", "--home=us");

        JsonNode beside = result.get("threshold_placement");
        assertTrue(asked.get("moves").asInt() > 0);
        assertTrue(
                asked.get("moves").asInt() < placement(result, 0).get("moves").asInt());
        assertEquals(asked.get("timeline"), beside.get("timeline"));
        assertEquals("Foreshard with the policy threshold", beside.get("label").asText());
        assertEquals(4, result.get("placements").size(), "the other placements keep their positions");
        assertTrue(printed.toString().contains("\nForeshard with the policy threshold  "), printed::toString);
    }

    @Test
    void itemsStartAtTheGivenHome() throws IOException {
        JsonNode result =
                compare(csv(), "planner: {policy: follow-last, cooldown: 0s, scoreHigh: 0}", "--cost=1.5", "--home=us");
        assertEquals(6 + 10, placement(result, 2).get("remote").asInt(), "all but alice's four accesses from us");
        assertEquals(4 + 1, placement(result, 1).get("moves").asInt(), "both customers go to eu first");
        assertEquals(placement(result, 1).get("cost"), placement(result, 0).get("cost"));
    }

    @Test
    void accessesDuringAMoveAreServedByTheOldHome() throws IOException {
        List<String> rows = new ArrayList<>(List.of("timestamp_ms,customer_id,region,data_item"));
        IntStream.range(0, 10)
                .forEach(i -> rows.add((START + i * MINUTE) + ",alice," + (i < 2 ? "eu" : "us") + ",doc"));
        JsonNode result = compare(
                write("relocation.csv", rows),
                "planner: {policy: follow-last, cooldown: 0s, scoreHigh: 0}",
                "--move-duration=150s");
        // the move begins in minute 2 and takes effect between minutes 4 and 5
        for (int planner : new int[] {0, 1}) {
            assertEquals(3, placement(result, planner).get("remote").asInt());
            assertEquals(1, placement(result, planner).get("moves").asInt());
        }
    }

    /** The log of a web server in one region: alice is served there once an hour, from one hour up to another. */
    private String serverLog(String region, int fromHour, int toHour) throws IOException {
        List<String> rows = new ArrayList<>(List.of("at,shop"));
        IntStream.range(fromHour, toHour).forEach(hour -> rows.add((START + hour * 60L * MINUTE) + ",alice"));
        return region + "=" + write(region + ".csv", rows);
    }

    @Test
    void aVerdictFromAnHourSaysThatTheLogIsShort() throws IOException {
        List<String> rows = new ArrayList<>(List.of("timestamp_ms,customer_id,region,data_item"));
        IntStream.range(0, 60)
                .forEach(i -> rows.add(
                        (START + i * MINUTE) + (i < 30 ? ",alice,eu-west,profile" : ",alice,us-east,profile")));
        String log = write("hour.csv", rows).toString();
        assertEquals(0, run(log, "--home=us-east", "--html=" + folder.resolve("page.html")), printed::toString);
        assertTrue(printed.toString().contains("; but the log covers less than a day.\n"), printed::toString);
    }

    @Test
    void logsAloneGiveAVerdictAndShowWhoGains() throws IOException {
        Path json = folder.resolve("result.json");
        Path followLast = write("follow.yaml", List.of("planner: {policy: follow-last, cooldown: 0s, scoreHigh: 0}"));
        List<String> arguments = new ArrayList<>(List.of(
                serverLog("us-east", 0, 10),
                serverLog("eu-west", 10, 100),
                "--customer=shop",
                "--time=at",
                "--home=US-EAST-1",
                "--json=" + json,
                "--html=" + folder.resolve("page.html")));
        assertEquals(0, run(arguments.toArray(String[]::new)), printed::toString);
        assertTrue(
                printed.toString().contains("accessLogs:\n  format: csv\n  columns: [at, shop]\n"), printed::toString);
        assertTrue(printed.toString().contains("\nNot worth it: place each customer once"), printed::toString);

        arguments.add("--config=" + followLast);
        assertEquals(0, run(arguments.toArray(String[]::new)), printed::toString);
        JsonNode result = new ObjectMapper().readTree(json.toFile());
        // of 90 accesses from eu-west, only the first still waits: for 82 ms, since the two are 5,450 km apart
        assertEquals(
                "Not worth it: place each customer once, in its usual region. That would have cut the accesses that wait from 90.0 % to 10.0 %. Foreshard with its 1 move leaves 1.0 %.",
                result.at("/verdict/sentence").asText());
        assertEquals(
                "{\"customer\":\"alice\",\"accesses\":100,\"remote_before\":90,\"remote\":1,\"moves\":1,\"saved_ms\":7298.0}",
                result.at("/top_customers/0").toString());
        assertEquals(List.of("us-east", "eu-west"), result.at("/example/homes").findValuesAsText("region"));
        assertEquals(
                START + 600 * MINUTE + 2000,
                result.at("/example/homes/1/from_ms").asLong());
    }

    /** The tenant has 200 keys, uses each twice a day, and changes its region six times. */
    @Test
    void aTenantThatTravelsIsChargedOneMoveForAllKeysThatGoTogether() throws IOException {
        List<String> rows = new ArrayList<>(List.of("timestamp_ms,customer_id,region,data_item"));
        for (int n = 0; n < 22 * 400; n++) {
            int day = n / 400;
            long time = START + (day * 1_440L + n % 400) * MINUTE;
            rows.add(time + ",acme," + (day % 7 < 5 ? "eu-west" : "ap-northeast") + ",user" + n % 200);
        }
        Path json = folder.resolve("result.json");
        String log = write("trips.csv", rows).toString();

        assertEquals(
                0,
                run(log, "--home=eu-west", "--json=" + json, "--html=" + folder.resolve("page.html")),
                printed::toString);

        JsonNode result = new ObjectMapper().readTree(json.toFile());
        assertTrue(result.at("/verdict/sentence").asText().startsWith("Worth it"), printed::toString);
        // Before each of its six moves, a few keys go alone.
        assertTrue(result.at("/top_customers/0/moves").asLong() <= 6 * 10, printed::toString);
    }

    @Test
    void movesThatCostMoreThanTheySaveAreNotWorthIt() throws IOException {
        JsonNode result = compare(csv(), "planner: {policy: follow-last, cooldown: 0s, scoreHigh: 0}", "--cost=1.5");
        assertEquals(
                "Not worth it: Foreshard would have taken the remote accesses from 30.0 % to 15.0 % with 3 moves, which"
                        + " costs 25.0 % more once the moves are paid for.",
                result.at("/verdict/sentence").asText());
    }

    @Test
    void withoutAPolicyThePlannerKnowsTheGivenCost() throws IOException {
        Path result = folder.resolve("result.json");
        assertEquals(0, run(csv().toString(), "--cost=5000", "--json=" + result), printed::toString);
        JsonNode planner = placement(new ObjectMapper().readTree(result.toFile()), 0);
        assertEquals(0, planner.required("moves").asLong(), planner::toString);
    }

    @Test
    void aMappingForAnotherLogDoesNotHideTheFieldsOfThisOne() throws IOException {
        String policy = "accessLogs: {customer: 'path ~ ^/shops/([^/]+)', region: remote_addr, format: combined}";
        for (Path log : List.of(csv(), json())) {
            assertEquals(20, compare(log, policy).get("accesses").asInt());
        }
    }

    @Test
    void roundTripsOfThePolicyArePrices() throws IOException {
        String policy = "{regions: [eu, us, ap], roundTrips: {eu: {us: 100ms, ap: 200ms}, us: {ap: 300ms}}}";
        JsonNode result = compare(csv(), policy);
        assertEquals(
                (4 * 100 + 2 * 200) / 200.0, placement(result, 1).get("cost").asDouble(), 1e-9);
        assertEquals(3, result.get("move_cost").asDouble(), "the planner's default");
    }

    @Test
    void jsonLinesInAnyOrderAreTheSameLog() throws IOException {
        JsonNode sorted = compare(csv(), "planner: {}");
        JsonNode shuffled = compare(json(), "planner: {}");
        assertEquals(sorted.get("placements"), shuffled.get("placements"));
    }

    @Test
    void thePageHoldsItsDataAndNeedsNoNetwork() throws IOException {
        compare(csv(), "planner: {}");
        String page = Files.readString(folder.resolve("page.html"));
        assertTrue(page.contains("\"over_optimum\""), "no data");
        assertTrue(!page.contains("{{") && !page.contains("src="), "something is missing or loaded");
    }

    @Test
    void whereNothingIsRemoteThereIsNothingToCompareWith() throws IOException {
        Path home = write(
                "home.csv",
                List.of(
                        "timestamp_ms,customer_id,region,data_item",
                        START + ",bob,eu,doc",
                        (START + 1) + ",bob,eu,doc"));
        JsonNode result = compare(home, "planner: {}");
        assertEquals(0, result.get("optimum").asDouble(), 0);
        assertTrue(placement(result, 0).get("over_optimum").isNull(), result::toString);
        assertTrue(printed.toString().contains("nothing moves"), printed::toString);
        assertTrue(printed.toString().contains("Not worth it: even if nothing moves, only 0.0 %"), printed::toString);
    }

    @Test
    void badInputIsNamed() throws IOException {
        String log = "--trace=" + csv();
        String good = "--policy-config=" + write("good.yaml", List.of("planner: {}"));
        assertEquals(
                2, run(log, "--policy-config=" + write("bad.yaml", List.of("planner: {coldown: 1h, scoreHigh: 2}"))));
        assertTrue(printed.toString().contains("Did you mean 'cooldown'?"), printed::toString);
        assertTrue(printed.toString().contains("planner.scoreHigh is '2'"), printed::toString);
        assertEquals(2, run(log, good, "--cost=0"));
        assertEquals(2, run(log, "--customer=tennant"));
        assertTrue(printed.toString().contains("--customer names 'tennant', which is none of them"), printed::toString);
        assertEquals(2, run());
        assertEquals(2, run("--trace=" + write("cut.jsonl", List.of("{\"customerId\":\"alice\"}")), good));
        assertTrue(printed.toString().contains("cut.jsonl line 1: "), printed::toString);
        String narrow =
                "--policy-config=" + write("narrow.yaml", List.of("{regions: [eu, us], roundTrips: {eu: {us: 80ms}}}"));
        assertEquals(2, run(log, narrow));
        assertTrue(printed.toString().contains("accesses from region ap"), printed::toString);
    }
}
