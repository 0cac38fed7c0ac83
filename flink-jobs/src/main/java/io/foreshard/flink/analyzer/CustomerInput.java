package io.foreshard.flink.analyzer;

import io.foreshard.analysis.AccessSegment;
import io.foreshard.schemas.CustomerQuery;
import io.foreshard.schemas.ShardMapChange;
import io.foreshard.schemas.codec.TimeToLiveHeader;
import java.util.List;

/** What concerns one customer: accesses of one item, a change of the shard map, or a query. Immutable. */
sealed interface CustomerInput {

    String customerId();

    /**
     * Accesses of one item.
     *
     * @param segments in the order in which they came, at least one
     * @param timeToLiveMillis how long the latest of them has left the item to live, in clock time; see {@link TimeToLiveHeader}
     */
    record Accesses(String customerId, String itemId, List<AccessSegment> segments, long timeToLiveMillis)
            implements CustomerInput {

        /** Accesses of an item that does not expire. */
        Accesses(String customerId, String itemId, List<AccessSegment> segments) {
            this(customerId, itemId, segments, TimeToLiveHeader.UNLIMITED);
        }

        long count() {
            long count = 0;
            for (AccessSegment segment : segments) {
                count += (long) segment.reads() + segment.writes();
            }
            return count;
        }

        /** Returns the event time of the latest access. */
        long lastMillis() {
            long last = Long.MIN_VALUE;
            for (AccessSegment segment : segments) {
                last = Math.max(last, segment.lastMillis());
            }
            return last;
        }
    }

    /** A change of one item's entry, or of the customer's. */
    record MapChange(String customerId, ShardMapChange change) implements CustomerInput {}

    /** An operator asks about the customer, or has erased it. */
    record Query(CustomerQuery query) implements CustomerInput {

        @Override
        public String customerId() {
            return query.getCustomerId();
        }
    }
}
