package io.foreshard.core.recovery;

import io.foreshard.core.PartitionId;
import java.util.Optional;

/**
 * What a store answers when it is asked who it is. Immutable.
 *
 * @param partition is empty if the store was never initialized
 * @param database differs between a database and one that was made from its dump; it is empty for Redis, which cannot show that
 * @param incarnation changes with every start of the server, and so with every failover. It stays when PostgreSQL recovers from the crash of a backend,
 *     which loses no commit
 * @param lacksStep whether {@code foreshard init} has yet to convert the store, as after the restore of an old backup
 */
public record StoreProof(
        Optional<PartitionId> partition,
        String database,
        String incarnation,
        Optional<StoreStamp> stamp,
        boolean lacksStep) {

    /** Creates the proof of a store that needs no conversion. */
    public StoreProof(
            Optional<PartitionId> partition, String database, String incarnation, Optional<StoreStamp> stamp) {
        this(partition, database, incarnation, stamp, false);
    }

    /** While this stays the same, the store cannot have been replaced. */
    public String server() {
        return incarnation + " " + database;
    }

    /** Returns the epoch of the stamp, or 0 if there is none. */
    public long epoch() {
        return stamp.map(StoreStamp::epoch).orElse(0L);
    }

    /** Returns whether the stamp was written by another server, or by this one before its latest start. */
    public boolean hasChangedServer() {
        return stamp.filter(held -> !held.server().equals(server())).isPresent();
    }

    public boolean belongsToOtherThan(PartitionId expected) {
        return partition.filter(held -> !held.equals(expected)).isPresent();
    }
}
