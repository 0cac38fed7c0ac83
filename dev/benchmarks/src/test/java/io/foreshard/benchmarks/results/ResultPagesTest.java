package io.foreshard.benchmarks.results;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ResultPagesTest {

    @Test
    void theReadmeAndTheResultsPageShowWhatWasMeasured() throws IOException {
        for (Map.Entry<Path, String> page :
                new ResultPages(Path.of("../..")).render().entrySet()) {
            assertEquals(
                    page.getValue(),
                    Files.readString(page.getKey()),
                    "edit the templates in docs/results, and run scripts/bench results --only none");
        }
    }

    private static JsonNode run(String commit, int moves) throws IOException {
        return new ObjectMapper().readTree("{\"commit\": \"" + commit + "\", \"result\": {\"moves\": " + moves + "}}");
    }

    @Test
    void theShopsMedianAndRangeNeedAllFiveRunsOfOneCommit() throws IOException {
        Map<String, JsonNode> runs = new HashMap<>(Map.of(
                "demo-tables",
                run("a", 9),
                "demo-tables-2",
                run("a", 7),
                "demo-tables-3",
                run("a", 30),
                "demo-tables-4",
                run("a", 2),
                "demo-items",
                run("a", 99)));
        String template = "{{min R}} {{median R}} {{max R}} {{sum R}}".replace("R", "demo-tables|/moves|0");

        assertThrows(IllegalArgumentException.class, () -> ResultPages.fill(template, runs));
        runs.put("demo-tables-5", run("b", 4));
        assertThrows(IllegalArgumentException.class, () -> ResultPages.fill(template, runs));
        runs.put("demo-tables-5", run("a", 4));
        assertEquals("2 7 30 52\n", ResultPages.fill(template, runs));
    }

    @Test
    void aFigureIsDividedAndRoundedAndAMissingOneIsNoZero() throws IOException {
        Map<String, JsonNode> runs =
                Map.of("run", new ObjectMapper().readTree("{\"result\": {\"late\": 2000, \"all\": 3000}}"));

        assertEquals("66.7 % of 3,000\n", ResultPages.fill("{{run|/late|1%|/all}} of {{run|/all|0}}", runs));
        assertEquals("3000 are 0.003 MB\n", ResultPages.fill("{{run|/all}} are {{run|/all|3MB}}", runs));
        assertThrows(IllegalArgumentException.class, () -> ResultPages.fill("{{run|/lost|0}}", runs));
        assertThrows(IllegalArgumentException.class, () -> ResultPages.fill("{{run|/lost}}", runs));
    }
}
