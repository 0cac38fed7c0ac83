package io.foreshard.partitions;

/**
 * The calls by which the numbered steps of {@code foreshard init} convert a store that is initialized. The store records each, and its proof shows whether one
 * is missing. Each may be repeated, may run beside the services, and returns whether the store needed it. Thread-safe; calls block.
 */
public interface StoreConversion {

    /** Raises the schema version, which says that the store may forget keys. A PostgreSQL must have the functions of this release. */
    boolean raiseSchemaVersion();

    /** Puts the items that have moved away back on their customers' lists. */
    boolean completeLists();
}
