package io.foreshard.partitions.postgres;

import io.foreshard.core.store.StoreException;
import io.foreshard.partitions.PartitionOptions;
import io.foreshard.partitions.StoreConversion;
import io.foreshard.partitions.postgres.VersionedSql.State;

/** Converts the schema {@code foreshard}. Thread-safe; calls block. */
record PostgresConversion(PartitionOptions options, PostgresPool pool) implements StoreConversion {

    @Override
    public boolean raiseSchemaVersion() {
        if (pool.read(PostgresSchema::recordedVersion) >= PostgresSchema.VERSION) {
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
                PostgresSchema.VERSION));
        return true;
    }

    /** PostgreSQL lists the items by their records. */
    @Override
    public boolean completeLists() {
        return false;
    }
}
