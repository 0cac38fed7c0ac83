package io.foreshard.executor.residency;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import org.junit.jupiter.api.Test;

/** A revision must never pass for older than it is. */
class RevisionHistoryTest {
    private final RevisionHistory history = new RevisionHistory(Duration.ofNanos(100));

    @Test
    void a_revision_is_as_old_as_its_first_sighting() {
        history.note(5, 0);
        history.note(7, 10);
        history.note(7, 20);
        history.note(9, 30);

        assertEquals(0, history.olderThan(Duration.ofNanos(41), 40));
        assertEquals(5, history.olderThan(Duration.ofNanos(31), 40));
        assertEquals(7, history.olderThan(Duration.ofNanos(30), 40));
    }

    @Test
    void the_greatest_age_is_still_answered_after_a_long_time() {
        for (int time = 0; time <= 1_000; time += 10) {
            history.note(time, time);
        }

        assertEquals(900, history.olderThan(Duration.ofNanos(100), 1_000));
    }

    @Test
    void nothing_is_old_in_an_etcd_that_was_restored() {
        history.note(50, 0);
        history.note(20, 90);

        assertEquals(0, history.olderThan(Duration.ofNanos(30), 100));
    }
}
