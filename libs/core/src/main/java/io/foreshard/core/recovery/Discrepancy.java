package io.foreshard.core.recovery;

import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import java.util.List;

/**
 * Something in which the map and the stores disagree, with the steps that mend it. Immutable.
 *
 * @param subject an item, or the customer as {@link ItemId#WHOLE_CUSTOMER}
 * @param partition the one that is at fault, or that the map should name
 * @param problem what is wrong, in words
 * @param remedy what the corrections do, or what an operator has to do if there are none
 */
public record Discrepancy(
        Kind kind, ItemId subject, PartitionId partition, String problem, String remedy, List<Correction> corrections) {

    /** What kind of disagreement it is. */
    public enum Kind {
        /** A second store has the data, and accepts writes. */
        TWO_HOMES,
        /** The home does not have the data, and another copy exists. */
        NO_HOME,
        /** No store has the data. */
        LOST,
        /** A store has data from before the customer's erasure, or lacks that erasure. */
        ERASED,
        /** A store that is not the home does not know that, and would create the data again. */
        MISSING_RECORD,
        /** A move has left a store in a state that no migration will end. */
        INTERRUPTED,
        /** The stores know a later home than the map. */
        MAP_BEHIND,
        /** A move has left an old copy that no migration will delete. */
        FORGOTTEN_COPY,
        /** A fenced copy is kept for an operator to look at. That is no fault. */
        STALE_COPY,
        /** The customer could not be judged. */
        UNKNOWN;

        /** Returns whether it is only about a copy that serves nobody, so that the customer has one home. */
        public boolean isSpareCopy() {
            return this == FORGOTTEN_COPY || this == STALE_COPY;
        }
    }
}
