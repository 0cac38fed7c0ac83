package io.foreshard.core.placement;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.Home;
import io.foreshard.core.Region;
import io.foreshard.core.forecast.ExpectedDemand;
import io.foreshard.core.placement.observations.RunObservation;
import io.foreshard.core.placement.prices.ItemPrice;
import io.foreshard.core.placement.rules.Rule;
import io.foreshard.core.placement.rules.RuleStatistics;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/** A running planner that is sent old logs is in the present already. It must learn from them what it would have learned at their time. */
class OvertakenRunsTest {

    private static final int DAYS = 10;

    @Test
    void aHabitGetsTheCreditForItsMovesAhead() {
        double inTime = gainOfHabit(time -> time);

        assertTrue(inTime > 0);
        assertEquals(inTime, gainOfHabit(time -> Fixture.START.plus(Duration.ofDays(DAYS + 1))), 1e-6);
    }

    /** With windows of a second, a plan takes milliseconds. One for each day since 1970 would hold the whole job up for about a minute. */
    @Test
    void aFirstRunThatAMoveHasOvertakenMakesUpNoTicks() {
        Fixture planner = new Fixture(Fixture.SETTINGS);
        Instant now = Fixture.START;
        float[][] means = {{1}, {1}};
        planner.item.expect(
                new ExpectedDemand(now.toEpochMilli(), 1_000, List.of(Fixture.EU, Fixture.US), means, new float[2]));
        planner.decider.onHomeChanged(planner.item, new Home(Fixture.partition(Fixture.US), 2), now);

        assertTimeoutPreemptively(
                Duration.ofSeconds(5),
                () -> planner.decider.onRun(planner.item, new RunObservation(Fixture.US, now, now, 1, null), now));
        assertEquals(1, planner.item.run.length());
    }

    private static double gainOfHabit(UnaryOperator<Instant> readAt) {
        Fixture planner = new Fixture(Fixture.SETTINGS);
        RunObservation.PreviousRun previous = null;
        for (int turn = 0; turn < 2 * DAYS; turn++) {
            Region region = turn % 2 == 0 ? Fixture.EU : Fixture.US;
            Instant start = Fixture.START.plus(Duration.ofHours(12L * turn));
            Instant end = start.plus(Duration.ofHours(10));
            var _ = planner.decider.onRun(
                    planner.item, new RunObservation(region, start, end, 20, previous), readAt.apply(end));
            planner.item.withdrawMove();
            previous = new RunObservation.PreviousRun(region, start, end, 20);
        }
        RuleStatistics shared = planner.population.statisticsOf(ItemPrice.CONFIGURED_CLASS);
        return shared.costPerChange(Rule.FOLLOW_LAST, 3) - shared.costPerChange(Rule.AHEAD_BY_HABIT, 3);
    }
}
