package io.foreshard.partitions;

import io.foreshard.core.store.ChangeLogPage;
import io.foreshard.core.store.StoreException;
import java.time.Duration;
import java.util.OptionalLong;

/**
 * Keeps a store from growing while its change log is not published. It needs no server but the store, and works on a full Redis. Thread-safe; calls block.
 *
 * <p>Dropping entries that were never published opens a gap. The gap is an entry of a kind that no reader of the log accepts, so no publisher of any release
 * can vouch for the time after it. It is closed when the followers have been warned.
 */
public interface Trimming {

    /** The kind of the entry that marks an open gap. */
    String GAP = "GAP";

    /**
     * The state of a change log.
     *
     * @param floor the sequence below which it has been trimmed
     * @param hasEntries whether it holds entries that a publisher could read
     * @param gap the sequence of its open gap, if it has one
     */
    record Backlog(long floor, boolean hasEntries, OptionalLong gap) {}

    /**
     * Takes or renews the turn, which spares the other processes the same work. Nothing is unsafe if two believe that they have it.
     *
     * @param length how long the turn lasts without a renewal
     * @return whether this holder has it now
     */
    boolean takeTurn(String holder, Duration length);

    Backlog backlog();

    /**
     * Drops the oldest entries beyond this many, and opens a gap in the same step. A Redis that is short of memory keeps fewer.
     *
     * @return how many it has dropped; if none, the log is unchanged
     */
    long capLog(long maxEntries);

    /** Lets publishers pass this gap. It has no effect on a later one, of which the followers do not know yet. */
    void closeGap(long sequence);

    /**
     * Returns the kind of a stored entry.
     *
     * @throws StoreException OVERLOADED if it marks a gap
     */
    static ChangeLogPage.Kind kindOfEntry(String stored) {
        if (stored.equals(GAP)) {
            throw new StoreException(
                    StoreException.Code.OVERLOADED,
                    "the change log has lost entries at its cap, and continues when a sidecar of its region has announced that gap",
                    null);
        }
        return ChangeLogPage.Kind.valueOf(stored);
    }
}
