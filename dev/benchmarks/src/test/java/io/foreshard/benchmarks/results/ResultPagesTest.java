package io.foreshard.benchmarks.results;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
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

    @Test
    void aFigureIsDividedAndRoundedAndAMissingOneIsNoZero() throws IOException {
        Map<String, JsonNode> runs =
                Map.of("run", new ObjectMapper().readTree("{\"result\": {\"late\": 2000, \"all\": 3000}}"));

        assertEquals("66.7 % of 3,000\n", ResultPages.fill("{{run|/late|1%|/all}} of {{run|/all|0}}", runs));
        assertThrows(IllegalArgumentException.class, () -> ResultPages.fill("{{run|/lost|0}}", runs));
    }
}
