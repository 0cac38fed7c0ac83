package io.foreshard.stack.upgrade;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.servers.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;

/** The script, the program and the table of releases agree on what {@code --from} means. */
class UpgradeTest {

    private static final Path SCRIPT = Path.of("../../scripts/upgrade-test");
    private static final Path RELEASES = Path.of("../../scripts/lib/releases.sh");

    @Test
    void everyReleaseOfTheTableIsFoundByItsNumberAndItsCommit() throws IOException {
        List<String> rows = Files.readAllLines(Path.of("../../docs/reference/compatibility.md")).stream()
                .filter(line -> line.matches("\\| [0-9.]+ \\| `[0-9a-f]+` \\|"))
                .toList();
        assertEquals(EarlierRelease.values().length, rows.size());
        for (String row : rows) {
            String[] cells = row.split("[|` ]+", -1);
            String number = cells[1];
            String commit = cells[2];
            assertEquals(number, from("--released=.", "--from", number));
            assertEquals(number, from("--released=.", "--from=" + commit));
            String choice = "%1$s | %2$s) release=%1$s commit=%2$s ".formatted(number, commit);
            assertTrue(Files.readString(RELEASES).contains(choice), choice);
        }
    }

    @Test
    void theDefaultIsTheLatestRelease() throws IOException {
        assertEquals(EarlierRelease.latest().toString(), from("--released=."));
        assertTrue(Files.readAllLines(SCRIPT).contains("release=" + EarlierRelease.latest()));
    }

    @Test
    void anUnknownReleaseIsRefusedBeforeAnythingIsBuilt() {
        assertThrows(ParameterException.class, () -> from("--released=.", "--from", "0.0"));
        Programs.Result result = Programs.run(List.of(SCRIPT.toString(), "--from", "0.0"));
        assertNotEquals(0, result.exitCode());
        assertTrue(result.output().contains("--from 0.0: expected the release 0.1, "), result.output());
    }

    private static String from(String... arguments) {
        CommandLine command = new CommandLine(new Upgrade());
        command.parseArgs(arguments);
        EarlierRelease release = command.getCommandSpec().findOption("--from").getValue();
        return release.toString();
    }
}
