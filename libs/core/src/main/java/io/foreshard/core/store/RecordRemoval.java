package io.foreshard.core.store;

import io.foreshard.core.ItemId;
import java.time.Duration;
import java.util.List;

/** What a retirement asks of one store. It never concerns table groups. Every call may be repeated, however late. Thread-safe; calls block. */
public interface RecordRemoval {
    /** The most items or customers of one call. */
    int MAX_REMOVED = 200;

    /**
     * What one call of {@link #search} has seen.
     *
     * @param keys have ended here, and stay because of a role or a fence
     * @param customers have this store as their home by a record, and no item
     * @param removed the number of fences that the horizon has replaced
     * @param next the cursor at which to continue, as in {@link PartitionStore.ItemPage}
     */
    record Page(List<ItemId> keys, List<String> customers, int removed, String next) {}

    /** Returns the horizon afterwards. It writes nothing unless a number rises, so {@link Horizon#NONE} only reads. */
    Horizon raiseHorizon(Horizon atLeast);

    /**
     * Looks at some records for those that {@link ForgettingRules#needsRetirement}, and removes the fences that the horizon {@link Horizon#replaces}. The time
     * of an end counts from the first search that sees it, unless the store knows it.
     *
     * @param limit records to look at, 1 to {@link PartitionStore#MAX_WRITES}
     */
    Page search(String cursor, int limit, Duration forgetAfter);

    /** Applies {@link ForgettingRules#retired} to the records of these items, and deletes their copies, unless the horizon refuses the epoch. */
    void forgetItems(List<ItemId> items, long epoch);

    /**
     * Removes the records of these customers that are not above the epoch, unless the horizon refuses that. An item that was created meanwhile gets a FREEZE
     * entry in the change log, because its epoch falls to that of the default rule.
     */
    void forgetCustomers(List<String> customerIds, long epoch);
}
