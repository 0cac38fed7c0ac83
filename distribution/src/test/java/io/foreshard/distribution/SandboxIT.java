package io.foreshard.distribution;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.foreshard.servers.ChildProcess;
import io.foreshard.servers.Disk;
import io.foreshard.servers.TemporaryFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** The sandbox archive in a read-only folder with a space in its name, started through links. It runs as nobody if the test runs as root. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("stack")
@Tag("release")
class SandboxIT {

    private static final Duration TIMEOUT = Duration.ofMinutes(8);
    private static final String USER = "root".equals(System.getProperty("user.name")) ? "65534" : "";

    private final TemporaryFolder folder = TemporaryFolder.create("sandbox-it");
    private final Path home = folder.resolve("my downloads");
    private final Path links = folder.resolve("links");
    private final Path work = folder.resolve("my work");

    @BeforeAll
    void unpack() throws IOException {
        List<Path> archives = Disk.list(Tool.PROJECT.resolve("target/dist/sandbox"), "*.tar.gz");
        assertEquals(1, archives.size(), "scripts/package and scripts/test --release build the sandbox archive");
        Tool.run("mkdir", "-m", "777", home, links, work);
        Tool.run("tar", "-xpzf", archives.get(0), "-C", home, "--strip-components=1");
        Tool.run("chmod", "-R", "a-w", home);
        for (String program : List.of("foreshard", "foreshard-sandbox")) {
            Files.createSymbolicLink(links.resolve(program), home.resolve("bin").resolve(program));
        }
    }

    @AfterAll
    void delete() {
        Tool.run("chmod", "-R", "u+w", folder.path());
        folder.close();
    }

    @Test
    void theManualsExampleOfAServiceTestPassesAndStopsItsStack() throws IOException {
        String page = Files.readString(home.resolve("docs/start/sandbox.md"));
        int start = page.indexOf("set -e\n");
        String output = shell(page.substring(start, page.indexOf("```", start)));
        assertTrue(output.contains("sidecar ap-northeast"), output);
        assertTrue(output.contains("with: foreshard-sandbox down --run-folder '" + work + "/build/sandbox'"), output);
        assertTrue(output.endsWith("Stopped.\n"), output);
    }

    @Test
    void theDemoMovesTheRowsOfTheShop() throws IOException {
        String output = shell("foreshard-sandbox demo --tables --duration 30s --customers 40 --json demo.json");
        JsonNode result = new ObjectMapper().readTree(work.resolve("demo.json").toFile());
        assertTrue(result.at("/tables/customers_moved").asLong() > 0, output);
        assertFalse(output.contains("scripts/"), output);
        assertTrue(Files.exists(work.resolve("foreshard/demo/report.html")), output);
        assertTrue(Files.exists(work.resolve("foreshard/demo/flink/checkpoints")));
        assertTrue(Files.exists(work.resolve("foreshard/demo/flink/tmp/flink-web-upload")));
    }

    @Test
    void theCommandsThatUpPrintsWorkAndSoDoesTheTutorialsJob() throws IOException {
        String tutorial = Files.readString(home.resolve("docs/start/tutorial.md"));
        String output =
                shell("""
                set -e
                cd '%s'
                trap 'scripts/stack down' EXIT
                printed=$(scripts/stack up --detach --regions us-east,eu-west --store redis --executors 0 --no-sidecars \\
                    --flink cluster --no-jobs --log-mapping examples/tutorial/mapping.yaml)
                eval "$(echo "$printed" | grep -A 2 '^  export ')"
                eval "$(scripts/stack status --shell)"
                examples/tutorial/access-log | tail -n 1
                %s
                """.formatted(home, tutorial.substring(tutorial.indexOf("JOBS="), tutorial.indexOf("\nuntil "))));
        assertTrue(output.contains("alice:profile\t"), output);
        assertTrue(output.contains("GET /tenants/bob/profile"), output);
        assertTrue(output.contains("Job has been submitted"), output);
    }

    @Test
    void theArchiveHasTheTryItOfTheProjectsReadme() throws IOException {
        String readme = Files.readString(Tool.PROJECT.resolve("README.md"));
        int start = readme.indexOf("scripts/stack up");
        String commands = readme.substring(start, readme.indexOf("```", start));
        assertTrue(Files.readString(home.resolve("README.md")).contains(commands), commands);
    }

    @Test
    void theManualHasNoDeadLink() throws IOException {
        assertEquals(List.of(), ManualIT.deadLinks(home));
    }

    @Test
    void theSampleLogIsAnalyzed() throws IOException {
        String output = shell("foreshard analyze '" + home + "/examples/analyze/access.csv'");
        assertTrue(output.contains("2,974 accesses of 5 items"), output);
    }

    @Test
    void everyClassPathStaysWithinTheArchive() throws IOException {
        for (String module : List.of("demo", "shop", "flink-runtime")) {
            List<String> jars = Files.readAllLines(home.resolve("sandbox/" + module + ".classpath"));
            assertFalse(jars.isEmpty(), module);
            for (String jar : jars) {
                assertTrue(home.resolve(jar).toRealPath().startsWith(home.toRealPath()), jar);
            }
        }
    }

    @Test
    void bothArchivesHaveAReadmeAndTheirLicences() throws IOException {
        for (String file : List.of("README.md", "LICENSE", "NOTICE", "THIRD-PARTY.txt")) {
            assertTrue(Files.exists(home.resolve(file)) && Files.exists(Tool.ARCHIVE.resolve(file)), file);
        }
        assertTrue(Files.readString(home.resolve("README.md")).startsWith("# Foreshard sandbox"));
        assertTrue(Files.readString(home.resolve("sandbox/licenses/THIRD-PARTY-stack.txt"))
                .contains("flink-runtime"));
        assertTrue(Files.exists(home.resolve("sandbox/licenses/EPL-2.0.txt")));
    }

    /** Runs a script that has to succeed, and returns what it has printed. */
    private String shell(String script) throws IOException {
        Path log = Files.createTempFile(folder.path(), "shell", ".log");
        // The tuning for the tests' JVMs would put jars of the checkout on the class path.
        List<String> command = List.of("env", "-u", "FORESHARD_TEST_JVM", "sh", "-c", script);
        ChildProcess.Spec spec = ChildProcess.Spec.of("shell", command, work, log)
                .withUser(USER)
                .withEnvironment(Map.of(
                        "JAVA_HOME", System.getProperty("java.home"),
                        "PATH", links + ":" + System.getenv("PATH"),
                        "XDG_STATE_HOME", work.toString()));
        ChildProcess.run(spec, TIMEOUT);
        return Files.readString(log);
    }
}
