package io.foreshard.sidecar.memory;

import java.util.concurrent.atomic.AtomicLong;

/** Bounds the bytes that all connections together hold for one purpose. Small amounts may exceed it by a quarter, so they are served while large ones are
 * refused. Thread-safe. */
public final class ByteBudget {

    /** Ends the error of whatever is refused. */
    public static final String ADVICE =
            "too many large values are in work; send fewer at a time, or give the sidecar more memory";

    /** The fixed charge of a command covers these. */
    private static final int TINY = 512;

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
        boolean fits = fits(held.getAndAdd(bytes), bytes);
        if (!fits) {
            giveBack(bytes);
        }
        return fits;
    }

    /** Changes the amount that one holder has taken, and returns whether it did. Unlike {@link #take}, it refuses a large amount even if little else is held. Shrinking always succeeds. */
    public boolean resize(long fromBytes, long toBytes) {
        long growth = toBytes - fromBytes;
        boolean fits = held.addAndGet(growth) <= limitFor(toBytes) || growth <= 0;
        if (!fits) {
            giveBack(growth);
        }
        return fits;
    }

    private boolean fits(long heldByOthers, long bytes) {
        return heldByOthers <= maxBytes / 8 || heldByOthers + bytes <= limitFor(bytes);
    }

    private long limitFor(long bytes) {
        return maxBytes + (bytes <= SMALL ? maxBytes / 4 : 0);
    }

    /** Takes bytes that cannot be refused. The caller slows down while the budget {@link #isExceeded}. */
    public void force(long bytes) {
        held.addAndGet(bytes);
    }

    public boolean isExceeded() {
        return held.get() > maxBytes;
    }

    /** Returns an amount of zero bytes that its holder can let grow. */
    public Holding newHolding() {
        return new Holding();
    }

    /** What one holder has taken. Thread-safe. */
    public final class Holding {

        private long bytes;

        /** Takes more and returns true, if all that it then holds fits as it would for {@link #take}. */
        public synchronized boolean add(long more) {
            if (more == 0) {
                return true;
            }
            boolean fits = fits(held.getAndAdd(more) - bytes, bytes + more);
            if (fits) {
                bytes += more;
            } else {
                giveBack(more);
            }
            return fits;
        }

        public synchronized void release() {
            giveBack(bytes);
            bytes = 0;
        }
    }

    public void giveBack(long bytes) {
        if (bytes != 0) {
            held.addAndGet(-bytes);
        }
    }
}
