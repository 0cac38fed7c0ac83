package io.foreshard.stack.demo;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.ItemId;
import io.foreshard.core.Region;
import io.foreshard.whatif.Access;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WorkloadTest {

    private static final List<Region> REGIONS = List.of(new Region("a"), new Region("b"), new Region("c"));

    @TempDir
    Path folder;

    @Test
    void theSameSeedGivesTheSameAccesses() {
        Workload one = GeneratedWorkload.generate(REGIONS, 50, 2, 3, 2_000, 7);
        assertEquals(one, GeneratedWorkload.generate(REGIONS, 50, 2, 3, 2_000, 7));
        assertNotEquals(
                one.accesses(),
                GeneratedWorkload.generate(REGIONS, 50, 2, 3, 2_000, 8).accesses());
    }

    @Test
    void theStoryIsThatOfARegularVisitorAndNotOfABurst() {
        Workload workload =
                GeneratedWorkload.generate(REGIONS, 100, 7, 2, 2_250, 1).withItems(item -> "shop");
        String customer = workload.mostMobileItem(item -> true).customerId();
        assertTrue(customer.startsWith("shift-") || customer.startsWith("commuter-"), customer);
    }

    @Test
    void theGeneratedLoadIsAboutWhatWasAskedFor() {
        Workload workload = GeneratedWorkload.generate(REGIONS, 400, 0, 6, 9_000, 1);
        assertEquals(54_000, workload.accesses().size(), 54_000 * 0.1);
        assertEquals(400, workload.firstRegions().size());
        assertEquals(REGIONS, workload.regions());
        double writes = workload.accesses().stream().filter(Access::isWrite).count();
        assertEquals(0.25, writes / workload.accesses().size(), 0.02);
        assertTrue(workload.accesses().get(0).timestampMillis() >= 0);
    }

    @Test
    void theSameCustomersHaveAPast() {
        Workload workload = GeneratedWorkload.generate(REGIONS, 400, 6, 2, 9_000, 1);
        assertEquals(54_000, workload.past().size(), 54_000 * 0.1);
        assertEquals(18_000, workload.accesses().size(), 18_000 * 0.1);
        double first = workload.past().get(0).timestampMillis();
        long last = workload.past().getLast().timestampMillis();
        assertEquals(-6 * 86_400_000.0, first, 3_600_000);
        assertTrue(last < 0);
    }

    @Test
    void aCustomersDataBeginsWhereTheFirstAccessComesFrom() {
        Region a = REGIONS.get(0);
        Region b = REGIONS.get(1);
        Workload workload = new Workload(
                "",
                Duration.ofDays(1),
                List.of(),
                List.of(
                        new Access(5, new ItemId("ann", "cart"), b, false),
                        new Access(3, new ItemId("ann", "profile"), a, false),
                        new Access(4, new ItemId("bob", "cart"), b, true)));
        assertEquals(Map.of("ann", a, "bob", b), workload.firstRegions());
    }

    @Test
    void aTraceGivesItsLargestRegionsAndItsBusiestStretch() throws IOException {
        Path trace = folder.resolve("t.csv.gz");
        String text = """
                timestamp_ms,customer_id,region,data_item,operation
                1000,c1,far,x,READ
                80000,c1,a,x,READ
                89000,c1,a,x,READ
                90000,c1,a,x,READ
                90010,c1,b,x,WRITE
                90020,c2,a,y,READ
                90021,c2,rare,y,READ
                500000,c2,b,y,READ
                """;
        try (OutputStream out = new GZIPOutputStream(Files.newOutputStream(trace))) {
            out.write(text.getBytes(StandardCharsets.UTF_8));
        }
        Workload workload =
                TraceWorkload.read(trace, UTF_8, 2, Duration.ofSeconds(2), Duration.ofSeconds(1), 1_000, line -> {});
        assertEquals(
                List.of(-1000L),
                workload.past().stream().map(Access::timestampMillis).toList());
        assertEquals(
                List.of(0L, 10L, 20L),
                workload.accesses().stream().map(Access::timestampMillis).toList());
        assertEquals(List.of(new Region("a"), new Region("b")), workload.regions());
        assertEquals(
                List.of(false, true, false),
                workload.accesses().stream().map(Access::isWrite).toList());
    }

    @Test
    void aTraceWithoutAccessesIsRefusedWithTheLine() throws IOException {
        Path trace = folder.resolve("t.csv");
        Files.writeString(trace, "timestamp_ms,customer_id,region,data_item\n\nsoon,c,a,x\n");
        IllegalArgumentException thrown = assertThrows(
                IllegalArgumentException.class,
                () -> TraceWorkload.read(trace, UTF_8, 2, Duration.ofDays(1), Duration.ofSeconds(1), 10, line -> {}));
        assertTrue(String.valueOf(thrown.getMessage()).contains("line 3"), thrown.toString());
        Files.writeString(trace, "when,who\n");
        assertThrows(
                IllegalArgumentException.class,
                () -> TraceWorkload.read(trace, UTF_8, 2, Duration.ofDays(1), Duration.ofSeconds(1), 10, line -> {}));
    }
}
