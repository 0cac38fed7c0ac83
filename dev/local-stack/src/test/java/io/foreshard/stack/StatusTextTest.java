package io.foreshard.stack;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.foreshard.servers.Programs;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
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

    @Test
    void theAddressOfARedisStoreNamesItsUser() {
        ProcessIdentity process = new ProcessIdentity(1, "0");
        ComponentRecord store = new ComponentRecord(
                "store eu-1", "redis-store", "eu", process, "127.0.0.1", 7000, Map.of(), "", "", "secret", "0", "", "");

        assertEquals("redis://default:secret@127.0.0.1:7000/0", StatusText.value(store));
    }
}
