package io.foreshard.flink.planner;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.Region;
import io.foreshard.flink.TestConfiguration;
import io.foreshard.flink.TestCustomers;
import io.foreshard.flink.analyzer.AnalysisHarness;
import io.foreshard.schemas.AccessEvent;
import io.foreshard.schemas.LedgerEntry;
import io.foreshard.schemas.LedgerKind;
import io.foreshard.schemas.MapScope;
import io.foreshard.schemas.MigrationRequest;
import io.foreshard.schemas.Operation;
import io.foreshard.schemas.QueryKind;
import io.foreshard.schemas.ServedBy;
import io.foreshard.schemas.codec.CopyHeader;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.ToDoubleFunction;
import org.apache.avro.specific.SpecificRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Both jobs' operators, for one key behind sidecars with standing copies. A move is complete before the next access. */
class CopiesHarnessTest {

    private static final String EUROPE = "eu-west";
    private static final String AMERICA = "us-east";
    private static final String ASIA = "ap-south";
    private static final String CUSTOMER = TestCustomers.treated("anna");
    private static final double ROUND_TRIP_MILLIS =
            TestConfiguration.with(Map.of()).toTopology().roundTripMillis(new Region(EUROPE), new Region(AMERICA));

    private final AnalysisHarness analyzer = AnalysisHarness.open(Map.of());
    private PlacementHarness planner = PlacementHarness.open(Map.of());
    private final Set<String> standing = new HashSet<>();
    private final Set<String> cached = new HashSet<>();
    private String home = EUROPE;
    private long now = AnalysisHarness.START;
    private int moves;
    private int waits;

    CopiesHarnessTest() throws Exception {
        analyzer.map(MapScope.ITEM, CUSTOMER, "cart", "eu-west-1", 10);
        write(EUROPE);
    }

    @AfterEach
    void close() {
        analyzer.close();
        planner.close();
    }

    @Test
    void aKeyThatIsOnlyReadMovesOnceAndSavesOneRoundTripAtMost() throws Exception {
        for (int i = 0; i < 160; i++) {
            read(i / 20 % 2 == 0 ? AMERICA : EUROPE);
        }

        assertEquals(1, moves);
        assertTrue(saved() <= ROUND_TRIP_MILLIS + 1, () -> saved() + " ms");
        assertTrue(sum(LedgerEntry::getSavedMillis) <= 0, "the move has not earned its price");
    }

    @Test
    void aRestartAndAThirdReaderMoveItNoFurtherButWritesDo() throws Exception {
        read(AMERICA);
        try (PlacementHarness stopped = planner) {
            planner = PlacementHarness.restore(Map.of(), stopped.snapshot());
        }
        for (int i = 0; i < 20; i++) {
            read(ASIA);
        }
        assertEquals(AMERICA, home);
        assertEquals(
                "COPIES",
                planner.ask(QueryKind.EXPLAIN, CUSTOMER).getPlacements().get(0).getCause());

        for (int i = 0; i < 20; i++) {
            write(ASIA);
        }
        assertEquals(ASIA, home);
    }

    @Test
    void aKeyEndsUpWithItsWriterHoweverOftenAnotherRegionReadsIt() throws Exception {
        for (int turn = 0; turn < 100; turn++) {
            waits = turn == 50 ? 0 : waits;
            for (int i = 0; i < 30; i++) {
                read(AMERICA);
            }
            write(EUROPE);
        }

        assertEquals(0, waits, "in the second half");
        assertTrue(sum(LedgerEntry::getSavedByCopiesMillis) >= 50 * ROUND_TRIP_MILLIS);
    }

    /** Its twin stays in Europe, and waits for each of the 120 writes from America. */
    @Test
    void aCommuterSavesNothingOnItsWayBack() throws Exception {
        for (int i = 0; i < 200; i++) {
            now += i % 40 == 0 ? 120_000 : 0; // without a journey, the turns would be damped
            write(i / 40 % 2 == 0 ? AMERICA : EUROPE);
        }

        assertEquals(5, moves);
        double expected = (120 - waits) * ROUND_TRIP_MILLIS;
        assertEquals(expected, saved(), expected / 10);
        assertEquals(
                waits * ROUND_TRIP_MILLIS, sum(entry -> Objects.requireNonNullElse(entry.getWaitedMillis(), 0.0)), 1);
    }

    private void write(String region) throws Exception {
        cached.clear();
        access(region, Operation.WRITE, atHome(region), CopyHeader.NONE);
    }

    private void read(String region) throws Exception {
        if (!cached.add(region)) {
            access(region, Operation.READ, ServedBy.LOCAL_CACHE, CopyHeader.NONE);
        } else if (standing.contains(region) && !region.equals(home)) {
            access(region, Operation.READ, ServedBy.REGIONAL_CACHE, CopyHeader.SPARED);
        } else {
            access(region, Operation.READ, atHome(region), CopyHeader.KEPT);
        }
    }

    private ServedBy atHome(String region) {
        return region.equals(home) ? ServedBy.LOCAL_HOME : ServedBy.REMOTE_HOME;
    }

    private void access(String region, Operation operation, ServedBy tier, CopyHeader copy) throws Exception {
        now += 700;
        standing.add(region);
        waits += tier == ServedBy.REMOTE_HOME ? 1 : 0;
        planner.reach(Instant.ofEpochMilli(now));
        analyzer.clock(now).access(new AccessEvent(CUSTOMER, "cart", now, region, operation, 0L, null, tier), copy);
        forward();
        for (MigrationRequest request : planner.takeRequests()) {
            moves++;
            home = request.getTargetPartition().replace("-1", "");
            cached.clear();
            analyzer.map(MapScope.ITEM, CUSTOMER, "cart", request.getTargetPartition(), 10L + moves);
            forward();
        }
    }

    private void forward() throws Exception {
        for (SpecificRecord record : analyzer.takeRunsAndScores()) {
            planner.read(record);
        }
    }

    private double saved() {
        return sum(entry -> entry.getSavedByMovesMillis() + entry.getSavedByCopiesMillis());
    }

    private double sum(ToDoubleFunction<LedgerEntry> figure) {
        Map<String, LedgerEntry> stays = new HashMap<>();
        planner.ledger().stream()
                .filter(entry -> entry.getKind() != LedgerKind.REASON)
                .forEach(entry -> stays.put(entry.getBegin() + entry.getRegion(), entry));
        return stays.values().stream().mapToDouble(figure).sum();
    }
}
