package io.foreshard.executor.run;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Against a store that takes so many copies per second, and queues what is beyond. */
class StorePaceTest {

    private static final long MILLI = TimeUnit.MILLISECONDS.toNanos(1);
    private static final long USUAL = 2 * MILLI;
    private static final long TOLERATED = 50 * MILLI;
    private static final int SLICES = 20;

    private final StorePace pace = new StorePace(TOLERATED, 0);
    private long now;

    /** Copies that wait in the store. */
    private double queued;

    /** Copies that went in the last second. */
    private double went;

    private StorePace.Change last = StorePace.Change.NONE;

    /** Lets seconds pass in which so many copies are asked for and the store can take so many. */
    private void pass(int seconds, double asked, double capacity, long latency) {
        for (int i = 0; i < seconds; i++) {
            went = 0;
            double owed = 0;
            for (int slice = 0; slice < SLICES; slice++) {
                now += TimeUnit.SECONDS.toNanos(1) / SLICES;
                double rate = Math.min(asked, pace.copiesPerSecond()) / SLICES;
                went += rate;
                queued = Math.max(0, queued + rate - capacity / SLICES);
                for (owed += rate; owed >= 1; owed--) {
                    var _ = pace.reserve(now);
                }
                StorePace.Change change = pace.answered(latency + (long) (queued / capacity * 1e9), now);
                last = change == StorePace.Change.NONE ? last : change;
            }
        }
    }

    @Test
    void copiesSlowDownToWhatTheStoreBearsAndAreFreedWithIt() {
        pass(10, 100, 1_000, USUAL);
        assertEquals(Double.POSITIVE_INFINITY, pace.copiesPerSecond());
        pass(30, 100, 30, USUAL);
        assertEquals(StorePace.Change.SLOWED, last);
        double sum = 0;
        for (int i = 0; i < 60; i++) {
            pass(1, 100, 30, USUAL);
            sum += went;
        }
        assertTrue(sum / 60 > 20 && sum / 60 <= 31, "copies per second: " + sum / 60);
        pass(60, 100, 1_000, USUAL);
        assertEquals(StorePace.Change.FREED, last);
        assertEquals(Double.POSITIVE_INFINITY, pace.copiesPerSecond());
    }

    @Test
    void aStoreThatIsFarAwayIsNotSlow() {
        pass(60, 100, 1_000, 200 * MILLI);
        assertEquals(StorePace.Change.NONE, last);
    }

    @Test
    void aStoreThatMovedAwayIsTakenForWhatItIsAfterAWhile() {
        pass(60, 100, 1_000, USUAL);
        pass(20, 100, 1_000, 100 * MILLI);
        assertTrue(pace.copiesPerSecond() <= 10, "copies per second: " + pace.copiesPerSecond());
        pass(1_800, 100, 1_000, 100 * MILLI);
        assertEquals(Double.POSITIVE_INFINITY, pace.copiesPerSecond());
    }

    @Test
    void slowCallsWithoutCopiesHoldNothingBack() {
        pass(10, 0, 1_000, USUAL);
        pass(10, 0, 1_000, 500 * MILLI);
        assertEquals(StorePace.Change.NONE, last);
    }

    /** A pause of the collector on either side, or one client's long transaction. */
    @Test
    void fewSlowCallsAmongQuickOnesHoldNothingBack() {
        pass(10, 100, 1_000, USUAL);
        for (int i = 0; i < 2_000; i++) {
            now += TimeUnit.SECONDS.toNanos(1) / SLICES;
            var _ = pace.reserve(now);
            assertEquals(StorePace.Change.NONE, pace.answered(i % 3 == 0 ? 5_000 * MILLI : USUAL, now));
        }
    }

    @Test
    void nobodyWaitsBehindThoseWhoHadToOnceTheStoreIsAsQuickAsEver() {
        pass(10, 100, 1_000, USUAL);
        pass(10, 100, 1_000, 500 * MILLI);
        long wait = 0;
        for (int i = 0; i < 50; i++) {
            wait = pace.reserve(now);
        }
        assertTrue(wait > TimeUnit.SECONDS.toNanos(4), "wait of the last: " + wait);
        pass(60, 0, 1_000, USUAL);
        assertEquals(0, pace.reserve(now));
    }
}
