package io.foreshard.sidecar.regional;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.ItemId;
import io.foreshard.core.access.Stamp;
import io.foreshard.sidecar.items.Key;
import io.foreshard.sidecar.items.RegionalCache.Logged;
import io.foreshard.sidecar.items.RegionalCache.Position;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** When a follower applies a change in place of the keeper. The progress has the form in which release 0.4 stores it. */
class UnappliedChangesTest {

    private static final Logged CHANGE =
            new Logged(Key.of(new ItemId("anna", "kept")), new Stamp(1, 2), false, new Position(3, 70, 5000));

    private final List<Logged> applied = new ArrayList<>();
    private final AtomicLong nanos = new AtomicLong();
    private final UnappliedChanges changes = new UnappliedChanges(applied::add, nanos::get);

    @ParameterizedTest
    @CsvSource({
        "has applied it,          70 5000 -17, 1000, 0",
        "is late,                 69 5000 -17, 1000, 1",
        "has skipped it,          90 7000 -17, 6000, 1",
        "stands in a former topic, 900 4000 -17, 1000, 1"
    })
    void a_change_is_applied_after_a_second_unless_the_keeper_has_done_it(
            String keeper, String latest, String since, int invalidations) {
        var progress = new KeeperProgress(Map.of("latest/3", latest, "since/3", since));
        changes.add(CHANGE);
        changes.settle(progress);
        assertEquals(List.of(), applied);

        nanos.set(Duration.ofSeconds(1).toNanos());
        changes.settle(progress);
        assertEquals(invalidations, applied.size(), "the keeper " + keeper);
        assertTrue(changes.isEmpty());
    }

    @Test
    void a_change_that_finds_no_room_is_applied_immediately() {
        for (int i = 0; i <= UnappliedChanges.MAX_KEPT; i++) {
            changes.add(CHANGE);
        }
        assertEquals(List.of(CHANGE), applied);
    }
}
