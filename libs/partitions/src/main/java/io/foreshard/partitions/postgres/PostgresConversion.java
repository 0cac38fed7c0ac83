package io.foreshard.partitions.postgres;

import io.foreshard.core.ItemId;
import io.foreshard.core.store.StoreException;
import io.foreshard.partitions.OperationIds;
import io.foreshard.partitions.PartitionOptions;
import io.foreshard.partitions.StoreConversion;
import io.foreshard.partitions.postgres.VersionedSql.State;
import java.time.Duration;
import java.util.Optional;

/** Converts the schema {@code foreshard}. Thread-safe; calls block. */
record PostgresConversion(PartitionOptions options, PostgresPool pool) implements StoreConversion, OperationIds.Calls {

    @Override
    public boolean raiseSchemaVersion() {
        if (pool.read(PostgresSchema::recordedVersion) >= PostgresSchema.MIN_VERSION) {
            return false;
        }
        // Other functions may ignore the version floor.
        State functions = pool.read(PostgresSchema.SQL::state);
        if (functions != State.CURRENT && functions != State.LATER) {
            throw options.failure(
                    StoreException.Code.BROKEN,
                    "lacks SQL of this release; run foreshard init as the role that owns the schema foreshard",
                    null);
        }
        // The first row stays, since it identifies the database.
        long _ = pool.write(connection -> Statements.call(
                connection,
                "INSERT INTO foreshard.schema_version VALUES (?) ON CONFLICT DO NOTHING",
                PostgresSchema.MIN_VERSION));
        return true;
    }

    /** PostgreSQL lists the items by their records. */
    @Override
    public boolean completeLists() {
        return false;
    }

    @Override
    public Optional<Boolean> hasIds(ItemId item) {
        return pool.read(connection -> Statements.one(
                connection,
                "SELECT foreshard.has_operation_ids(?, ?)",
                row -> Optional.ofNullable(row.getObject(1, Boolean.class)),
                ItemKeys.bytes(item.customerId()),
                ItemKeys.bytes(item.itemId())));
    }

    @Override
    public Optional<OperationIds.Left> removeSomeIds(Duration olderThan) {
        return pool.writeDirectly(connection -> Statements.one(
                connection,
                "SELECT foreshard.trim_operation_ids(?)",
                row -> Optional.ofNullable(row.getString(1)).map(OperationIds.Left::valueOf),
                olderThan.toMillis()));
    }

    @Override
    public void shutOutRelease() {
        var _ = pool.write(connection -> PostgresPool.transaction(connection, _ -> {
            PostgresSchema.dropOperationIds(connection);
            return true;
        }));
    }
}
