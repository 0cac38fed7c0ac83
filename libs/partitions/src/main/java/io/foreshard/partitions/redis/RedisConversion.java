package io.foreshard.partitions.redis;

import io.foreshard.core.ItemId;
import io.foreshard.partitions.OperationIds;
import io.foreshard.partitions.StoreConversion;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;

/** Converts a Redis store, also one that is full. Thread-safe; calls block. */
record RedisConversion(RedisConnections connections) implements StoreConversion, OperationIds.Calls {

    private static final int KEYS_PER_CALL = 500;

    @Override
    public boolean raiseSchemaVersion() {
        return raiseSchemaTo(RedisPartitionStore.MIN_SCHEMA);
    }

    private boolean raiseSchemaTo(int version) {
        return (Long) connections.write(RedisScripts.RAISE_SCHEMA, new ScriptArguments().number(version)) == 1;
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

    @Override
    public Optional<Boolean> hasIds(ItemId item) {
        return Optional.ofNullable(
                        (Long) connections.write(RedisScripts.HAS_OPERATION_IDS, new ScriptArguments().item(item)))
                .map(found -> found == 1);
    }

    @Override
    public Optional<OperationIds.Left> removeSomeIds(Duration olderThan) {
        return Optional.ofNullable((byte[]) connections.write(
                        RedisScripts.TRIM_OPERATION_IDS, new ScriptArguments().number(olderThan.toMillis())))
                .map(left -> OperationIds.Left.valueOf(new String(left, StandardCharsets.UTF_8)));
    }

    @Override
    public void shutOutRelease() {
        var _ = raiseSchemaTo(RedisPartitionStore.SCHEMA);
    }
}
