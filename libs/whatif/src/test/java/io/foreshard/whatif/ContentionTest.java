package io.foreshard.whatif;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.configuration.document.SettingRecords;
import io.foreshard.core.ItemId;
import io.foreshard.core.Region;
import io.foreshard.core.placement.PlacementSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Two regions write one key, in a new deployment with the shipped defaults. Times are seconds. */
class ContentionTest {

    private static final Region EU = new Region("eu");
    private static final Region AP = new Region("ap");
    private static final ItemId KEY = new ItemId("shop", "counter");
    private static final long BEGIN_MILLIS = 1_767_571_200_000L;
    private static final int SEEDS = Integer.getInteger("foreshard.seeds", 4);

    private final List<Access> log = new ArrayList<>();

    @ParameterizedTest
    @CsvSource({"0.25,1", "1,1", "5,1", "0.5,5", "2.5,10", "2.5,20", "2.5,100", "5,20"})
    void aKeyThatTwoRegionsWriteAtRandomMovesAtMostThreeTimes(double meanGap, int burst) {
        for (int seed = 0; seed < SEEDS; seed++) {
            log.clear();
            SplittableRandom random = new SplittableRandom(seed);
            for (Region region : List.of(EU, AP)) {
                for (double time = 0; time < 300; time += meanGap * random.nextExponential()) {
                    write(region, time, burst);
                }
            }

            List<StrategyCosts.Move> moves = replay(Duration.ofMillis(500L * (seed % 4)));

            assertTrue(moves.size() <= 3, "seed " + seed + ": " + moves);
        }
    }

    @ParameterizedTest
    @CsvSource({"1,1", "2.5,20", "10,20", "30,20", "60,20"})
    void aKeyThatTwoRegionsWriteInTurnsMovesAtMostThreeTimes(double period, int burst) {
        writeRegularly(EU, 0, 300, period, burst);
        writeRegularly(AP, period / 2, 300, period, burst);

        List<StrategyCosts.Move> moves = replay(Duration.ofSeconds(1));

        assertTrue(moves.size() <= 3, moves::toString);
    }

    @ParameterizedTest
    @ValueSource(doubles = {5, 20, 30, 40, 55})
    void aKeyThatTwoRegionsWriteInLongBurstsMovesAtMostThreeTimes(double turn) {
        for (int n = 0; n * turn < 300; n++) {
            writeRegularly(n % 2 == 0 ? AP : EU, n * turn, (n + 1) * turn, 0.25, 1);
        }

        List<StrategyCosts.Move> moves = replay(Duration.ofSeconds(1));

        assertTrue(moves.size() <= 3, moves::toString);
    }

    @ParameterizedTest
    @CsvSource({"eu,0.25,1", "ap,0.25,1", "eu,2.5,20", "ap,2.5,20"})
    void theKeyFollowsWithinAMinuteWhenOneRegionFallsSilent(String name, double period, int burst) {
        Region remaining = new Region(name);
        writeRegularly(EU, 0, remaining.equals(EU) ? 360 : 300, period, burst);
        writeRegularly(AP, period / 2, remaining.equals(AP) ? 360 : 300, period, burst);

        List<StrategyCosts.Move> moves = replay(Duration.ofSeconds(1));

        assertEquals(remaining, moves.isEmpty() ? EU : moves.getLast().target());
    }

    @Test
    void aKeyIsNotStrandedWithItsMinorUser() {
        writeRegularly(EU, 0, 30, 5, 20);
        writeRegularly(AP, 2.5, 10, 5, 20);
        writeRegularly(EU, 30, 120, 5, 1);
        writeRegularly(AP, 30, 120, 0.05, 1);

        List<StrategyCosts.Move> moves = replay(Duration.ofSeconds(1));

        assertEquals(
                List.of(AP, EU, AP),
                moves.stream().map(StrategyCosts.Move::target).toList());
    }

    private void writeRegularly(Region region, double from, double until, double period, int burst) {
        for (double time = from; time < until; time += period) {
            write(region, time, burst);
        }
    }

    private void write(Region region, double time, int burst) {
        for (int n = 0; n < burst; n++) {
            log.add(new Access(BEGIN_MILLIS + Math.round(1000 * time) + n, KEY, region, true));
        }
    }

    private List<StrategyCosts.Move> replay(Duration moveDuration) {
        log.sort(Comparator.comparingLong(Access::timestampMillis));
        PlacementSettings shipped = SettingRecords.defaults(PlacementSettings.class);
        return new StrategyCosts(
                        AccessLog.of(log),
                        RoundTrips.alike(List.of(EU, AP)),
                        shipped.moveCostRoundTrips(),
                        new Assumptions(EU, moveDuration),
                        line -> {})
                .plan("Foreshard", shipped);
    }
}
