package io.foreshard.partitions.calls;

import java.util.concurrent.TimeUnit;

/**
 * Says when calls to one server should wait for each other. A call leaves immediately while few are under way. Further ones leave together as soon as those are
 * answered, or after a few milliseconds. So a quiet server answers each call alone, and a busy one commits once for many.
 */
public final class GroupCommit {

    /** When this many calls are under way or waiting, it pays to wait for more. */
    private static final int BUSY_CALLS = 8;

    /** A batch waits this long after the previous one has left. A near server answers sooner, and for a distant one this is a small part of the round trip. */
    private static final long LINGER_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private GroupCommit() {}

    /** Returns for how long the waiting calls should stay, unless they fill a batch. They may leave if it is not positive. */
    public static long lingerNanos(int underWay, int waiting, long nanosSinceLastBatch) {
        boolean isBusy = underWay > 0 && waiting > 0 && underWay + waiting >= BUSY_CALLS;
        return isBusy ? LINGER_NANOS - nanosSinceLastBatch : 0;
    }
}
