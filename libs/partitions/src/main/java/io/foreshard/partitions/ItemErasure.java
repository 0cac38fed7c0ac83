package io.foreshard.partitions;

import io.foreshard.core.Home;
import io.foreshard.core.store.StoreException;
import java.util.OptionalLong;

/** What the erasure of a customer does to the items in one partition. Every call may be repeated, however late. Thread-safe; calls block. */
public interface ItemErasure {

    /**
     * What a store has erased. The counts lack what an attempt without an answer has erased. Immutable.
     *
     * @param values the values that it held, as their home, former home or shadow
     * @param replies the receipts that held replies to its writes
     * @param records the records of items that are gone, with the items' names
     * @param fences the records that stay, with nothing but the item's name and its fence
     * @param lastChange the sequence of the last entry that the erasure has added to the change log
     */
    record Erased(long values, long replies, long records, long fences, OptionalLong lastChange) {

        public static final Erased NOTHING = new Erased(0, 0, 0, 0, OptionalLong.empty());

        public Erased plus(Erased later) {
            return new Erased(
                    values + later.values,
                    replies + later.replies,
                    records + later.records,
                    fences + later.fences,
                    later.lastChange.isPresent() ? later.lastChange : lastChange);
        }
    }

    /**
     * Replaces the store's record of the customer if that has a lower epoch, whatever items the customer has. It waits for the calls in flight that went by the
     * old record.
     *
     * @return whether it is so now
     */
    default boolean setHome(String customerId, Home home) {
        return setHome(customerId, home, Long.MAX_VALUE);
    }

    /** Does the same, unless the store's horizon of homes has passed this one. A retirement may have removed the record that would stop a late call. */
    boolean setHome(String customerId, Home home, long knownHorizon);

    /**
     * Deletes the customer's items in every role, and logs a freeze of each, so that caches drop it. An item that has a fence keeps a record without a role,
     * whose fence is raised to the epoch of {@code closed}.
     *
     * @param closed what the store's record of the customer must be while it deletes, so that a late call deletes nothing that was written after the erasure
     * @throws StoreException BROKEN if the record is another one
     */
    Erased eraseItems(String customerId, Home closed);

    /** The failure of a call that comes after the customer was opened again, or closed by a later erasure. */
    static StoreException overtaken(PartitionOptions store) {
        return new StoreException(
                StoreException.Code.BROKEN,
                "partition " + store.id() + " has obeyed a later erasure of this customer",
                null);
    }
}
