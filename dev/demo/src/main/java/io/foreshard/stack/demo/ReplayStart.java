package io.foreshard.stack.demo;

import io.foreshard.configuration.TimeSkipFile;
import io.foreshard.core.TimeScale;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;

/**
 * Lets the replay begin on a Monday at 0:00, when the calendar's week and the workload's day both begin. Forecasts treat workdays and weekends apart, so a
 * result repeats only if the replay always begins at the same time of its week.
 *
 * <p>Event time already runs while the stack boots, which takes a different time on every machine. Once the stack is ready, all its processes therefore skip
 * the rest of that week. Nothing has been accessed by then, and no move is under way.
 */
final class ReplayStart {

    private static final Instant MONDAY = Instant.parse("2026-01-05T00:00:00Z");
    private static final Duration WEEK = Duration.ofDays(7);

    private ReplayStart() {}

    /** Returns the time scale of a stack that begins to boot now. */
    static TimeScale timeScale(Instant now, double factor) {
        return new TimeScale(now, MONDAY, factor);
    }

    /** Skips as much event time as it takes for a Monday to begin at the clock time {@code start}. Call this once per stack. */
    static void skipToMonday(TimeScale scale, Instant start) throws IOException {
        if (!(scale.skipOrNull() instanceof TimeSkipFile skip)) {
            throw new IllegalStateException("the stack's time scale has no file for a skip: " + scale);
        }
        long intoWeekMillis =
                Math.floorMod(scale.toEventTime(start).toEpochMilli() - MONDAY.toEpochMilli(), WEEK.toMillis());
        skip.write(WEEK.minusMillis(intoWeekMillis));
    }
}
