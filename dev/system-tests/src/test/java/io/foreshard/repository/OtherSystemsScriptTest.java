package io.foreshard.repository;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.servers.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The scripts on a machine that has a JDK, but neither apt nor any server. */
class OtherSystemsScriptTest {

    @TempDir
    private Path path = Path.of("");

    @BeforeEach
    void fillPath() throws IOException {
        for (String program : List.of("bash", "dirname", "readlink", "awk", "sed")) {
            Files.createSymbolicLink(
                    path.resolve(program), Programs.find(program).orElseThrow());
        }
        addProgram("id", "1000");
        addProgram("curl", "");
        addProgram("uname", "Linux");
    }

    @ParameterizedTest
    @ValueSource(strings = {"demo --tables", "stack up", "flink list", "chaos", "soak", "upgrade-test", "bench cost"})
    void aMacIsSentToDockerBeforeAnythingElse(String command) throws IOException {
        addProgram("uname", "Darwin");

        assertEquals(
                "scripts/" + command.split(" ", -1)[0] + " needs Linux, and this system is Darwin.", refusal(command));
    }

    @ParameterizedTest
    @CsvSource({
        "demo --tables, etcd redis-server postgres initdb psql",
        "demo --store=redis, etcd redis-server",
        "stack up --detach --store redis, setsid etcd redis-server"
    })
    void onlyTheProgramsOfThisCommandAreDemanded(String command, String programs) {
        assertEquals(programs, refusal(command).replaceFirst(".*apt-get: ", ""));
    }

    private void addProgram(String name, String output) throws IOException {
        assertTrue(Files.writeString(path.resolve(name), "#!/bin/sh\necho " + output + "\n")
                .toFile()
                .setExecutable(true));
    }

    /** Returns the first line of a script that has to fail and to name Docker. */
    private String refusal(String command) {
        List<String> words = new ArrayList<>(List.of(command.split(" ", -1)));
        words.set(0, Repository.ROOT.resolve("scripts").resolve(words.get(0)).toString());
        words.addAll(
                0,
                List.of(
                        "env",
                        "-i",
                        "PATH=" + path,
                        "FORESHARD_POSTGRES_BIN=" + path,
                        "JAVA_HOME=" + System.getProperty("java.home")));
        Programs.Result result = Programs.run(words);
        assertEquals(1, result.exitCode(), result.output());
        assertTrue(result.output().contains("docker compose up"), result.output());
        return result.output().lines().findFirst().orElseThrow();
    }
}
