package io.foreshard.partitions.postgres;

import io.foreshard.runtime.Ticker;
import java.time.Duration;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** An expensive measurement that is repeated only when a mark from PostgreSQL's statistics has changed. Thread-safe. */
public final class LazyMeasurement<T> {

    /** A session reports its changes up to ten seconds late, so measuring continues for this long after the mark has changed. */
    static final Duration SETTLING = Duration.ofSeconds(12);

    /** Statistics can get lost. */
    static final Duration MAX_AGE = Duration.ofHours(1);

    private final Supplier<T> measure;
    private final Ticker ticker;
    private @Nullable T value;
    private @Nullable String mark;
    private long changedNanos;
    private long measuredNanos;

    public LazyMeasurement(Supplier<T> measure, Ticker ticker) {
        this.measure = measure;
        this.ticker = ticker;
    }

    /** Returns the value for a mark that was read just before. */
    public synchronized T at(String presentMark) {
        long nowNanos = ticker.nanos();
        if (!presentMark.equals(mark)) {
            mark = presentMark;
            changedNanos = nowNanos;
        }
        if (value == null
                || measuredNanos - changedNanos < SETTLING.toNanos()
                || nowNanos - measuredNanos >= MAX_AGE.toNanos()) {
            value = measure.get();
            measuredNanos = nowNanos;
        }
        return value;
    }
}
