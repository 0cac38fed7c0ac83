package io.foreshard.partitions;

import io.foreshard.core.ItemId;
import io.foreshard.core.recovery.ItemRecord;
import io.foreshard.core.recovery.StoreRecords;
import io.foreshard.core.store.OwnerRecord;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.core.store.Role;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/** The owner records of one store's keys, or of one of its table groups, as an audit or a repair needs them. Thread-safe; calls block. */
public interface OwnerRecords {

    int CUSTOMERS_PER_PAGE = 500;

    /**
     * Returns some of the customers of which there is a record or data. A customer may be on several pages.
     *
     * @param cursor empty for the first page, then what the page before gave
     */
    AsyncPartitionStore.CustomerPage customers(String cursor, int limit);

    default void forEachPage(Consumer<List<String>> pages) {
        String cursor = PartitionStore.ItemPage.START;
        do {
            AsyncPartitionStore.CustomerPage page = customers(cursor, CUSTOMERS_PER_PAGE);
            pages.accept(page.customers());
            cursor = page.next();
        } while (!cursor.equals(PartitionStore.ItemPage.END));
    }

    /**
     * Returns all records of these customers, and leaves out those that have none.
     *
     * @param customers each with the items that the map names, since the lists of a Redis store that lacks a step may omit those that have left
     */
    Map<String, StoreRecords> read(Map<String, Set<ItemId>> customers);

    /** Does the same as {@link #read}, but may leave out the items that are not named. */
    default Map<String, StoreRecords> readNamed(Map<String, Set<ItemId>> customers) {
        return read(customers);
    }

    /**
     * Waits for the item's writes in flight, and replaces its record if that is still as it was seen. An attempt that arrives late has no effect.
     *
     * @return whether it was; false also if an attempt without an answer has replaced it, so the caller has to read it again
     */
    boolean replace(ItemId item, ItemRecord seen, OwnerRecord next, Data data);

    /**
     * Does the same, unless the store's horizon of homes has passed this one. A retirement may have removed the record that would stop a late attempt. Table
     * groups have no retirements.
     */
    default boolean replace(ItemId item, ItemRecord seen, OwnerRecord next, Data data, long knownHorizon) {
        return replace(item, seen, next, data);
    }

    /** Returns the epoch for the entry in the change log by which caches drop their copies from before a replacement. */
    static long lastOutdatedEpoch(OwnerRecord next) {
        return Math.max(1, (next.role() == Role.INHERIT ? next.fence().epoch() : next.epoch()) - 1);
    }

    /** What becomes of the copy when its record is replaced. */
    enum Data {
        KEEP,
        /** It is deleted. Rows must be those that a move has copied. */
        DELETE,
        /** It is deleted, whatever it holds. */
        DISCARD
    }
}
