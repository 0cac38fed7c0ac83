package io.foreshard.whatif;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.configuration.ConfigurationLoader;
import io.foreshard.configuration.PolicyConfiguration;
import io.foreshard.logs.AccessRecords;
import io.foreshard.schemas.AccessEvent;
import io.foreshard.schemas.Operation;
import io.foreshard.schemas.codec.AccessEventDecoder;
import io.foreshard.schemas.codec.SchemaSource;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Each recipe in docs/guides/logs.md gives the access that the page shows, in what-if and in the analyzer. */
class RecipesTest {

    private static final Pattern RECIPE =
            Pattern.compile("```log\n(.*?)\n```.*?```yaml\n(.*?)```.*?```text\n(.*?)\n```", Pattern.DOTALL);

    @TempDir
    private Path folder = Path.of("");

    static List<Arguments> recipes() throws IOException {
        String page = Files.readString(Path.of("../../docs/guides/logs.md"));
        return RECIPE.matcher(page)
                .results()
                .map(recipe -> Arguments.of(recipe.group(1), recipe.group(2), recipe.group(3)))
                .toList();
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("recipes")
    void theRecordIsReadAsThePageSays(String record, String mapping, String expected) throws IOException {
        Path log = Files.writeString(folder.resolve("access.log"), record + "\n");
        Path yaml = Files.writeString(
                folder.resolve("mapping.yaml"), "regions: [us-east, eu-west, ap-northeast]\n" + mapping);
        StringWriter printed = new StringWriter();
        int exitCode = WhatIf.commandLine()
                .setOut(new PrintWriter(printed))
                .setErr(new PrintWriter(printed))
                .execute(log.toString(), "--config=" + yaml, "--html=" + folder.resolve("page.html"));
        assertEquals(0, exitCode, printed::toString);
        assertTrue(printed.toString().lines().anyMatch(expected::equals), printed::toString);

        PolicyConfiguration configuration = ConfigurationLoader.loadPolicy(yaml);
        List<String> live = new ArrayList<>();
        new AccessRecords(
                        configuration.accessLogs(), configuration.regions(), new AccessEventDecoder(SchemaSource.NONE))
                .read("access-logs", record.getBytes(UTF_8), access -> live.add(inWords(access.orElseThrow())));
        assertEquals(List.of(expected), live);
    }

    private static String inWords(AccessEvent access) {
        return "# The first access " + (access.getOperation() == Operation.WRITE ? "writes " : "reads ")
                + access.getCustomerId() + ":" + access.getItemId() + " from " + access.getRegion() + " at "
                + Instant.ofEpochMilli(access.getTimestamp()) + ".";
    }
}
