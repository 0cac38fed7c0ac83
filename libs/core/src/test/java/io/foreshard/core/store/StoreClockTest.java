package io.foreshard.core.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Optional;
import org.junit.jupiter.api.Test;

class StoreClockTest {

    private static final long SECOND = 1_000_000_000L;
    private static final long MILLI = 1_000_000L;

    private final StoreClock clock = new StoreClock();

    @Test
    void nothingIsKnownBeforeTheFirstAnswer() {
        assertEquals(Optional.empty(), clock.at(0));
    }

    /** Question at 10.000 s, answer at 10.080 s: the store looked at its clock at 10.040 s, give or take 40 ms. */
    @Test
    void theStoreLookedAtItsClockHalfwayThroughTheRoundTrip() {
        clock.answered(5_000, 10 * SECOND, 10 * SECOND + 80 * MILLI);
        assertEquals(Optional.of(new StoreClock.Reading(5_960, 41)), clock.at(11 * SECOND));
    }

    /** At 10.000 s, when the question was sent, the store's clock showed 4,960, give or take 41. */
    @Test
    void onlyAClockThatIsCertainlyAheadGivesWayToThatOfTheStore() {
        assertEquals(13_000, clock.notAhead(13_000, 10 * SECOND));
        clock.answered(5_000, 10 * SECOND, 10 * SECOND + 80 * MILLI);
        assertEquals(4_919, clock.notAhead(13_000, 10 * SECOND));
        assertEquals(5_000, clock.notAhead(5_000, 10 * SECOND));
        assertEquals(1_000, clock.notAhead(1_000, 10 * SECOND));
    }

    @Test
    void theQuickestOfRecentAnswersCounts() {
        clock.answered(5_000, 0, 2 * MILLI);
        clock.answered(6_300, SECOND, SECOND + 600 * MILLI);
        assertEquals(6_999, clock.at(2 * SECOND).orElseThrow().millis());
        clock.answered(67_300, 62 * SECOND, 62 * SECOND + 20 * MILLI);
        assertEquals(68_290, clock.at(63 * SECOND).orElseThrow().millis());
    }

    @Test
    void anAnswerThatCannotBeRightByTheOldOneShowsThatTheClockWasSet() {
        clock.answered(5_000, 0, 2 * MILLI);
        clock.answered(16_000, SECOND, SECOND + 100 * MILLI);
        StoreClock.Reading reading = clock.at(SECOND + 50 * MILLI).orElseThrow();
        assertEquals(16_000, reading.millis());
        assertTrue(reading.errorMillis() >= 50);
    }
}
