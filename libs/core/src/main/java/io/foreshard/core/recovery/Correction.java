package io.foreshard.core.recovery;

import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.migration.StoredRecord;
import io.foreshard.core.store.OwnerRecord;
import java.util.Optional;

/** One step of an audit or a repair. Each takes effect only if what it replaces is still as it was read, so a late or repeated one does no harm. */
public sealed interface Correction {

    /** Replaces a store's record of an item, and keeps the copy. A new owner without a copy gets an empty one. */
    record Replace(PartitionId store, ItemId item, ItemRecord seen, OwnerRecord next) implements Correction {}

    /** Replaces the record and deletes the copy, because the customer was erased. */
    record Erase(PartitionId store, ItemId item, ItemRecord seen, OwnerRecord next) implements Correction {}

    /**
     * Deletes a copy that serves nobody, if the guard on deletions has no objection.
     *
     * @param isStale whether the copy may differ from what was moved
     */
    record Delete(PartitionId store, ItemId item, ItemRecord seen, Home home, boolean isStale) implements Correction {}

    /** Replaces a store's record of the customer, if that has a lower epoch. */
    record SetHome(PartitionId store, String customerId, Home home) implements Correction {}

    /** Writes the item's entry in the map, or removes it if there is no home. */
    record EnterItem(ItemId item, Optional<MapRecords.Entry> seen, Optional<Home> home) implements Correction {}

    record EnterCustomer(String customerId, Optional<MapRecords.Entry> seen, Home home) implements Correction {}

    /** Removes a migration that can never end. Its executor stops when it finds the record gone. */
    record RemoveMigration(StoredRecord migration) implements Correction {}
}
