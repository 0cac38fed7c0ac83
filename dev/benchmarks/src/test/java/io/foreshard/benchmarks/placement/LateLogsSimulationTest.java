package io.foreshard.benchmarks.placement;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.configuration.document.SettingRecords;
import io.foreshard.core.ItemId;
import io.foreshard.core.Region;
import io.foreshard.core.forecast.series.SeriesFamily;
import io.foreshard.core.placement.PlacementSettings;
import io.foreshard.whatif.Access;
import io.foreshard.whatif.AccessLog;
import io.foreshard.whatif.Assumptions;
import io.foreshard.whatif.RoundTrips;
import io.foreshard.whatif.StrategyCosts;
import io.foreshard.whatif.WhatIfResult;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The planner and the fixed rules on a log that is an hour late. */
class LateLogsSimulationTest {

    private static final Assumptions LATE =
            new Assumptions(null, Duration.ZERO, Duration.ofHours(1), SeriesFamily.AUTO);
    private static final PlacementSettings SHIPPED = SettingRecords.defaults(PlacementSettings.class);

    private static StrategyCosts comparison(AccessLog log) throws IOException {
        return new StrategyCosts(
                log, RoundTrips.read(null, log.regions()), SHIPPED.moveCostRoundTrips(), LATE, line -> {});
    }

    @ParameterizedTest
    @EnumSource
    void customersWithADailyHabitMoveAheadOfDemand(DailyHabit habit) throws IOException {
        AccessLog log = habit.generate(7, 21, 8);
        StrategyCosts strategies = comparison(log);

        List<StrategyCosts.Move> moves = strategies.plan("Foreshard", SHIPPED);

        long ahead = MovesAhead.count(log, moves);
        double overBestRule =
                requireNonNull(strategies.result("", false).placements().get(0).overBestRule());
        assertTrue(ahead > moves.size() / 5, ahead + " of " + moves.size());
        assertTrue(overBestRule < 0.8, "cost " + overBestRule);
    }

    @Test
    void thePlannerAndTheRulesLearnOfAVisitEquallyLate() throws IOException {
        // The visit has an access every 25 minutes, so three of them come before the first one is known.
        List<Access> accesses = IntStream.range(0, 10)
                .mapToObj(i ->
                        new Access(i * 1_500_000L, new ItemId("ann", "doc"), new Region(i < 2 ? "eu" : "us"), false))
                .toList();
        AccessLog log = AccessLog.of(accesses);
        StrategyCosts strategies = comparison(log);

        List<StrategyCosts.Move> moves = strategies.plan("Foreshard", SHIPPED);

        assertEquals(0, MovesAhead.count(log, moves));
        assertEquals(
                List.of(3L, 3L),
                strategies.result("", true).placements().stream()
                        .filter(one -> one.policy() || one.name().equals("follow the last access"))
                        .map(WhatIfResult.Placement::remote)
                        .toList());
    }
}
