package io.foreshard.flink.planner;

import static io.foreshard.flink.TestConfiguration.EUROPE;
import static io.foreshard.flink.planner.PlacementHarness.MIDNIGHT;
import static io.foreshard.flink.planner.ResidentItemsHarnessTest.run;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.foreshard.core.ItemId;
import io.foreshard.flink.TestCustomers;
import io.foreshard.schemas.QueryKind;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** However sweeps and appointments divide the work, each item is woken on time. A map of last accesses says when each has to be forgotten. */
class WakingPropertyTest {

    private static final String CUSTOMER = TestCustomers.treated("tenant");
    private static final int LIFE_HOURS = 12;
    private static final Map<String, String> SETTINGS = Map.of("analyzer.stateTimeToLive", LIFE_HOURS + "h");

    private final Map<String, Integer> lastHours = new HashMap<>();
    private int records;

    @ParameterizedTest(name = "seed {0}")
    @ValueSource(longs = {1, 2, 3})
    void everyItemIsForgottenExactlyWhenItsTimeToLiveEnds(long seed) throws Exception {
        SplittableRandom random = new SplittableRandom(seed);
        try (PlacementHarness before = PlacementHarness.open(SETTINGS)) {
            drive(before, random, 0, 100);
            try (PlacementHarness restored = PlacementHarness.restore(SETTINGS, before.snapshot())) {
                drive(restored, random, 100, 200);

                restored.reach(timeOf(200 + LIFE_HOURS));

                assertEquals(0, restored.timers());
                assertEquals(0, restored.stateEntries());
            }
        }
    }

    private void drive(PlacementHarness harness, SplittableRandom random, int from, int to) throws Exception {
        for (int hour = from; hour < to; hour++) {
            harness.reach(timeOf(hour));
            int expired = hour - LIFE_HOURS;
            lastHours.values().removeIf(last -> last <= expired);
            assertEquals(
                    lastHours.size(), harness.ask(QueryKind.EXPLAIN, CUSTOMER).getItemCount(), "hour " + hour);
            for (int i = 0; i < 10; i++) {
                change(harness, random, hour);
            }
        }
    }

    /** Accesses may be late, which moves appointments. Removals take items out of the middle of their lists. */
    private void change(PlacementHarness harness, SplittableRandom random, int hour) throws Exception {
        ItemId item = new ItemId(CUSTOMER, "key-" + random.nextInt(80));
        records++;
        if (random.nextInt(5) == 0) {
            harness.read(PlacementFunctionHarnessTest.moved(item, null, records));
            lastHours.remove(item.itemId());
        } else {
            int accessed = random.nextBoolean() ? hour : hour - random.nextInt(8, LIFE_HOURS);
            harness.read(run(item, EUROPE, timeOf(accessed), records).build());
            lastHours.merge(item.itemId(), accessed, Math::max);
        }
    }

    private static Instant timeOf(int hour) {
        return MIDNIGHT.plus(Duration.ofHours(hour));
    }
}
