package io.foreshard.flink.analyzer;

import static io.foreshard.flink.TestConfiguration.EUROPE;
import static io.foreshard.flink.analyzer.AnalysisHarness.HOUR;
import static io.foreshard.flink.analyzer.AnalysisHarness.START;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.analysis.AccessSegment;
import io.foreshard.flink.StateTraffic;
import io.foreshard.schemas.QueryKind;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The bytes of state that an access from the home's region reads and writes depend neither on its customer's size nor on its item's age. */
class AccessCostHarnessTest {

    private static final long MINUTE = 60_000;
    private static final int SIX_WEEKS = 6 * 7 * 24;

    private final StateTraffic traffic = new StateTraffic();
    private AnalysisHarness analysis;

    AccessCostHarnessTest() throws Exception {
        analysis = open(Map.of());
    }

    private AnalysisHarness open(Map<String, String> settings) throws Exception {
        return AnalysisHarness.open(settings, traffic.backend(), AnalysisHarness.NO_CACHE)
                .rule(1, EUROPE + "-1");
    }

    @AfterEach
    void close() {
        analysis.close();
    }

    @Test
    void fiveThousandItemsCostAsMuchAsOne() throws Exception {
        analysis.reach(START);
        long firstItem = bytesOfAccess("small", "item0", START);
        createItems("large", 0, 4_999, START);
        assertAlike(firstItem, bytesOfAccess("large", "item4999", START), "a new item");
        analysis.reach(START + HOUR);
        for (int minute : List.of(0, 1, 30)) {
            long time = START + HOUR + minute * MINUTE;
            assertAlike(
                    bytesOfAccess("small", "item0", time), bytesOfAccess("large", "item0", time), "minute " + minute);
        }
    }

    @Test
    void evictionCostsTheSamePerNewItemUnderAnyLimit() throws Exception {
        assertAlike(bytesOfNewItemsBeyond(32), bytesOfNewItemsBeyond(1_024), "new items beyond the limit");
    }

    private long bytesOfNewItemsBeyond(int limit) throws Exception {
        analysis.close();
        analysis = open(Map.of("analyzer.maximumItemsPerCustomer", Integer.toString(limit)));
        createItems("tenant", 0, limit, START);
        return createItems("tenant", limit, limit + 256, START + MINUTE);
    }

    @Test
    void theEndOfAWindowReadsOnlyTheItemsThatAreDue() throws Exception {
        assertAlike(
                bytesOfWindowEndAmong(20, START), bytesOfWindowEndAmong(1_000, START + 48 * HOUR), "a window's end");
    }

    /** After some hours of silence, the other items are looked at only now and then. */
    private long bytesOfWindowEndAmong(int items, long begin) throws Exception {
        analysis.reach(begin);
        createItems("tenant", 0, items, begin);
        List<Long> bytes = new ArrayList<>();
        for (int hour = 1; hour <= 12; hour++) {
            long before = traffic.bytes();
            analysis.reach(begin + hour * HOUR);
            bytes.add(traffic.bytes() - before);
            analysis.access("tenant", "busy", EUROPE, begin + hour * HOUR);
        }
        analysis.ask(QueryKind.ERASE, "tenant");
        return bytes.stream().sorted().toList().get(bytes.size() / 2);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 8})
    void aSixWeekOldItemCostsAsMuchAsANewOne(int perHour) throws Exception {
        SplittableRandom random = new SplittableRandom(perHour);
        long now = START + SIX_WEEKS * HOUR;
        for (long time = START; time < now; time += HOUR) {
            int reads = random.nextInt(1, 2 * perHour);
            analysis.reach(time).accesses("old", "item", new AccessSegment(EUROPE, time, time, reads, 0, 0, time));
        }
        analysis.access("new", "item", EUROPE, now - 1);
        long ofNew = bytesOfAccess("new", "item", now - 1);
        assertAlike(ofNew, bytesOfAccess("old", "item", now), "ahead of the watermark");
        for (long begin = now + HOUR; begin < now + 6 * HOUR; begin += HOUR) {
            analysis.reach(begin);
            for (int access = 0; access < perHour; access++) {
                assertAlike(ofNew, bytesOfAccess("old", "item", begin + access * MINUTE), "access " + access);
            }
        }
    }

    private long createItems(String customer, int from, int to, long time) throws Exception {
        long bytes = 0;
        for (int item = from; item < to; item++) {
            bytes += bytesOfAccess(customer, "item" + item, time);
        }
        return bytes;
    }

    private long bytesOfAccess(String customer, String item, long time) throws Exception {
        long before = traffic.bytes();
        analysis.clock(time).access(customer, item, EUROPE, time);
        return traffic.bytes() - before;
    }

    private static void assertAlike(long expected, long bytes, String what) {
        assertTrue(
                bytes > 0 && bytes <= 2 * expected && expected <= 2 * bytes,
                what + ": " + bytes + " bytes against " + expected);
    }
}
