package io.foreshard.sidecar.routing;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * The time that one command has for all of its steps, and the writes that were sent for it. No attempt of a write begins after the deadline, so the command can
 * be answered whichever step it is waiting in. Thread-safe.
 */
public final class Deadline {

    private static final Duration MAX_RESERVE = Duration.ofMillis(500);

    private final long arrivedNanos;
    private final long workNanos;
    private final LongSupplier earliestStartNanos;
    private volatile boolean isClosed;
    private List<Delivery> deliveries = List.of();

    /** @param earliestStartNanos returns a time from which the deadline counts if that is after the arrival */
    public Deadline(long arrivedNanos, long workNanos, LongSupplier earliestStartNanos) {
        this.arrivedNanos = arrivedNanos;
        this.workNanos = workNanos;
        this.earliestStartNanos = earliestStartNanos;
    }

    /** Returns the part of a command's timeout in which attempts begin. The rest is for the answer to the last of them. */
    public static Duration workTimeOf(Duration timeout) {
        Duration reserve = timeout.dividedBy(8);
        return timeout.minus(reserve.compareTo(MAX_RESERVE) < 0 ? reserve : MAX_RESERVE);
    }

    /** Returns the time until the deadline, which is negative after it. */
    public long leftNanos(long nowNanos) {
        return workNanos - Math.min(nowNanos - arrivedNanos, nowNanos - earliestStartNanos.getAsLong());
    }

    public boolean isOver() {
        return isClosed || leftNanos(System.nanoTime()) <= 0;
    }

    /** Ends the time for good. A write that has not happened by then, and is not on its way, never will. */
    public void close() {
        isClosed = true;
    }

    synchronized void add(Delivery delivery) {
        if (deliveries.isEmpty()) {
            deliveries = new ArrayList<>(1);
        }
        deliveries.add(delivery);
    }

    /** Returns the command's writes so far, in their order. */
    public synchronized List<Delivery> deliveries() {
        return List.copyOf(deliveries);
    }
}
