package io.foreshard.core.homes;

import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.store.PartitionStore;
import java.util.List;
import java.util.Optional;

/** What a driver has to do for the customer of a {@link HomeChange}. Each effect names the {@link HomeSignal} that answers it. Immutable. */
public sealed interface HomeEffect {

    /** An effect that goes to a store. All others go to etcd. */
    sealed interface AtStore extends HomeEffect {
        PartitionId store();
    }

    /** Reads what etcd holds of the customer. The answer is SEEN. */
    record Look(String customerId) implements HomeEffect {}

    /** Writes the entry that the map has lost, unless the entry has changed or a reservation exists. The answer is DONE in either case. */
    record Restore(CustomerView view, Home home) implements HomeEffect {}

    /**
     * Writes a reservation. The answer is RESERVED, or REFUSED if there is one already, if the entry or the offset has changed, if the customer has a migration, or if the next home is being
     * evacuated.
     */
    record Reserve(CustomerView view, PartitionId next, Optional<String> handover) implements HomeEffect {

        /** Returns the reservation that etcd has written at this revision. */
        public Reservation madeAt(long revision) {
            Home home = new Home(next, revision + view.offset().value());
            return new Reservation(view.customerId(), view.present(), view.presentRevision(), home, revision, handover);
        }
    }

    /** Reads the entries of the customer's items, without those of table groups. The answer is ENTRIES. */
    record ReadEntries() implements HomeEffect {}

    /**
     * Enters the present home for those of the items that have no entry. A process that is late may have listed items of a later home, so nothing is written
     * unless the reservation is still there. The answer is DONE in either case.
     */
    record AddEntries(Reservation reservation, List<ItemId> items) implements HomeEffect {}

    /**
     * Removes the reservation. The answer is DONE, or REFUSED if another process was faster.
     *
     * @param publishes whether the next home becomes the customer's entry in the same transaction, for which that entry must be unchanged too
     */
    record End(Reservation reservation, boolean publishes) implements HomeEffect {}

    /** Asks {@link PartitionStore#list} for one item. The answer is LISTED. */
    record FindValue(PartitionId store) implements AtStore {}

    /** Calls {@link PartitionStore#listKnown(String)}. The answer is LISTED. */
    record ListKnown(PartitionId store) implements AtStore {}

    /** Calls {@link PartitionStore#pinItems} for each page of the items. The answer is LISTED, with those that the store still knows. */
    record Pin(PartitionId store, List<ItemId> items) implements AtStore {}

    /** Calls {@link PartitionStore#assignCustomer}. The answer is DONE or REFUSED. */
    record Assign(PartitionId store, Home next) implements AtStore {}

    /** Calls {@link PartitionStore#handOverCustomer}. The answer is DONE or REFUSED. */
    record HandOver(PartitionId store, Home next) implements AtStore {}

    /** Calls {@link PartitionStore#keepItems} for each page of the items. The answer is DONE. */
    record Keep(PartitionId store, List<ItemId> items, long epoch, Home next) implements AtStore {}

    /** Calls {@link PartitionStore#disownItems} for each page of the items. The answer is DONE. */
    record Disown(PartitionId store, List<ItemId> items, Home next) implements AtStore {}
}
