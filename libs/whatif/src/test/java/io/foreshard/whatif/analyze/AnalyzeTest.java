package io.foreshard.whatif.analyze;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.whatif.LogAnalyzer;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class AnalyzeTest {

    private static final Path PROJECT = Path.of("../..");
    private static final Path EXAMPLE = PROJECT.resolve("examples/analyze/access.csv");
    private static final Instant MONDAY = Instant.parse("2026-01-05T00:00:00Z");

    @TempDir
    private Path folder = Path.of("");

    private final StringWriter printed = new StringWriter();
    private final List<String> log = new ArrayList<>(List.of("time,customer,region"));

    @Test
    void theExampleShowsWhatItsGeneratorHasPlanted() throws IOException {
        assertEquals(0, run(EXAMPLE), printed::toString);

        assertPrinted("(?m)^ITEM .*\\ncarol +1\\.00 +us-east +eu-west");
        assertPrinted("(?m)^erin +0\\.00 ");
        String anomalies = Files.readString(folder.resolve("anomalies.csv"));
        assertTrue(anomalies.contains("bob,\"*\",SPIKE,us-east,2026-01-27T1"), anomalies);
        assertTrue(anomalies.contains("carol,\"*\",REGION_SHIFT,eu-west,2026-01-21T"), anomalies);
    }

    @ParameterizedTest
    @ValueSource(strings = {"README.md", "docs/start/analyze.md"})
    void aPageShowsWhatTheExamplePrints(String page) throws IOException {
        Matcher sample = Pattern.compile("(?s)```text\\n([^`]*The highest mobility scores.*?)```")
                .matcher(Files.readString(PROJECT.resolve(page)));
        assertTrue(sample.find());

        assertEquals(0, run(EXAMPLE, "--top=3"));

        sample.group(1).lines().forEach(line -> assertPrinted(Pattern.quote(line)));
    }

    @Test
    void theWeightsOfNearerRegionsArePrinted() throws IOException {
        add("anna", "eu-west", 0, 5);
        add("anna", "us-east", 1, 5);
        add("anna", "ap-northeast", 2, 5);

        assertEquals(0, run(written()), printed::toString);

        // Dublin is 9,600 km from Tokyo and 5,500 km from Virginia, which are 10,900 km apart.
        assertPrinted("For a home in eu-west, demand has the weight 0.88 from ap-northeast, 0.50 from us-east");
    }

    /** There are two accesses per hour for a week, and then three. The one origin is at the change, so last week's hour is always one too low. */
    @Test
    void theForecastsAreCheckedBesideLastWeekWithoutKnowingTheFuture() throws IOException {
        for (int hour = 0; hour <= 9 * 24; hour++) {
            add("anna", "eu-west", hour, hour < 7 * 24 ? 2 : 3);
        }

        assertEquals(0, run(written()), printed::toString);

        assertPrinted("The error of 1 forecast for 1 item");
        assertPrinted("the same hour last week +1\\.000 +1\\.000");
        assertPrinted("these forecasts +(0\\.9|1\\.0)\\d+ +(0\\.9|1\\.0)");
    }

    @Test
    void aBurstHasItsSizeAndRanksBeforeALaterAndSmallerOneThatStillLasts() throws IOException {
        for (int hour = 0; hour < 100; hour++) {
            add("anna", "eu-west", hour, hour == 99 ? 53 : 2);
            add("bob", "eu-west", hour, 2);
        }
        IntStream.range(0, 40).forEach(times -> add("bob", "eu-west", 80, 50));

        assertEquals(0, run(written(), "--rank=excess"), printed::toString);

        assertPrinted(
                "The largest anomalies.*\\n.*\\n.* bob +SPIKE +eu-west +2,002 in .*\\n.* anna +SPIKE +eu-west +53 in .* so far");
    }

    @Test
    void silentItemsDoNotHideTheCoverageOfBusyOnes() throws IOException {
        add("bob", "eu-west", 0, 1);
        for (int hour = 0; hour <= 9 * 24; hour++) {
            add("anna", "eu-west", hour, hour < 7 * 24 ? 2 : 20);
        }

        assertEquals(0, run(written()), printed::toString);

        assertPrinted("50.0 % of the 95 % intervals held what came.\\nSo did 0.0 % for busy items: the 1 forecast ");
    }

    @Test
    void aShortLogSaysThatItsForecastsAreNotChecked() throws IOException {
        add("anna", "eu-west", 0, 1);

        assertEquals(0, run(written()), printed::toString);

        assertPrinted("could not be checked");
        assertEquals(1, Files.readAllLines(folder.resolve("anomalies.csv")).size());
    }

    @Test
    void idsStayTextInTheFilesAndOnThePage() throws IOException {
        List.of("=1+1", "<b>", "</script>", "@sum", "'=1+1").forEach(id -> add(id, "eu-west", 0, 2));

        assertEquals(0, run(written(), "--jsonl=" + folder), printed::toString);

        assertEquals(
                List.of("customerId", "''=1+1", "</script>", "<b>", "'=1+1", "'@sum"),
                Files.readAllLines(folder.resolve("scores.csv")).stream()
                        .map(line -> line.substring(0, line.indexOf(',')).replace("\"", ""))
                        .toList());
        assertTrue(Files.readString(folder.resolve("scores.jsonl")).contains("{\"customerId\":\"=1+1\""));
        String page = Files.readString(folder.resolve("page.html"));
        assertTrue(page.contains("\"\\u003cb>\""));
        assertFalse(page.contains("\"</script>\""));
    }

    @Test
    void aNoBreakSpaceThatSplitsACustomerIsNamed() throws IOException {
        add("Acme Ltd", "eu-west", 0, 2);
        add("Acme" + Character.toString(0xA0) + "Ltd", "eu-west", 1, 1);

        assertEquals(0, run(written()), printed::toString);

        assertPrinted("Warning: Some ids contain a no-break or zero-width space, such as 'Acme.Ltd");
    }

    @Test
    void aChosenCustomerIsShownAloneButTheFilesHaveAll() throws IOException {
        add("anna", "eu-west", 0, 8);
        add("bob", "us-east", 0, 8);

        assertEquals(0, run(written(), "--show=bob", "--home=eu-west"), printed::toString);

        assertPrinted("MODEL\\nbob +1\\.00 +eu-west +us-east .*\\n\\n");
        assertEquals(3, Files.readAllLines(folder.resolve("scores.csv")).size());
    }

    @Test
    void eachChosenCustomerIsFoundByItsNameInTheLogOrByItsId() throws IOException {
        add("org:a", "eu-west", 0, 1);
        add("org:b", "eu-west", 0, 1);

        assertEquals(0, run(written(), "--show=org:a", "--show=org%3Ab", "--top=1"), printed::toString);

        assertPrinted("(?m)^org%3Aa ");
        assertPrinted("(?m)^org%3Ab ");
    }

    @ParameterizedTest
    @ValueSource(strings = {"2026-01-25T00:00:00Z", "9999-12-31T23:59:59Z"})
    void aStrayTimeAtTheEndIsNamedInAWarning(String stray) throws IOException {
        add("anna", "eu-west", -400 * 24, 1);
        add("anna", "eu-west", 0, 30);
        log.add(stray + ",bob,eu-west");

        assertEquals(0, run(written()), printed::toString);

        assertPrinted("Warning: The log ends at 2026-01-05T00:29:00Z, except for 1 access at " + stray);
    }

    @Test
    void theFirstAccessAfterAWeekendIsNoStray() throws IOException {
        IntStream.range(0, 5).forEach(day -> add("anna", "eu-west", day * 24, 10));
        add("anna", "eu-west", 7 * 24, 1);

        assertEquals(0, run(written()), printed::toString);

        assertFalse(printed.toString().contains("The log ends at"), printed::toString);
    }

    @Test
    void anItemThatTheJobWouldHaveForgottenIsCountedInANote() throws IOException {
        add("anna", "eu-west", 0, 1);
        add("bob", "eu-west", 50 * 24, 1);

        assertEquals(0, run(written()), printed::toString);

        assertPrinted("no score for 1 item without an access in the log's last 45d");
    }

    @Test
    void anItemKeepsItsHistoryAmongMoreItemsThanStayUnpacked() throws IOException {
        IntStream.rangeClosed(0, LogAnalyzer.MAX_UNPACKED).forEach(other -> add("c" + other, "eu-west", 0, 1));
        add("anna", "eu-west", 0, 3);
        add("anna", "eu-west", 1, 2);

        assertEquals(0, run(written()), printed::toString);

        String anna = Files.readAllLines(folder.resolve("scores.csv")).get(1);
        assertTrue(anna.matches("anna,.*,5,"), anna);
    }

    @ParameterizedTest
    @CsvSource({
        "--show=zoe, the log has no such customer",
        "--top=0, expected 1 to 100",
        "--html=., that is a folder",
        "--jsonl=pom.xml, that is a file"
    })
    void aWrongFlagIsNamedWithItsCause(String flag, String cause) {
        assertEquals(1, execute(Stream.of(EXAMPLE.toString(), flag)));

        assertPrinted(cause);
    }

    @Test
    void noResultReplacesALog() throws IOException {
        Path scores = Files.copy(EXAMPLE, folder.resolve("scores.csv"));

        assertEquals(1, run(scores));
        assertEquals(1, run(folder));
        assertEquals(1, execute(Stream.of(scores.toString(), "--html=" + scores)));

        assertPrinted("(?s)(--csv would write [^\n]*scores.csv, which the command reads.*){2}--html would write");
        assertEquals(-1, Files.mismatch(EXAMPLE, scores));
    }

    @Test
    void thePageReplacesOnlyAPage() throws IOException {
        Path other = Files.copy(EXAMPLE, folder.resolve("other.csv"));

        assertEquals(1, execute(Stream.of("--html", other.toString(), EXAMPLE.toString())));

        assertPrinted("other.csv, which holds no earlier result");
        assertEquals(-1, Files.mismatch(EXAMPLE, other));
    }

    @Test
    void theFormerResultsStayUntilTheNewOnesAreComplete() throws IOException {
        Path scores = Files.writeString(folder.resolve("scores.csv"), "former");
        Files.setPosixFilePermissions(scores, PosixFilePermissions.fromString("rw-------"));

        new ResultFiles(Map.of(RowFormat.CSV, folder)).close();
        try (Stream<Path> left = Files.list(folder)) {
            assertEquals(List.of(scores), left.toList());
        }
        assertEquals("former", Files.readString(scores));

        assertEquals(0, run(EXAMPLE));
        assertTrue(Files.readString(scores).contains("carol"));
        assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(scores)));
    }

    private void add(String customer, String region, int hour, int accesses) {
        IntStream.range(0, accesses)
                .forEach(minute -> log.add(
                        MONDAY.plus(Duration.ofHours(hour).plusMinutes(minute)) + "," + customer + "," + region));
    }

    private Path written() throws IOException {
        return Files.write(folder.resolve("log.csv"), log);
    }

    private int run(Path file, String... options) {
        return execute(Stream.concat(
                Stream.of(file.toString(), "--csv=" + folder, "--html=" + folder.resolve("page.html")),
                Stream.of(options)));
    }

    private int execute(Stream<String> arguments) {
        return Analyze.commandLine()
                .setOut(new PrintWriter(printed))
                .setErr(new PrintWriter(printed))
                .execute(arguments.toArray(String[]::new));
    }

    private void assertPrinted(String pattern) {
        assertTrue(
                Pattern.compile(pattern).matcher(printed.toString()).find(), () -> pattern + " is not in\n" + printed);
    }
}
