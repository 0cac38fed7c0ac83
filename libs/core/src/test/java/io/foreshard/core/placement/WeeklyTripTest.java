package io.foreshard.core.placement;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The trips of the days 2, 9, 16 and 23 take place, and no later one. No score arrives, so only the item's own tick can bring a move. */
class WeeklyTripTest {

    private static Instant at(int day, int hour) {
        return Fixture.START.plus(Duration.ofDays(day).plusHours(hour));
    }

    private static Optional<Instant> nextTickAfter(int lastDay) {
        Fixture fixture = new Fixture(Fixture.SETTINGS);
        for (int day = 0; day <= lastDay; day++) {
            for (int hour = 9; hour <= 17; hour++) {
                Instant now = at(day, hour);
                fixture.execute(fixture.access(day % 7 == 2 && day <= 23 ? Fixture.US : Fixture.EU, now), now);
            }
        }
        return fixture.decider.nextTick(fixture.item, at(lastDay, 18));
    }

    /** Three quarters of the pause from 17 to 9 o'clock are over at 5. */
    @Test
    void afterOneCancelledTripTheItemIsLookedAtBeforeTheNext() {
        assertEquals(
                Optional.of(0L),
                nextTickAfter(33).map(tick -> Duration.between(tick, at(37, 5)).toMinutes()));
    }

    @Test
    void afterTwoCancelledTripsNoTickRemains() {
        assertEquals(Optional.empty(), nextTickAfter(40));
    }
}
