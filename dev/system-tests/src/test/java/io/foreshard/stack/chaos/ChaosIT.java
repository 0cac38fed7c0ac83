package io.foreshard.stack.chaos;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.foreshard.servers.TemporaryFolder;
import io.foreshard.stack.LocalStack;
import io.foreshard.stack.Progress;
import io.foreshard.stack.report.ProgressLog;
import io.foreshard.whatif.report.Report;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** The main faults once each, on real processes; {@code scripts/chaos} does it at length. */
class ChaosIT {

    private static final List<FaultKind> KINDS = List.of(
            FaultKind.EXECUTOR_KILL,
            FaultKind.SIDECAR_KILL,
            FaultKind.STORE_FAILOVER,
            FaultKind.ETCD_FULL,
            FaultKind.LINK_CUT);

    @Test
    void every_promise_is_kept_under_a_few_faults() throws Exception {
        try (TemporaryFolder folder = TemporaryFolder.create("chaos-it")) {
            ChaosPlan plan = new ChaosPlan(folder.resolve("run"), Duration.ofSeconds(20), 1, KINDS, 1, 8, true);
            ChaosResult result;
            try (LocalStack stack = LocalStack.start(plan.stack(), Progress.SILENT)) {
                result = new ChaosRun(
                                plan,
                                stack,
                                folder.resolve("history.jsonl"),
                                new ProgressLog(new PrintWriter(System.err, true, UTF_8)))
                        .run();
            }
            assertEquals(List.of(), result.load().violations(), () -> LoadResult.inWords(result.report()));
            assertEquals(KINDS.stream().collect(Collectors.toMap(Function.identity(), kind -> 1)), result.faults());
            assertReported(result, folder.resolve("out.json"));
        }
    }

    private static void assertReported(ChaosResult result, Path file) throws Exception {
        Report.writeJson(result.report(), file);
        JsonNode report = new ObjectMapper().readTree(file.toFile());
        assertTrue(report.path("writes").path("acknowledged").asLong() >= 50, report.toString());
        assertTrue(report.path("reads").path("strict").asLong() >= 20, report.toString());
        assertTrue(report.path("migrations").path("committed").asLong() >= 1, report.toString());
        for (String name : List.of("policies", "erasures", "evacuated")) {
            assertTrue(report.path(name).asLong() >= 1, report.toString());
        }
        for (String name :
                List.of("lost", "backwards", "double_owner", "stuck", "expired_early", "misplaced", "left_behind")) {
            assertEquals(0, report.path(name).asLong(-1), report.toString());
        }
        assertTrue(report.path("availability").path("reads").asDouble() > 0.1, report.toString());
        assertTrue(report.path("availability").path("writes").asDouble() > 0.1, report.toString());
        assertEquals(1, report.path("faults").path("store-failover").asInt(), report.toString());
    }
}
