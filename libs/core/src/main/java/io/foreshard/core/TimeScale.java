package io.foreshard.core;

import java.io.Serializable;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * Maps the clock to event time, so that a replay can be compressed: {@code event = eventOrigin + skip + factor × (clock −
 * clockOrigin)}. Stamps events, hints and deadlines; protocol timers never go through it. Immutable, except that a {@link TimeSkip}
 * gets its length later.
 */
public record TimeScale(
        @Setting(value = "1970-01-01T00:00:00Z", text = "Clock time at which a replay starts")
        Instant clockOrigin,

        @Setting(value = "1970-01-01T00:00:00Z", text = "Event time at that moment")
        Instant eventOrigin,

        @Setting(
                value = "1",
                range = "0.001..1000000",
                text = "Event seconds per second of the clock; 1 in production, more in a replay")
        double factor,

        @Setting(
                value = "false",
                text =
                        "Whether a replay sends and fetches accesses, and advances event time, only as often as production does; for measuring CPU time")
        boolean realTimeIntervals,

        @Setting(
                key = "skipFile",
                text =
                        "Absolute path of a file that a replay may create while the processes run; event time then skips the duration in it, such as 36h")
        @Nullable
        TimeSkip skipOrNull)
        implements Serializable {

    /** Event time is clock time. */
    public static final TimeScale REAL = new TimeScale(Instant.EPOCH, Instant.EPOCH, 1);

    public TimeScale {
        if (!(factor > 0) || Double.isInfinite(factor)) {
            throw new IllegalArgumentException("time scale factor " + factor + ": expected a number above 0");
        }
    }

    public TimeScale(Instant clockOrigin, Instant eventOrigin, double factor) {
        this(clockOrigin, eventOrigin, factor, /* realTimeIntervals= */ false, /* skipOrNull= */ null);
    }

    public Instant toEventTime(Instant clock) {
        return originAfterSkip().plus(scale(Duration.between(clockOrigin, clock), factor));
    }

    /**
     * As {@link #toEventTime(Instant)}, for what is done with every access.
     *
     * @param clockMillis ms since 1970
     * @return ms since 1970, rounded down
     */
    public long toEventMillis(long clockMillis) {
        return factor == 1 && skipOrNull == null && clockOrigin.equals(eventOrigin)
                ? clockMillis
                : toEventTime(Instant.ofEpochMilli(clockMillis)).toEpochMilli();
    }

    public Instant toClockTime(Instant event) {
        return clockOrigin.plus(scale(Duration.between(originAfterSkip(), event), 1 / factor));
    }

    public Duration toEventDuration(Duration clock) {
        return scale(clock, factor);
    }

    public Duration toClockDuration(Duration event) {
        return scale(event, 1 / factor);
    }

    /**
     * Returns the clock time between two rounds of periodic work. A compressed replay shortens it down to a minimum, and a slow one does not lengthen it.
     *
     * @param usual the interval in real time
     */
    public Duration interval(Duration usual, Duration minimum) {
        Duration scaled = factor > 1 && !realTimeIntervals ? toClockDuration(usual) : usual;
        return scaled.compareTo(minimum) < 0 ? minimum : scaled;
    }

    private Instant originAfterSkip() {
        return skipOrNull == null ? eventOrigin : eventOrigin.plus(skipOrNull.length());
    }

    private static Duration scale(Duration duration, double factor) {
        if (factor == 1) {
            return duration;
        }
        double seconds = duration.getSeconds() * factor;
        long whole = (long) Math.floor(seconds);
        long nanos = Math.round((seconds - whole) * 1e9 + duration.getNano() * factor);
        return Duration.ofSeconds(whole, nanos);
    }
}
