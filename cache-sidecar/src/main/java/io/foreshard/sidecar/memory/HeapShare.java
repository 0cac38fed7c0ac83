package io.foreshard.sidecar.memory;

/**
 * Divides the sidecar's memory among everything whose size or number the clients decide. What the shares on the heap leave holds the program itself
 * and garbage. The JVM allows as much direct memory as heap.
 */
public enum HeapShare {
    /** The state of the open connections, and in what they leave the local cache, however much {@code sidecar.localCache} asks for. */
    CONNECTIONS_AND_CACHE(5, Place.HEAP),
    /** What is known about the versions of items. */
    FLOORS(16, Place.HEAP),
    /** What prefetching has learned about customers. */
    HABITS(16, Place.HEAP),
    /** The entries of the shard map, however many {@code shardMap.localEntries} asks for. */
    SHARD_MAP(12, Place.HEAP),
    /** Large requests that have arrived in part, wait for their turn, or are queued in a transaction. */
    ARRIVING(8, Place.HEAP),
    /** Commands in work. */
    COMMANDS(24, Place.HEAP),
    /** Further commands, with which pipelines begin. */
    FIRST_COMMANDS(96, Place.HEAP),
    /** Further small commands, of connections that send no pipeline. */
    SINGLE_COMMANDS(96, Place.HEAP),
    /** Commands that are done, and wait until their replies can be sent. */
    FINISHED_COMMANDS(64, Place.HEAP),
    /** Large values that have come from a home or the region's cache, and wait for the others of their batch. Listings count here too. */
    LOADED(10, Place.HEAP),
    /** The values on which scripts and transactions work, and their results. */
    DRAFTS(12, Place.HEAP),
    /** Large replies that wait for those before them, or for their client. */
    REPLIES(20, Place.HEAP),
    /** Copies that wait to be written to the region's cache. */
    FILLS(64, Place.HEAP),
    /** Accesses that wait to be sent to Kafka. */
    ACCESSES(48, Place.HEAP),
    /** The scripts that clients have loaded. */
    SCRIPT_SOURCES(64, Place.HEAP),
    /** One buffer of each connection. A connection has one for reading, and up to three for writing. */
    BUFFERS(16, Place.DIRECT),
    /** Replies that are larger than a buffer, until their clients have taken them. */
    SENDING(4, Place.DIRECT),
    /** The values of one call to a home. */
    ONE_READ(128, Place.ONE_OPERATION),
    /** One script, whose memory lies outside the heap. Four run at a time, and each can briefly take several times its limit. */
    ONE_SCRIPT(48, Place.ONE_OPERATION),
    /** A script that has exceeded that share, and runs while no other does. It can briefly take half as much again. */
    LONE_SCRIPT(3, Place.ONE_OPERATION),
    /** The results of such scripts in one round of updates. */
    LONE_RESULTS(4, Place.ONE_OPERATION);

    /** What a share is a part of. */
    enum Place {
        HEAP,
        DIRECT,
        /** It limits a single operation, and is no memory that stays taken. */
        ONE_OPERATION
    }

    private final int divisor;
    private final Place place;

    HeapShare(int divisor, Place place) {
        this.divisor = divisor;
        this.place = place;
    }

    public long bytes() {
        return Runtime.getRuntime().maxMemory() / divisor;
    }

    Place place() {
        return place;
    }
}
