package io.foreshard.core.placement.ledger;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.foreshard.core.PartitionId;
import io.foreshard.core.Region;
import io.foreshard.core.Topology;
import io.foreshard.core.mobility.Accesses;
import io.foreshard.core.mobility.AnswerCounts;
import io.foreshard.core.mobility.AnswerTally;
import io.foreshard.core.placement.prices.RegionPrices;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class LatencySavingsTest {

    private static final Region HOME = new Region("a");
    private static final Region FAR = new Region("b");
    private static final RegionPrices PRICES = new RegionPrices(
            new Topology(
                    List.of(HOME, FAR),
                    Map.of(HOME, Map.of(FAR, Duration.ofMillis(100))),
                    Map.of(new PartitionId("a-1"), HOME, new PartitionId("b-1"), FAR)),
            3);

    private final LatencySavings book = new LatencySavings();

    private static AnswerTally remoteWrites(long sinceMillis, int count) {
        return AnswerTally.EMPTY.plus(
                new Accesses(FAR, sinceMillis, sinceMillis, 0, count), AnswerCounts.UNKNOWN, true);
    }

    private double waitedMillis() {
        Stay stay = new StayCosts(HOME, Instant.EPOCH).open(PRICES, Instant.EPOCH);
        return book.of(stay, false, PRICES, 100).orElseThrow().waitedMillis();
    }

    @Test
    void repeatedAndOvertakenRecordsCountOnce() {
        for (int count : new int[] {1, 5, 5, 3, 8}) {
            book.observe(remoteWrites(10, count), 10L + count, 0);
        }
        assertEquals(800, waitedMillis());
    }

    @Test
    void anAnalyzerThatReadsItsLogAgainAddsOnlyWhatIsNew() {
        book.observe(remoteWrites(10, 8), 50, 0);
        book.observe(remoteWrites(20, 2), 30, 0);
        book.observe(remoteWrites(20, 6), 50, 0);
        book.observe(remoteWrites(20, 7), 60, 0);
        assertEquals(900, waitedMillis());
    }

    @Test
    void whatAnEarlierPlannerHasBookedIsLeftOut() {
        book.observe(remoteWrites(10, 1000), 120, 100);
        book.observe(remoteWrites(10, 1002), 130, 100);
        assertEquals(200, waitedMillis());
    }
}
