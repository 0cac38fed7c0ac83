package io.foreshard.benchmarks.placement;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class PlacementBenchmarkTest {

    private static final String HEADER = "timestamp_ms,customer_id,region,data_item";
    private static final long START = 1_767_571_200_000L;
    private static final long HOUR = 3_600_000;

    @TempDir
    private Path folder = Path.of("");

    private final StringWriter printed = new StringWriter();

    /** Items that are used in two regions by turns, twelve hours each, and some that now and then have a stray access. */
    private static List<String> tides(int days) {
        Random random = new Random(3);
        List<String> rows = new ArrayList<>();
        for (long hour = 0; hour < 24L * days; hour++) {
            boolean night = hour % 24 >= 12;
            for (int access = 0; access < 24; access++) {
                int item = access % 12;
                String region = item % 3 == 0 ? (random.nextInt(30) == 0 ? "ap" : "eu") : night ? "us" : "eu";
                rows.add((START + hour * HOUR + access * 90_000L + 7) + ",c" + item + "," + region + ",doc");
            }
        }
        return rows;
    }

    private Path write(String name, List<String> rows) throws IOException {
        Path file = folder.resolve(name);
        String text = HEADER + "\n" + String.join("\n", rows) + "\n";
        try (OutputStream out = name.endsWith(".gz")
                ? new GZIPOutputStream(Files.newOutputStream(file))
                : Files.newOutputStream(file)) {
            out.write(text.getBytes(StandardCharsets.UTF_8));
        }
        return file;
    }

    private int run(Path trace, Path out, String... more) {
        CommandLine command = new CommandLine(new PlacementBenchmark())
                .setOut(new PrintWriter(printed))
                .setErr(new PrintWriter(printed))
                .setExecutionExceptionHandler((failure, line, parsed) -> {
                    line.getErr().println(failure.getMessage());
                    return 2;
                });
        List<String> arguments = new ArrayList<>(List.of("--trace=" + trace, "--decisions=" + out));
        arguments.addAll(more.length > 0 ? List.of(more) : List.of("--cost=2"));
        return command.execute(arguments.toArray(String[]::new));
    }

    private List<String> decisions(Path trace, String... more) throws IOException {
        Path out = folder.resolve("decisions.csv");
        assertEquals(0, run(trace, out, more), printed::toString);
        List<String> lines = Files.readAllLines(out);
        assertEquals("timestamp_ms,customer_id,data_item,target_region", lines.get(0));
        return lines.subList(1, lines.size());
    }

    /** An item's last access of a tide comes 42 minutes before its first of the next. */
    private static boolean liesInThePauseBeforeItsTide(String move) {
        String[] fields = move.split(",", -1);
        long firstAccess = START
                + Integer.parseInt(fields[1].substring(1)) * 90_000L
                + 7
                + (fields[3].equals("us") ? 12 * HOUR : 0);
        long early = Math.floorMod(firstAccess - Long.parseLong(fields[0]), 24 * HOUR);
        return early > 0 && early < 42 * 60_000;
    }

    /** This needs the shipped price. At a lower one a rule follows two accesses in a row, and two strays can come in a row by chance. */
    @Test
    void tidesAreFollowedAheadAndStraysAreNot() throws IOException {
        List<String> moves = decisions(write("tides.csv", tides(28)), "--cost=3");
        long ahead = moves.stream()
                .filter(move -> Long.parseLong(move.split(",", -1)[0]) > START + 14 * 24 * HOUR)
                .filter(PlacementBenchmarkTest::liesInThePauseBeforeItsTide)
                .count();
        // 8 items change twice a day for 14 days
        assertTrue(ahead > 0.8 * 8 * 2 * 14, () -> ahead + " moves in the pause before a change");
        // The planner starts by following every access, and learns from what that costs.
        assertTrue(
                moves.stream()
                        .filter(move -> Long.parseLong(move.split(",", -1)[0]) > START + 7 * 24 * HOUR)
                        .noneMatch(move -> move.endsWith(",ap")),
                "a stray was followed after the first week");
    }

    @Test
    @Tag("release")
    void cuttingTheTraceLeavesTheDecisionsBeforeUnchanged() throws IOException {
        List<String> rows = tides(10);
        List<String> whole = decisions(write("whole.csv", rows));
        assertEquals(whole, decisions(write("again.csv.gz", rows)));
        for (int cut : new int[] {100, 1_001, 3_333}) {
            String last = rows.get(cut - 1).split(",", -1)[0];
            List<String> before = decisions(write("cut.csv", rows.subList(0, cut)));
            assertEquals(
                    whole.stream()
                            .filter(move -> Long.parseLong(move.split(",", -1)[0]) <= Long.parseLong(last))
                            .toList(),
                    before);
        }
    }

    /** One item: 4 accesses from eu, 6 from us; another one that never leaves eu. A move costs 2. */
    @Test
    void costsAreThoseOfAPlainCount() throws IOException {
        List<String> rows = new ArrayList<>();
        for (int i = 0; i < 10; i++) {
            rows.add((START + i * HOUR) + ",c1," + (i < 4 ? "eu" : "us") + ",doc");
            rows.add((START + i * HOUR) + ",c2,eu,doc");
        }
        Path json = folder.resolve("out.json");
        assertEquals(0, run(write("a.csv", rows), folder.resolve("moves.csv"), "--cost=2", "--out=" + json));
        JsonNode result = new ObjectMapper().readTree(json.toFile());
        assertEquals(2, result.get("optimum").asDouble(), "one move ahead of the first access from us");
        Map<String, Double> costs = new HashMap<>();
        result.get("placements")
                .forEach(one ->
                        costs.put(one.get("name").asText(), one.get("cost").asDouble()));
        assertEquals(3 + 16, costs.size());
        assertEquals(6, costs.get("nothing moves"));
        assertEquals(1 + 2, costs.get("follow the last access"));
        assertEquals(3 + 2, costs.get("3 in a row"));
        assertTrue(printed.toString().contains("follow the last access"), printed::toString);
        assertEquals(
                "Foreshard with the policy threshold",
                result.at("/threshold_placement/name").asText());
        assertEquals(1, result.at("/served_ahead/Foreshard/all/arrivals").asInt());
        assertTrue(result.at("/served_ahead/Foreshard/from_fourth_week/share").isNull());
        assertTrue(
                printed.toString().lines().anyMatch(line -> line.matches("Foreshard +0.0 % of 1 +no arrivals +1 +1")),
                printed::toString);
    }

    /** On generated demand with learnable tides, the timetable alone beats every fixed rule by a fifth, and the forecasts add to that. */
    @Test
    @Tag("release")
    void meansInPlaceOfForecastsCostMore() throws IOException {
        Path json = folder.resolve("out.json");
        CommandLine command = new CommandLine(new PlacementBenchmark()).setErr(new PrintWriter(printed));
        assertEquals(0, command.execute("--customers=40", "--out=" + json), printed::toString);
        JsonNode placements = new ObjectMapper().readTree(json.toFile()).get("placements");
        double shipped = placements.get(0).get("cost").asDouble();
        double means = placements.get(2).get("cost").asDouble();
        assertTrue(means > shipped, () -> means + " with means, " + shipped + " with forecasts");
        assertTrue(placements.get(0).get("over_best_rule").asDouble() < 0.75, placements.get(0)::toString);
        assertTrue(placements.get(2).get("over_best_rule").asDouble() < 0.8, placements.get(2)::toString);
    }

    /** Each of the 300 keys is written ten times after the journey. */
    @Test
    void aTravellingTenantWaitsLessThanIfEachKeyFollowsOrStays() throws IOException {
        Path json = folder.resolve("out.json");
        CommandLine command = new CommandLine(new PlacementBenchmark())
                .setOut(new PrintWriter(printed))
                .setErr(new PrintWriter(printed));

        assertEquals(0, command.execute("--tenant=100", "--move-duration=2s", "--out=" + json), printed::toString);

        Map<String, Integer> remote = new HashMap<>();
        new ObjectMapper()
                .readTree(json.toFile())
                .get("placements")
                .forEach(one ->
                        remote.put(one.get("name").asText(), one.get("remote").asInt()));
        assertEquals(3_000, remote.get("nothing moves"));
        assertEquals(300, remote.get("follow the last access"));
        assertTrue(remote.getOrDefault("Foreshard", Integer.MAX_VALUE) <= 20, remote::toString);
    }

    @Test
    void roundTripsCount() throws IOException {
        Path trips = folder.resolve("rtt.csv");
        Files.writeString(trips, "region_a,region_b,rtt_ms\neu,us,1\neu,ap,300\nus,ap,299\n");
        List<String> moves = decisions(write("tides.csv", tides(14)), "--rtt=" + trips, "--cost=2");
        assertTrue(moves.size() < 20, () -> moves.size() + " moves between neighbours");
    }

    @Test
    void badInputIsNamedInOneLine() throws IOException {
        Path out = folder.resolve("out.csv");
        assertEquals(2, run(write("a.csv", List.of(START + ",c1,?,doc")), out));
        assertEquals(2, run(write("c.csv", List.of("soon,c1,eu,doc")), out));
        assertEquals(2, run(write("d.csv", List.of()), out));
        assertEquals(2, run(write("e.csv", List.of(START + ",c1,eu,doc")), out, "--cost=0"));
        assertEquals(2, run(folder.resolve("e.csv"), out, "--tenant=0"));
        assertEquals(2, run(folder.resolve("e.csv"), out, "--tenant=100"));
        List<String> lines = printed.toString().lines().toList();
        assertTrue(lines.get(0).contains("a.csv line 2: region '?' is not the name of a region"), lines.get(0));
        assertTrue(lines.get(1).contains("c.csv line 2: the time is 'soon'; expected a time"), lines.get(1));
        assertTrue(lines.get(2).endsWith("d.csv holds no accesses"), lines.get(2));
        assertTrue(lines.get(3).startsWith("--cost"), lines.get(3));
        assertEquals("--tenant 0: expected 1 to 10,000 users", lines.get(4));
        assertTrue(lines.get(5).endsWith("expected one of them"), lines.get(5));
    }
}
