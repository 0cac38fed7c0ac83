package io.foreshard.stack;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.foreshard.servers.Programs;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StatusTextTest {

    @ParameterizedTest
    @CsvSource({"true, status", "false, check"})
    void aShellUnderstandsTheNextStepsInAnyFolder(boolean complete, String second) {
        String file = "/Ada's stack/$HOME/foreshard.yaml";
        Object[] commands = StatusText.nextSteps(file, complete)
                .lines()
                .filter(line -> line.startsWith("  "))
                .toArray();
        String script = """
                show() { test -x "$1" && shift && echo "$*"; }
                %s
                sh -c 'echo "$FORESHARD_CONFIG"'
                show %s
                show %s
                """.formatted(commands);

        assertEquals(
                List.of(file, second, "map get alice:profile"),
                Programs.run(List.of("sh", "-c", script)).output().lines().toList());
    }
}
