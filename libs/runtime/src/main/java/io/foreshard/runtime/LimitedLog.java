package io.foreshard.runtime;

import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Warnings about something that fails again and again: one line, then silence until the interval has passed or it has worked in
 * between. The next line says how many were left out. Thread-safe.
 */
public final class LimitedLog {

    private final Logger log;
    private final long intervalNanos;
    private final Ticker ticker;
    private boolean failing;
    private long loggedAtNanos;
    private long omitted;

    private LimitedLog(Logger log, long intervalNanos, Ticker ticker) {
        this.log = log;
        this.intervalNanos = intervalNanos;
        this.ticker = ticker;
    }

    /** One warning per outage: the next one comes after {@link #recovered}. */
    public static LimitedLog oncePerOutage(Logger log) {
        return new LimitedLog(log, Long.MAX_VALUE, Ticker.SYSTEM);
    }

    /** At most one warning per interval. */
    public static LimitedLog oncePer(Duration interval, Logger log) {
        return oncePer(interval, log, Ticker.SYSTEM);
    }

    static LimitedLog oncePer(Duration interval, Logger log, Ticker ticker) {
        return new LimitedLog(log, interval.toNanos(), ticker);
    }

    /** @param format as in SLF4J; an exception as the last argument brings its stack trace */
    public void warn(String format, @Nullable Object... arguments) {
        long before;
        synchronized (this) {
            long now = ticker.nanos();
            if (failing && now - loggedAtNanos < intervalNanos) {
                omitted++;
                return;
            }
            before = omitted;
            failing = true;
            loggedAtNanos = now;
            omitted = 0;
        }
        log.warn(before == 0 ? format : format + " (and " + before + " more since the last such line)", arguments);
    }

    /** It works: the next failure is logged immediately. Returns whether one was logged since the last call. */
    public synchronized boolean recovered() {
        boolean before = failing;
        failing = false;
        omitted = 0;
        return before;
    }
}
