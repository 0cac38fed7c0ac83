package io.foreshard.benchmarks.tables;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

@Tag("stack")
@Tag("release")
class TablesBenchmarkIT {

    /** A record for each row that is set aside would give the source twice the target's log. */
    @Test
    void theSourceOfAMoveWritesLessLogThanItsTarget(@TempDir Path folder) throws IOException {
        Path out = folder.resolve("bulk.json");
        assertEquals(0, new CommandLine(new BulkBenchmark()).execute("--orders=2000", "--out=" + out));
        JsonNode move = new ObjectMapper().readTree(out.toFile()).get("first_move");
        assertTrue(
                move.get("source_wal_mb").asDouble() < move.get("target_wal_mb").asDouble(), move::toString);
    }

    /** The benchmark itself fails if a purchase is lost. */
    @Test
    void aSmallAndALargeCustomerMoveBesideTheirWriter(@TempDir Path folder) throws IOException {
        Path out = folder.resolve("tables.json");
        assertEquals(0, new CommandLine(new TablesBenchmark()).execute("--rows=100,8000", "--moves=2", "--out=" + out));
        JsonNode report = new ObjectMapper().readTree(out.toFile());
        assertTrue(report.get("throughput_with_fence").asDouble() > 0, report::toString);
        assertEquals(2, report.get("pauses").size());
        for (JsonNode size : report.get("pauses")) {
            assertTrue(size.get("rows_at_end").asLong() > size.get("rows").asLong(), size::toString);
            double cutover = size.get("cutover_p95_ms").asDouble();
            assertTrue(cutover > 0 && cutover <= size.get("max_ms").asDouble(), size::toString);
        }
    }
}
