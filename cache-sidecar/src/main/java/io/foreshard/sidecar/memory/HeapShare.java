package io.foreshard.sidecar.memory;

/** Divides the sidecar's heap among everything whose size the clients decide. What is left holds the local cache, the shard map and garbage. */
public enum HeapShare {
    /** What is known about the versions of items. */
    FLOORS(8),
    /** What prefetching has learned about customers. */
    HABITS(16),
    /** Large requests that have arrived in part. */
    ARRIVING(8),
    /** Large requests in work. A driver holds several copies of each. */
    WRITES(16),
    /** The values of one call to a home. */
    ONE_READ(128),
    /** Large values that have come from homes, and wait for the others of their batch. */
    FROM_HOMES(8),
    /** The same for values from the region's cache. */
    FROM_REGION(8),
    /** Large values that wait until their clients take them. */
    REPLIES(8),
    /** Copies that wait to be written to the region's cache. */
    FILLS(32),
    /** One script, whose memory lies outside the heap. Four run at a time, and each can briefly take several times its limit. */
    ONE_SCRIPT(48),
    /** A script that has exceeded that share, and runs while no other does. It can briefly take half as much again. */
    LONE_SCRIPT(3),
    /** The results of such scripts that wait for the end of one round of updates. */
    LONE_RESULTS(4);

    private final int divisor;

    HeapShare(int divisor) {
        this.divisor = divisor;
    }

    public long bytes() {
        return Runtime.getRuntime().maxMemory() / divisor;
    }
}
