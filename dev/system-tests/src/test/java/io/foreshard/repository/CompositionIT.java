package io.foreshard.repository;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.foreshard.servers.Programs;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs {@code docker-compose.yml} in containers. On a machine that refuses containers, the test fails and says so. */
@Tag("release")
@Tag("stack")
class CompositionIT {

    @Test
    @Timeout(value = 65, unit = TimeUnit.MINUTES)
    void theCompositionMovesACustomerAndKeepsItsDataThroughRestarts() {
        String script = Repository.ROOT.resolve("scripts/test-composition").toString();

        Programs.Result result = Programs.run(List.of("timeout", "60m", script));

        // The output names the kind of images that were used, and their memory.
        System.out.print(result.output());
        assertEquals(0, result.exitCode(), result.output());
    }
}
