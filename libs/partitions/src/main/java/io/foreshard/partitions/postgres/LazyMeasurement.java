package io.foreshard.partitions.postgres;

import com.google.common.collect.Comparators;
import io.foreshard.runtime.Ticker;
import java.time.Duration;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * An expensive measurement, such as the count of the items or a sample of a group's tables. It is repeated only when a mark from PostgreSQL's statistics has
 * changed, and after a pause of one second per 50 rows that it reads, up to a minute. Thread-safe.
 */
public final class LazyMeasurement<T> {

    /** A session reports its changes up to ten seconds late, so measuring continues for this long after the mark has changed. */
    static final Duration SETTLING = Duration.ofSeconds(12);

    /** Statistics can get lost. */
    static final Duration MAX_AGE = Duration.ofHours(1);

    private static final Duration PAUSE_PER_ROW = Duration.ofMillis(20);

    /** Large tables are sampled, so their cost stops growing. */
    static final Duration MAX_PAUSE = Duration.ofMinutes(1);

    private final Supplier<T> measure;
    private final ToLongFunction<T> rowsRead;
    private final Ticker ticker;
    private @Nullable T value;
    private @Nullable String mark;
    private long changedNanos;
    private long measuredNanos;

    public LazyMeasurement(Supplier<T> measure, ToLongFunction<T> rowsRead, Ticker ticker) {
        this.rowsRead = rowsRead;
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
        return value == null || isDue(value, nowNanos - measuredNanos) ? measureNow() : value;
    }

    private boolean isDue(T latest, long ageNanos) {
        boolean mayHaveChanged = measuredNanos - changedNanos < SETTLING.toNanos();
        Duration pause = Comparators.min(PAUSE_PER_ROW.multipliedBy(rowsRead.applyAsLong(latest)), MAX_PAUSE);
        return ageNanos >= (mayHaveChanged ? pause : MAX_AGE).toNanos();
    }

    /** Measures in any case, and keeps the result for later calls. */
    public synchronized T measureNow() {
        long beganNanos = ticker.nanos();
        T measured = measure.get();
        value = measured;
        measuredNanos = beganNanos;
        return measured;
    }
}
