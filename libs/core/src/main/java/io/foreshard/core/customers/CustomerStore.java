package io.foreshard.core.customers;

import io.foreshard.core.ItemId;
import io.foreshard.core.store.ForgettingRules;
import io.foreshard.core.store.OwnerRules;
import io.foreshard.core.store.PartitionStore;
import java.util.List;
import java.util.Optional;

/** What the migration of a customer asks of one store. Every call may be repeated, however late. Thread-safe; calls block. */
public interface CustomerStore {
    /** A page has at most this many keys. */
    int MAX_KEYS = 1_000;

    /** A page ends with the key whose value brings it beyond this size. */
    int MAX_BYTES = 1 << 20;

    CustomerRecord record(String customerId);

    /**
     * Replaces the customer's record and does the work in one atomic step, if the record is still the one that was seen. It waits for the customer's writes in
     * flight. The notes of written keys go when the pass falls to 0.
     */
    Swap swap(String customerId, CustomerRecord seen, CustomerRecord next, Work work);

    /** Reads the next keys of a pass, without holding up any write. Pass 0 also logs a FREEZE for each tracked key, so that no cache relies on this store's log. */
    Keys read(String customerId, KeyPosition from);

    /** See {@link PartitionStore#listKnown(String, Optional, int)}. */
    List<ItemId> listKnown(String customerId, Optional<String> afterItemId, int limit);

    /** @param continuesAfter is empty at the end of the pass */
    record Keys(List<KeyCopy> keys, Optional<String> continuesAfter) {}

    /**
     * @param record as it is afterwards
     * @param read is present if the work was a read, and was done
     */
    record Swap(Status status, CustomerRecord record, Optional<Keys> read) {}

    /** The stores answer with these names. Nothing has changed unless it is DONE. */
    enum Status {
        DONE,
        /** The store holds another record. */
        OUTDATED,
        /** A key that was to be installed has a home or a migration of its own in this store. */
        CONFLICT
    }

    /** What happens to the customer's keys. A record that changes keeps its fence, which rises to the attempt, so that late commands of single moves fail. */
    sealed interface Work {
        Work NONE = new None();

        /** Only the record changes. */
        record None() implements Work {}

        /** Does the same as {@link #read}. */
        record Read(KeyPosition from) implements Work {}

        /** Each copy replaces what is held, and inherits from its customer. A key without a copy is {@linkplain OwnerRules#disowned disowned}. */
        record Install(long attempt, List<KeyCopy> keys) implements Work {}

        /**
         * Deletes the copies that inherit from the customer.
         *
         * @param withRedirects whether the records go too that only refuse a key. Otherwise no fence rises, since a key may be migrating meanwhile
         * @param raisesFloor whether the version floor rises above the copies first, as in {@link ForgettingRules}
         */
        record Delete(long attempt, List<String> itemIds, boolean withRedirects, boolean raisesFloor) implements Work {}

        /** The keys that this store has owned since before the attempt inherit from their customer again. All of them get the fence. */
        record Gather(long attempt, List<String> itemIds) implements Work {}
    }
}
