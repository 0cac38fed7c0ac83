package io.foreshard.partitions.redis;

import io.foreshard.partitions.PartitionOptions;

/** Removes the records that every write leaves: its entry in the change log, and its operation. Thread-safe. */
final class RedisTrimming {

    /** Operations forgotten by one script of a trim. */
    private static final int TRIM_BATCH = 2_000;

    private final PartitionOptions options;
    private final RedisConnections connections;

    RedisTrimming(PartitionOptions options, RedisConnections connections) {
        this.options = options;
        this.connections = connections;
    }

    void trim(long belowSequence) {
        ScriptArguments arguments = new ScriptArguments()
                .number(Math.max(0, belowSequence))
                .number(options.retryWindow().toMillis())
                .number(TRIM_BATCH);
        long forgotten;
        do {
            forgotten = (Long) connections.write(RedisScripts.TRIM, arguments);
        } while (forgotten == TRIM_BATCH);
    }
}
