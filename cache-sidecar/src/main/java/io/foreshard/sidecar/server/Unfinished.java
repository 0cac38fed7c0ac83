package io.foreshard.sidecar.server;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Bounds the memory of requests that have arrived in part, over all connections: each one is bounded, but ten thousand connections that
 * each send most of a large value would fill the heap. Small ones are not counted, since the number of connections bounds them. Thread-safe.
 */
final class Unfinished {

    private static final int SMALL = 64 << 10;

    private final long maxBytes;
    private final AtomicLong held = new AtomicLong();

    Unfinished(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    /**
     * A connection's part has changed.
     *
     * @param before result of its last call, 0 at first
     * @return what is counted for it now; negative if that is too much, and then nothing has changed
     */
    long changed(long before, long bytes) {
        long counted = bytes <= SMALL ? 0 : bytes;
        long growth = counted - before;
        if (held.addAndGet(growth) > maxBytes && growth > 0) {
            held.addAndGet(-growth);
            return -1;
        }
        return counted;
    }
}
