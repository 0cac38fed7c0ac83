package io.foreshard.sidecar.memory;

import java.util.function.LongConsumer;

/**
 * Bounds the heap that the open connections of both ports hold. They share it with the local cache, which gets what they leave, so few connections cost the
 * cache nothing that thousands might need. Thread-safe.
 */
public final class ConnectionBudget {

    /** The cache gives way in this many steps, so that most connections do not change its size. */
    private static final int STEPS = 64;

    private final long maxBytes;
    private final long stepBytes;
    private final LongConsumer limitCache;
    private long heldBytes;
    private long refusals;

    /** @param limitCache gets the bytes that are left whenever they have changed by a step */
    public ConnectionBudget(long maxBytes, LongConsumer limitCache) {
        this.maxBytes = maxBytes;
        this.stepBytes = Math.max(1, maxBytes / STEPS);
        this.limitCache = limitCache;
    }

    /** Changes the amount that one connection holds, and returns whether there was room. Shrinking always succeeds. */
    public synchronized boolean resize(long fromBytes, long toBytes) {
        long before = heldBytes;
        long after = before - fromBytes + toBytes;
        if (after > maxBytes) {
            refusals++;
            return false;
        }
        heldBytes = after;
        if (after / stepBytes != before / stepBytes) {
            limitCache.accept(maxBytes - after / stepBytes * stepBytes);
        }
        return true;
    }

    /** Returns how often there was no room. */
    public synchronized long refusals() {
        return refusals;
    }
}
