package io.foreshard.partitions;

import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.store.StoreException;
import java.util.List;
import java.util.Optional;

/**
 * What the erasure of a customer does to a table group in one partition. An item names the customer and the group. Every call may be repeated, however late.
 * Thread-safe; calls block.
 */
public interface RowErasure {

    /**
     * What one partition has erased.
     *
     * @param largeObjects how many were unlinked
     * @param keptObjects those that only the erased rows referenced, and that could not be unlinked
     */
    record ErasedRows(long rows, long largeObjects, List<Remnant> keptObjects) {}

    boolean isInstalled(String group);

    /** The customer's id as the key column prints it, or empty if the column can hold no such customer. */
    Optional<String> spelling(ItemId item);

    /** Whether the customer has rows or an owner record here. */
    boolean knows(ItemId item);

    /** Whether the customer has rows here, in the tables or set aside. */
    boolean hasRows(ItemId item);

    /** @throws StoreException BROKEN, with the way out, if deleting the customer's rows would fail or reach other rows */
    void requireErasable(ItemId item);

    /**
     * Waits for the customer's transactions, and then refuses its writes and the commands of all migrations before this epoch.
     *
     * @return whether it is so now
     */
    boolean close(ItemId item, long epoch);

    /**
     * Deletes the customer's rows, and in the same transaction the large objects that no other row names.
     *
     * @throws StoreException BROKEN if the customer is no longer closed at this epoch, or as {@link #requireErasable} does
     */
    ErasedRows eraseRows(ItemId item, long closedAt);

    /**
     * Makes this partition the customer's home, or has it name that home, if the customer is still closed at this epoch.
     *
     * @return whether it is so now
     */
    boolean open(ItemId item, long closedAt, Home home);
}
