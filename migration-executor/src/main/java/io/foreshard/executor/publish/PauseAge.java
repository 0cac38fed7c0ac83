package io.foreshard.executor.publish;

import io.foreshard.controlplane.controls.ControlEntry;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Measures how long the oldest pause has lasted. Releases 0.1 and 0.2 stored no time, so their pauses count from the first look at them. Thread-safe. */
final class PauseAge {

    private final InstantSource clock;
    private Map<ControlEntry, Instant> starts = Map.of();

    PauseAge(InstantSource clock) {
        this.clock = clock;
    }

    /** Returns zero without a pause, and for one that a clock which is ahead has dated. */
    synchronized Duration ofOldest(List<ControlEntry> pauses) {
        Instant now = clock.instant();
        Map<ControlEntry, Instant> current = new HashMap<>();
        for (ControlEntry pause : pauses) {
            current.put(pause, pause.since().orElse(starts.getOrDefault(pause, now)));
        }
        starts = current;
        return Duration.between(current.values().stream().reduce(now, (a, b) -> a.isBefore(b) ? a : b), now);
    }
}
