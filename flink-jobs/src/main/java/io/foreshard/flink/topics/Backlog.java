package io.foreshard.flink.topics;

import static java.util.Objects.requireNonNull;

import io.foreshard.core.TimeScale;
import java.io.Serializable;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.flink.util.clock.RelativeClock;
import org.jspecify.annotations.Nullable;

/**
 * Whether one instance of a source still reads what was written while the job did not run. A Kafka partition without records
 * is not silent then: they come later. One for all partitions of an instance; for one thread.
 */
final class Backlog implements Serializable {

    private static final long serialVersionUID = 1;

    private final TimeScale timeScale;
    private final Clock clock;
    private final long behindMillis;
    private final long settledNanos;
    private transient @Nullable RelativeClock relative;
    private transient boolean begun;
    private transient boolean current;
    private transient long currentSinceNanos;
    private transient long eventTimeByClock;
    private transient long nowNanos;
    private transient @Nullable List<PartitionIdleness> partitions;

    /**
     * @param behind how far behind the clock a record is old, event time
     * @param settled for how long all records must have been young, clock time
     */
    Backlog(TimeScale timeScale, Clock clock, Duration behind, Duration settled) {
        this.timeScale = timeScale;
        this.clock = clock;
        this.behindMillis = behind.toMillis();
        this.settledNanos = settled.toNanos();
    }

    /** The first clock that is given counts: one for all partitions, which need not stand still together. */
    void measuredBy(RelativeClock given) {
        if (relative == null) {
            relative = given;
            var unused = look();
        }
    }

    /** Reads the clocks, to be called periodically. @return relative time, ns */
    long look() {
        nowNanos = requireNonNull(relative, "no clock yet").relativeTimeNanos();
        eventTimeByClock = timeScale.toEventTime(clock.instant()).toEpochMilli();
        return nowNanos;
    }

    /** At the last {@link #look}. */
    long eventTimeByClock() {
        return eventTimeByClock;
    }

    /** Of relative time, at the last {@link #look}. */
    long second() {
        return nowNanos / 1_000_000_000;
    }

    /** Returns whether any record has been read since the start. */
    boolean hasBegun() {
        return begun;
    }

    /** Whether the last record was young. */
    boolean isCurrent() {
        return current;
    }

    /** Whether all partitions are idle. */
    boolean isSilent() {
        return requireNonNull(partitions, "no partition yet").stream().allMatch(PartitionIdleness::isIdle);
    }

    /** A partition that shares this. */
    void add(PartitionIdleness partition) {
        List<PartitionIdleness> known = partitions;
        if (known == null) {
            known = new ArrayList<>();
            partitions = known;
        }
        known.add(partition);
    }

    /**
     * A record was read.
     *
     * @param afterSilence whether its partition was idle: if the record is old then, those of the other partitions may come after it
     */
    void read(long timestamp, boolean afterSilence) {
        boolean young = timestamp >= eventTimeByClock - behindMillis;
        if (young && !current) {
            currentSinceNanos = nowNanos;
        }
        begun = true;
        current = young;
        if (afterSilence && !young) {
            requireNonNull(partitions, "no partition yet").forEach(PartitionIdleness::end);
        }
    }

    /** False before the first record, and when the last one was old: then more of them may come. */
    boolean isOver() {
        return current && nowNanos - currentSinceNanos >= settledNanos;
    }
}
