package io.foreshard.core.mobility;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.foreshard.core.PartitionId;
import io.foreshard.core.Region;
import io.foreshard.core.Topology;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ScoreReasonTest {

    private static final Region HOME = new Region("eu");
    private static final Region NEAR = new Region("us");
    private static final Region FAR = new Region("ap");
    private static final Topology TOPOLOGY = new Topology(
            List.of(HOME, NEAR, FAR),
            Map.of(
                    HOME,
                    Map.of(NEAR, Duration.ofMillis(100), FAR, Duration.ofMillis(200)),
                    NEAR,
                    Map.of(FAR, Duration.ofMillis(150))),
            Map.of(new PartitionId("eu-1"), HOME));

    /** These forecasts score (0.5 · 2 + 1 · 1) / 10. */
    private static final Map<String, Double> DEMAND = Map.of("eu", 7.0, "us", 2.0, "ap", 1.0);

    @Test
    void aVisitIsNamedWithItsRegionAndLength() {
        assertEquals(Optional.of("raised from 0.20 by a visit: the last 8 accesses came from ap"), reasonOf(0.8));
        assertEquals(Optional.of("raised from 0.20 by a visit: the last 3 accesses came from us"), reasonOf(0.3));
    }

    @Test
    void noRegionIsNamedIfTwoVisitsGiveTheScore() {
        assertEquals(Optional.of("raised from 0.20 by a visit from another region"), reasonOf(1 / 3.0));
    }

    @Test
    void aScoreOfZeroDespiteRemoteDemandNamesTheFloor() {
        assertEquals(
                Optional.of("set to 0 because fewer accesses are forecast than analyzer.demandFloor"), reasonOf(0));
        assertEquals(Optional.empty(), ScoreReason.of(0, "eu", Map.of("eu", 7.0, "us", 0.01), TOPOLOGY));
    }

    @ParameterizedTest
    @ValueSource(doubles = {0.2, 0.7})
    void noReasonIsInventedForAScoreThatNoVisitGives(double score) {
        assertEquals(Optional.empty(), reasonOf(score));
    }

    private static Optional<String> reasonOf(double score) {
        return ScoreReason.of(score, "eu", DEMAND, TOPOLOGY);
    }
}
