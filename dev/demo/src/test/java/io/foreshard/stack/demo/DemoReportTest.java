package io.foreshard.stack.demo;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

class DemoReportTest {

    private static final Path PROJECT = Path.of("../..");
    private static final Pattern QUOTED = Pattern.compile("(?s)demo\\.template\\. -->\n\n```text\n(.+?)```");

    @Test
    void theReadmeQuotesLinesThatTheDemoPrintsForThePublishedRun() throws IOException {
        List<String> printed = DemoReport.terminal(publishedRun()).lines().toList();
        Matcher quoted = QUOTED.matcher(Files.readString(PROJECT.resolve("README.md")));

        assertTrue(quoted.find(), "the README quotes the demo");
        for (String line : quoted.group(1).lines().toList()) {
            assertTrue(printed.contains(line), "edit docs/results/demo.template; the demo does not print: " + line);
        }
    }

    private static DemoResult publishedRun() throws IOException {
        ObjectMapper json = JsonMapper.builder()
                .propertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE)
                .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                .build();
        JsonNode run =
                json.readTree(PROJECT.resolve("docs/results/demo-tables.json").toFile());
        return json.treeToValue(run.required("result"), DemoResult.class);
    }
}
