package io.foreshard.partitions;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.foreshard.core.PartitionId;
import io.foreshard.partitions.Standbys.Progress;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class StandbysTest {

    private final AtomicReference<Instant> now = new AtomicReference<>(Instant.EPOCH);
    private final AtomicReference<List<Progress>> shown = new AtomicReference<>(List.of());
    private final Standbys standbys = new Standbys(
            PartitionOptions.of(new PartitionId("us-1"), PartitionOptions.Kind.POSTGRES, "127.0.0.1", 1, "unused"),
            shown::get,
            now::get);

    @AfterEach
    void close() {
        standbys.close();
    }

    @Test
    void a_standby_that_always_lags_has_what_is_older_than_its_lag() {
        at(10, new Progress("slow", 50, 100));
        at(20, new Progress("slow", 150, 200));
        assertEquals(List.of(), behind(9));
        assertEquals(List.of("slow"), behind(11));
    }

    @Test
    void a_position_of_the_old_primary_is_not_demanded_of_the_new_ones_standbys() {
        at(10, new Progress("first", 900, 1_000));
        at(20, new Progress("second", 950, 950));
        assertEquals(List.of(), behind(9));
    }

    private void at(long second, Progress standby) {
        now.set(Instant.ofEpochSecond(second));
        shown.set(List.of(standby));
        standbys.notePosition();
    }

    private List<String> behind(long second) {
        return standbys.behind(Instant.ofEpochSecond(second)).join();
    }
}
