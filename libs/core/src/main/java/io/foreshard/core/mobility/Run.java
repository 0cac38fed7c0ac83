package io.foreshard.core.mobility;

import io.foreshard.core.Region;
import io.foreshard.core.window.PackedInput;
import io.foreshard.core.window.PackedOutput;
import java.util.Optional;

/**
 * A stretch of successive accesses of one item from one region. Immutable.
 *
 * @param startMillis event time of its first access in the order in which they came, which names the run: a later one with an
 *     earlier time does not change it
 * @param lastMillis event time of its latest access
 * @param length accesses so far, at least 1
 * @param writes how many of them wrote
 */
public record Run(Region region, long startMillis, long lastMillis, long length, long writes) {

    static Run of(Accesses accesses) {
        return new Run(
                accesses.region(), accesses.firstMillis(), accesses.lastMillis(), accesses.count(), accesses.writes());
    }

    /** This run with more accesses of its region. */
    Run extended(Run more) {
        long last = Math.max(lastMillis, more.lastMillis);
        return new Run(region, startMillis, last, length + more.length, writes + more.writes);
    }

    /** Returns whether another region was using the item at the same time. To begin in the millisecond in which the other ends is no overlap. */
    boolean overlaps(Run other) {
        return !region.equals(other.region) && startMillis < other.lastMillis && other.startMillis < lastMillis;
    }

    /** Returns the accesses up to and including an event time. Only the first and the last time are known, so the others are taken to lie evenly between them. */
    Optional<Run> upTo(long millis) {
        long count = countUpTo(millis);
        return count == 0
                ? Optional.empty()
                : Optional.of(new Run(region, startMillis, timeOf(count - 1), count, writesAmong(count)));
    }

    /** Returns the accesses that {@link #upTo} leaves out. */
    Optional<Run> after(long millis) {
        long count = countUpTo(millis);
        return count == length
                ? Optional.empty()
                : Optional.of(new Run(
                        region,
                        Math.max(millis + 1, timeOf(count)),
                        lastMillis,
                        length - count,
                        writes - writesAmong(count)));
    }

    private long countUpTo(long millis) {
        if (millis < startMillis) {
            return 0;
        }
        if (millis >= lastMillis) {
            return length;
        }
        double share = (double) (millis - startMillis) / (lastMillis - startMillis);
        return Math.min(length - 1, (long) (share * (length - 1)) + 1);
    }

    private long timeOf(long index) {
        return index == length - 1
                ? lastMillis
                : startMillis + Math.round((double) (lastMillis - startMillis) * index / (length - 1));
    }

    private long writesAmong(long count) {
        return Math.round((double) writes * count / length);
    }

    /** The largest Fibonacci number that this run reached: a run is published with each new one. */
    public long milestone() {
        return milestoneOf(length);
    }

    /** Returns the largest Fibonacci number that is at most this length, and at least 1. */
    public static long milestoneOf(long length) {
        long a = 1;
        long b = 2;
        while (b <= length) {
            long next = a + b;
            a = b;
            b = next;
        }
        return a;
    }

    /** Returns the next length at which a run of this length is published. */
    public static long milestoneAfter(long length) {
        // The next Fibonacci number is at most twice this one, and the one after it is larger than that.
        return milestoneOf(2 * milestoneOf(length));
    }

    void writeTo(PackedOutput out) {
        out.text(region.name());
        out.signedVarint(startMillis);
        out.varint(lastMillis - startMillis);
        out.varint(length);
        out.varint(writes);
    }

    static Run readFrom(PackedInput in) {
        Region region = new Region(in.text());
        long start = in.signedVarint();
        long last = start + in.varint();
        return new Run(region, start, last, in.varint(), in.varint());
    }
}
