package io.foreshard.servers;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Each case runs in a JVM of its own, because the environment decides which programs are admitted. */
class ProgramsTest {

    @Test
    void aMissingProgramNamesItsPackage() {
        assertEquals(
                List.of(
                        "MISSING_BINARY: the program 'no-such-program' is not installed; install it with: apt-get install its-package"),
                require(List.of("-u", "FORESHARD_TEST_PROGRAMS"), "no-such-program"));
    }

    @Test
    void anInstalledProgramIsRefusedUnlessTheTierListsIt(@TempDir Path folder) throws IOException {
        Path admitted = Files.createDirectory(folder.resolve("first"));
        Files.createSymbolicLink(admitted.resolve("cat"), Programs.require("cat", "coreutils"));
        String refusal =
                "' of the package its-package is not in scripts/programs/first.txt; only an integration test of a tier that lists it may call it";
        assertEquals(
                List.of(
                        "cat",
                        "MISSING_BINARY: the program 'sh" + refusal,
                        "MISSING_BINARY: the program '/bin/sh" + refusal),
                require(List.of("FORESHARD_TEST_PROGRAMS=" + admitted), "cat", "sh", "/bin/sh"));
    }

    private static List<String> require(List<String> environment, Object... programs) {
        List<String> command = new ArrayList<>(List.of("env"));
        command.addAll(environment);
        command.addAll(JavaProgram.command(List.of(), ProgramSearch.class, programs));
        // A JVM announces the options that it takes from the environment.
        return Programs.run(command)
                .output()
                .lines()
                .filter(line -> !line.contains("Picked up "))
                .toList();
    }

    /** Prints the name of each program, or why it was not found. */
    static final class ProgramSearch {

        private ProgramSearch() {}

        public static void main(String[] programs) {
            for (String program : programs) {
                try {
                    System.out.println(Programs.require(program, "its-package").getFileName());
                } catch (ServerException e) {
                    System.out.println(e.reason() + ": " + e.getMessage());
                }
            }
        }
    }
}
