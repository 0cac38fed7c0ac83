package io.foreshard.partitions.redis;

import io.foreshard.partitions.StoreConversion;

/** Converts a Redis store, also one that is full. Thread-safe; calls block. */
record RedisConversion(RedisConnections connections) implements StoreConversion {

    private static final int KEYS_PER_CALL = 500;

    @Override
    public boolean raiseSchemaVersion() {
        ScriptArguments version = new ScriptArguments().number(RedisPartitionStore.SCHEMA);
        return (Long) connections.write(RedisScripts.RAISE_SCHEMA, version) == 1;
    }

    @Override
    public boolean completeLists() {
        if (connections.ask(client -> client.hexists("fs:meta", "lists_complete"))) {
            return false;
        }
        String cursor = RedisPartitionStore.SCAN_BOUND;
        do {
            ScriptArguments page = new ScriptArguments().text(cursor).number(KEYS_PER_CALL);
            cursor = RedisRows.of(connections.write(RedisScripts.COMPLETE_LISTS, page))
                    .text(0);
        } while (!cursor.equals(RedisPartitionStore.SCAN_BOUND));
        return true;
    }
}
