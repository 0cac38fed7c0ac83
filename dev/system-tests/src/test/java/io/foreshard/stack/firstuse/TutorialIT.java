package io.foreshard.stack.firstuse;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.servers.JavaProgram;
import io.foreshard.servers.Programs;
import io.foreshard.servers.TemporaryFolder;
import io.foreshard.stack.Release;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs the commands of docs/start/tutorial.md in one shell, and expects the output that the page shows. Numbers, months and ids may differ, since they depend on the
 * clock, and "…" on the page stands for any text.
 */
@Tag("stack")
@Tag("release")
class TutorialIT {

    private static final Path PROJECT = Release.CURRENT.project();
    private static final int MAX_MINUTES = 8;
    private static final String END_OF_STEP = "--- end of step ---";

    /** A block of commands, and the block of output that may follow it immediately. */
    private static final Pattern STEP = Pattern.compile("(?s)```sh\n(.*?)```\n(?:\n```text\n(.*?)```)?");

    private static final Pattern VARYING = Pattern.compile("\\b[0-9a-f]{32}\\b|\\d\\d/[A-Z][a-z]{2}/|\\d+(?:\\.\\d+)?");

    /** On a busy machine the change log lags, and a sidecar then reads at the home instead of its cache. */
    private static final Pattern TIERS_OF_THE_REGION = Pattern.compile("LOCAL_CACHE|REGIONAL_CACHE|LOCAL_HOME");

    /**
     * The scripts start a build unless scripts/package has left one, which must not happen inside this build. These functions start the same main classes from
     * the classes under test.
     */
    private static final String SCRIPTS = """
            set -e
            start() { "$TUTORIAL_JAVA" -Xmx256m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 "$@"; }
            scripts/stack() { start -cp "$TUTORIAL_CLASSES" "-Dforeshard.runFolder=$TUTORIAL_FOLDER" io.foreshard.stack.StackCommand "$@"; }
            scripts/foreshard() { start -cp "$TUTORIAL_CLASSES" io.foreshard.cli.Foreshard "$@"; }
            scripts/flink() {
                FLINK_CONF_DIR=$RUN_FOLDER/flink/conf start -cp "$(cat dev/flink-runtime/target/classpath.txt)" \\
                    --add-opens=java.base/java.lang=ALL-UNNAMED --add-opens=java.base/java.util=ALL-UNNAMED org.apache.flink.client.cli.CliFrontend "$@"
            }
            """;

    private record Step(String commands, String shown) {}

    @Test
    void theCommandsPrintWhatThePageShows() throws Exception {
        List<Step> steps = STEP.matcher(Files.readString(PROJECT.resolve("docs/start/tutorial.md")))
                .results()
                .map(step -> new Step(step.group(1), Objects.toString(step.group(2), "")))
                .toList();
        String transcript = run(steps.stream()
                .map(step -> step.commands() + "echo '" + END_OF_STEP + "'\n")
                .collect(Collectors.joining()));
        System.out.println(transcript);

        List<String> printed = List.of(transcript.split(END_OF_STEP, -1));
        assertEquals(steps.size() + 1, printed.size(), transcript);
        for (int i = 0; i < steps.size(); i++) {
            Step step = steps.get(i);
            String output = printed.get(i);
            for (String line : step.shown().lines().toList()) {
                assertTrue(
                        patternOf(line).matcher(normalized(output)).find(),
                        () -> step.commands() + "printed\n" + output + "but the page shows\n" + line);
            }
        }
        assertTrue(
                Pattern.compile("accesses from us-east are expected at .*; score 0\\.[1-9]")
                        .matcher(transcript)
                        .find(),
                "Alice has not moved ahead of her accesses, with a score that has risen");
    }

    private static Pattern patternOf(String shown) {
        return Pattern.compile(Stream.of(normalized(shown).split("…", -1))
                .map(part -> Pattern.quote(part.strip()))
                .collect(Collectors.joining(".*")));
    }

    private static String normalized(String text) {
        String anyTier = TIERS_OF_THE_REGION.matcher(text).replaceAll("NEARBY");
        return VARYING.matcher(anyTier).replaceAll("#").replace("-#", "#").replaceAll("\\s+", " ");
    }

    private static String run(String commands) throws IOException, InterruptedException {
        Programs.require("kcat", "kcat");
        Programs.require("jq", "jq");
        try (TemporaryFolder folder = TemporaryFolder.create("tutorial-it")) {
            try {
                return shell(folder, commands);
            } finally {
                var _ = shell(folder, "scripts/stack down || true");
            }
        }
    }

    private static String shell(TemporaryFolder folder, String commands) throws IOException, InterruptedException {
        Path output = folder.resolve("output.txt");
        ProcessBuilder builder = new ProcessBuilder("bash", "-c", SCRIPTS + commands)
                .directory(PROJECT.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());
        builder.environment()
                .putAll(Map.of(
                        "TUTORIAL_JAVA", JavaProgram.path().toString(),
                        "TUTORIAL_CLASSES", JavaProgram.classPath(),
                        "TUTORIAL_FOLDER", folder.resolve("run").toString()));
        Process shell = builder.start();
        try {
            boolean ended = shell.waitFor(MAX_MINUTES, TimeUnit.MINUTES);
            String printed = Files.readString(output);
            assertTrue(ended, () -> "the commands are still running after:\n" + printed);
            assertEquals(0, shell.exitValue(), printed);
            return printed;
        } finally {
            shell.destroyForcibly();
        }
    }
}
