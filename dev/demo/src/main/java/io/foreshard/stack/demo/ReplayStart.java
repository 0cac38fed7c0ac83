package io.foreshard.stack.demo;

import io.foreshard.core.TimeScale;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * Chooses when the replay begins. Forecasts treat workdays and weekends apart, so a result repeats only if the replay always begins at the same time of its week.
 * That time is Monday at 0:00, when the calendar's week and the workload's day both begin.
 *
 * <p>Every process reads the time scale when it starts, so event time already runs while the stack boots. The demo therefore allows a fixed time for that, and waits
 * for what is left of it.
 */
final class ReplayStart {

    private static final Instant MONDAY = Instant.parse("2026-01-12T00:00:00Z");
    private static final Duration WEEK = Duration.ofDays(7);

    /** Two cores boot the stack and the shop, and learn the history, in about two minutes. */
    private static final Duration ALLOWANCE = Duration.ofSeconds(150);

    /** A week of a generated workload is always shorter. A short trace may be compressed so little that its week takes days. */
    private static final Duration MAX_WAIT_FOR_MONDAY = Duration.ofMinutes(10);

    private static final Duration MAX_WAIT_FOR_HOUR = Duration.ofSeconds(3);

    private ReplayStart() {}

    /** Returns the time scale of a stack that begins to boot now. */
    static TimeScale timeScale(Instant now, double factor) {
        Duration allowed = new TimeScale(now, MONDAY, factor).toEventDuration(ALLOWANCE);
        return new TimeScale(now, MONDAY.minus(allowed), factor);
    }

    /** Returns the clock time at which the first Monday after {@code ready} begins. */
    static Instant onMonday(TimeScale scale, Instant ready) {
        return next(WEEK, MAX_WAIT_FOR_MONDAY, scale, ready).orElseGet(() -> onTheHour(scale, ready));
    }

    /** Returns the clock time at which the first hour after {@code ready} begins, or {@code ready} if that is far away. */
    static Instant onTheHour(TimeScale scale, Instant ready) {
        return next(Duration.ofHours(1), MAX_WAIT_FOR_HOUR, scale, ready).orElse(ready);
    }

    private static Optional<Instant> next(Duration period, Duration maxWait, TimeScale scale, Instant ready) {
        long passed =
                Math.floorDiv(Duration.between(MONDAY, scale.toEventTime(ready)).toMillis(), period.toMillis());
        // The clock time is rounded to nanoseconds, and must not fall before the period.
        Instant start =
                scale.toClockTime(MONDAY.plus(period.multipliedBy(passed + 1))).plusNanos(1);
        return start.isAfter(ready.plus(maxWait)) ? Optional.empty() : Optional.of(start);
    }
}
