package io.foreshard.benchmarks.placement;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.ItemId;
import io.foreshard.core.Region;
import io.foreshard.whatif.Access;
import io.foreshard.whatif.Replay;
import io.foreshard.whatif.RoundTrips;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Accesses that look like those of a bot or a VPN, among items that are otherwise used at home only. Following such a burst costs two moves. */
class BurstTest {

    private static final Region HOME = new Region("eu");
    private static final Region AWAY = new Region("us");
    private static final long START = 1_767_571_200_000L;
    private static final long HOUR = 3_600_000;
    private static final int ITEMS = 40;
    private static final int HOURS = 20 * 24;
    private static final int BURST = 300;
    private static final int BURSTS = 3;

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void aBurstFromElsewhereCostsAFewMovesAndTheItemReturns(long seed) {
        Random random = new Random(seed);
        List<Access> accesses = new ArrayList<>();
        for (int hour = 0; hour < HOURS; hour++) {
            for (int item = 0; item < ITEMS; item++) {
                for (int i = random.nextInt(7); i > 0; i--) {
                    accesses.add(access(START + hour * HOUR + random.nextInt((int) HOUR), item, HOME));
                }
            }
        }
        long begin = START + (HOURS - 40) * HOUR;
        for (int item = 0; item < BURSTS; item++) {
            long from = begin + item * HOUR;
            for (int i = 0; i < BURST; i++) {
                accesses.add(access(from + random.nextInt((int) HOUR / 12), item, AWAY));
            }
        }
        accesses.sort(Comparator.comparingLong(Access::timestampMillis));
        List<String> moves = new ArrayList<>();
        Replay replay = new Replay(
                RoundTrips.alike(List.of(HOME, AWAY)),
                PlacementBenchmark.settings(2),
                forecast -> forecast,
                (now, item, target) -> moves.add(item + " to " + target + " " + (now - begin) / 1000.0 + " s"));
        accesses.forEach(replay::accept);
        for (int item = 0; item < BURSTS; item++) {
            String prefix = "c" + item + ":";
            List<String> own =
                    moves.stream().filter(move -> move.startsWith(prefix)).toList();
            // An access at home in the middle of the burst may cause a second round.
            assertTrue(own.size() == 2 || own.size() == 4, own::toString);
            assertTrue(own.getLast().contains(" to " + HOME), own::toString);
        }
        assertTrue(moves.size() <= 4 * BURSTS, moves::toString);
    }

    private static Access access(long millis, int item, Region region) {
        return new Access(millis, new ItemId("c" + item, "doc"), region, false);
    }
}
