package io.foreshard.sidecar.memory;

import java.util.concurrent.atomic.AtomicLong;

/** Bounds the bytes that all connections together hold for one purpose. Small amounts may exceed it by a quarter, so they are served while large ones are
 * refused. Thread-safe. */
public final class ByteBudget {

    /** Ends the error of whatever is refused. */
    public static final String ADVICE =
            "too many large values are in work; send fewer at a time, or give the sidecar more memory";

    /** The number of requests bounds these. */
    private static final int TINY = 1 << 10;

    private static final int SMALL = 16 << 10;

    private final long maxBytes;
    private final AtomicLong held = new AtomicLong();

    public ByteBudget(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    /** Returns how many of these bytes count. */
    public static long counted(long bytes) {
        return bytes <= TINY ? 0 : bytes;
    }

    /** Takes bytes and returns true if they fit. Any amount fits while little else is held, since it could otherwise never be served. */
    public boolean take(long bytes) {
        if (bytes == 0) {
            return true;
        }
        long before = held.getAndAdd(bytes);
        boolean fits = before <= maxBytes / 8 || before + bytes <= maxBytes + (bytes <= SMALL ? maxBytes / 4 : 0);
        if (!fits) {
            giveBack(bytes);
        }
        return fits;
    }

    /** Changes the amount that one holder has taken, and returns whether it did. Unlike {@link #take}, it never exceeds the limit. Shrinking always succeeds. */
    public boolean resize(long fromBytes, long toBytes) {
        long growth = toBytes - fromBytes;
        boolean fits = held.addAndGet(growth) <= maxBytes || growth <= 0;
        if (!fits) {
            giveBack(growth);
        }
        return fits;
    }

    public void giveBack(long bytes) {
        if (bytes != 0) {
            held.addAndGet(-bytes);
        }
    }
}
