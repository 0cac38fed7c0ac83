package io.foreshard.flink.planner;

import static io.foreshard.flink.TestConfiguration.EUROPE;
import static io.foreshard.flink.planner.PlacementHarness.MIDNIGHT;
import static io.foreshard.flink.planner.ResidentItemsHarnessTest.EPOCH;
import static io.foreshard.flink.planner.ResidentItemsHarnessTest.HOME;
import static io.foreshard.flink.planner.ResidentItemsHarnessTest.run;
import static io.foreshard.flink.planner.ResidentItemsHarnessTest.scoreAtHome;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.ItemId;
import io.foreshard.flink.StateTraffic;
import io.foreshard.flink.TestCustomers;
import io.foreshard.flink.state.StateCache;
import io.foreshard.schemas.AccessRun;
import io.foreshard.schemas.QueryKind;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Counts the bytes that the planner reads and writes in RocksDB, its timers included. They grow neither with a customer's items nor with an item's age. */
class RecordCostHarnessTest {

    private static final int NO_CACHE = 0;

    private static final ItemId ITEM = new ItemId(TestCustomers.treated("tenant"), "doc");
    private static final int MANY = 5_000;
    private static final Duration DAY = Duration.ofDays(1);
    private static final Duration SIX_WEEKS = Duration.ofDays(42);

    private interface Feeding {
        void feed(PlacementHarness harness) throws Exception;
    }

    @Test
    void aScoreAtHomeReadsOnlyItsOwnItem() throws Exception {
        Feeding score = harness -> harness.give(scoreAtHome(ITEM, MIDNIGHT));

        long alone = bytesOf(atHome(1, DAY), score);

        assertTrue(alone < 500, alone + " bytes");
        assertWithinTwice(alone, bytesOf(atHome(MANY, SIX_WEEKS), score));
    }

    /** Every single run counts, so work that only some of them do cannot hide in an average. */
    @Test
    void aRunAtHomeCostsTheSameForLargeAndOldCustomers() throws Exception {
        long small = bytesOf(atHome(1, DAY), harness -> harness.read(longRun(0)));
        StateTraffic traffic = new StateTraffic();
        try (PlacementHarness harness = PlacementHarness.openOn(traffic.backend(), NO_CACHE)) {
            atHome(MANY, SIX_WEEKS).feed(harness);
            for (int number = 0; number < RecentIds.CAPACITY; number++) {
                long before = traffic.bytes();
                harness.read(longRun(number));
                assertWithinTwice(small, traffic.bytes() - before);
            }
        }
    }

    private static AccessRun longRun(int number) {
        return run(ITEM, EUROPE, MIDNIGHT, 10_000 + number)
                .setLastAccess(MIDNIGHT.toEpochMilli() + number)
                .build();
    }

    @Test
    void aTravellersDayCostsTheSameForLargeAndOldCustomers() throws Exception {
        Feeding day = harness -> {
            harness.takeRequests();
            harness.turns(List.of(ITEM), HOME, EPOCH, MIDNIGHT, MIDNIGHT.plus(DAY));
            assertFalse(harness.requests().isEmpty());
        };

        assertWithinTwice(bytesOf(travelling(1, DAY.multipliedBy(2)), day), bytesOf(travelling(MANY, SIX_WEEKS), day));
    }

    @Test
    void forgettingAnItemCostsTheSameForLargeCustomers() throws Exception {
        Feeding silence = harness -> {
            harness.reach(MIDNIGHT.plus(DAY.multipliedBy(50)));
            assertEquals(0, harness.ask(QueryKind.EXPLAIN, ITEM.customerId()).getItemCount());
        };

        assertWithinTwice(bytesOf(atHome(10, DAY), silence) / 10, bytesOf(atHome(500, DAY), silence) / 500);
    }

    @Test
    void theCacheSavesReadsAndChangesNoDecision() throws Exception {
        StateTraffic plainTraffic = new StateTraffic();
        StateTraffic cachedTraffic = new StateTraffic();
        try (PlacementHarness plain = PlacementHarness.openOn(plainTraffic.backend(), NO_CACHE);
                PlacementHarness cached = PlacementHarness.openOn(cachedTraffic.backend(), StateCache.CAPACITY)) {
            travelAndEraseOne(plain);
            travelAndEraseOne(cached);

            assertFalse(plain.requests().isEmpty());
            assertEquals(plain.requests(), cached.requests());
            assertEquals(plain.hints(), cached.hints());
            assertEquals(plain.ledger(), cached.ledger());
            assertTrue(cachedTraffic.bytes() < plainTraffic.bytes());
        }
    }

    /** Both customers have an item of the same name. */
    private static void travelAndEraseOne(PlacementHarness harness) throws Exception {
        List<ItemId> items = List.of(ITEM, new ItemId(TestCustomers.treated("neighbour"), ITEM.itemId()));
        harness.turns(items, HOME, EPOCH, MIDNIGHT.minus(DAY.multipliedBy(5)), MIDNIGHT);
        harness.ask(QueryKind.ERASE, ITEM.customerId());
        harness.turns(items, HOME, EPOCH, MIDNIGHT, MIDNIGHT.plus(DAY.multipliedBy(3)));
    }

    private static Feeding atHome(int items, Duration age) {
        return harness -> {
            Instant start = MIDNIGHT.minus(age);
            addResidents(harness, items - 1, start);
            for (int hours = 1; hours <= age.toHours(); hours++) {
                Instant now = start.plus(Duration.ofHours(hours - 1));
                if (Integer.bitCount(hours) == 1) {
                    harness.reach(now)
                            .read(run(ITEM, EUROPE, start, hours)
                                    .setLastAccess(now.toEpochMilli())
                                    .build());
                }
                harness.give(scoreAtHome(ITEM, now));
            }
        };
    }

    private static Feeding travelling(int items, Duration age) {
        return harness -> {
            addResidents(harness, items - 1, MIDNIGHT.minus(age));
            harness.turns(List.of(ITEM), HOME, EPOCH, MIDNIGHT.minus(age), MIDNIGHT);
        };
    }

    private static void addResidents(PlacementHarness harness, int count, Instant start) throws Exception {
        for (int i = 0; i < count; i++) {
            harness.read(run(new ItemId(ITEM.customerId(), "key-" + i), EUROPE, start.plusMillis(i), 1)
                    .build());
        }
    }

    private static long bytesOf(Feeding history, Feeding measured) throws Exception {
        StateTraffic traffic = new StateTraffic();
        try (PlacementHarness harness = PlacementHarness.openOn(traffic.backend(), NO_CACHE)) {
            history.feed(harness);
            long before = traffic.bytes();
            measured.feed(harness);
            return traffic.bytes() - before;
        }
    }

    private static void assertWithinTwice(long small, long large) {
        assertTrue(small > 0 && large <= 2 * small, large + " bytes against " + small);
    }
}
