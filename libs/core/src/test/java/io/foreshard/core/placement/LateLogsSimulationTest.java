package io.foreshard.core.placement;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.placement.HabitWorkload.Access;
import io.foreshard.core.placement.HabitWorkload.Habit;
import io.foreshard.core.placement.PlacementReplay.Tally;
import io.foreshard.core.placement.PlacementSettings.Rules;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Teams that work in shifts around the world, and whose only log is an hour late. The third week is measured. */
@Tag("slow")
class LateLogsSimulationTest {

    private static final int DAYS = 21;
    private static final int MOVE_PRICE = 3;

    private static Tally replay(Rules rules, List<Access> accesses) {
        PlacementSettings shipped = Fixture.SETTINGS;
        PlacementReplay replay = new PlacementReplay(
                new Fixture(shipped).topology,
                new PlacementSettings(
                        rules,
                        shipped.scoreHigh(),
                        shipped.benefitConfidence(),
                        shipped.moveCostRoundTrips(),
                        shipped.moveCostPerMiB(),
                        shipped.cooldown(),
                        shipped.leadTime(),
                        shipped.requestDeadline(),
                        shipped.prefetchTimeToLive(),
                        shipped.tickInterval()),
                0,
                new PlacementReplay.Delays(Duration.ofSeconds(1), Duration.ofSeconds(1), Duration.ofHours(1)),
                Fixture.START,
                Fixture.START.plus(Duration.ofDays(14)));
        replay.run(accesses, Duration.ofDays(DAYS));
        return replay.total(replay.treated);
    }

    private static int cost(Tally tally) {
        return tally.remote + MOVE_PRICE * tally.moves;
    }

    @Test
    void the_forecast_moves_data_ahead_of_demand_where_following_the_log_cannot() {
        List<Access> accesses =
                HabitWorkload.generate(List.of(Fixture.EU, Fixture.US, Fixture.AP), 20, DAYS, 30, 1).stream()
                        .filter(access -> HabitWorkload.habitOf(access.item().customerId()) == Habit.SHIFT)
                        .toList();

        Tally planner = replay(Rules.ADAPTIVE, accesses);
        Tally following = replay(Rules.FOLLOW_LAST, accesses);

        String seen = "planner " + planner + "\nfollowing " + following;
        assertEquals(0, following.ahead, seen);
        assertTrue(planner.ahead >= 10, seen);
        assertTrue(cost(planner) < cost(following), seen);
    }
}
