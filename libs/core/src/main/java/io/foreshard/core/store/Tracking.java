package io.foreshard.core.store;

/**
 * Decides which writes get an entry in the change log. As in the client-side caching of Redis, a store tracks the items that were read for a cache, and
 * reports only their changes. All methods are pure functions.
 *
 * <p>Each record counts how many further writes of it are logged. A cache may rely on the log only for a copy that was read while that count was positive. The
 * next write then drops the copy, and no later one matters to it.
 */
public final class Tracking {
    /** One write would be enough. With more, an item that is read after each write seldom needs a commit for its read. The stores' scripts have the same number. */
    public static final int WRITES = 16;

    private Tracking() {}

    /** Returns the count after a read for a cache. */
    public static int afterRead(int count) {
        return count > 0 ? count : WRITES;
    }

    public static int afterWrite(int count) {
        return Math.max(0, count - 1);
    }

    /** A cache may hold the absence of a key, which has no record to track. That copy ends with the staleness bound, and the entry only ends it sooner. */
    public static boolean isLogged(int count, boolean createsRecord, PartitionStore.Write write) {
        return count > 0 || (createsRecord && write.isCacheable());
    }
}
