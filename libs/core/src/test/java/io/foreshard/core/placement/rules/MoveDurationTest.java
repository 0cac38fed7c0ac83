package io.foreshard.core.placement.rules;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class MoveDurationTest {

    private final RuleStatistics statistics = new RuleStatistics();

    private void book(int moves, long millis) {
        for (int move = 0; move < moves; move++) {
            statistics.bookMove(millis);
        }
    }

    @Test
    void an_overload_is_forgotten_after_thirty_quick_moves() {
        book(100, 8_000);
        book(30, 1_000);
        assertEquals(1_000, (double) statistics.moveMillis(), 100);
    }

    @Test
    void a_move_that_was_held_for_an_hour_adds_only_seconds() {
        book(30, 2_000);
        book(1, 3_600_000);
        assertTrue(statistics.moveMillis() < 5_000, () -> statistics.moveMillis() + " ms");
    }
}
