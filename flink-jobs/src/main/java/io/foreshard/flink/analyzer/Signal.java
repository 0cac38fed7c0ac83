package io.foreshard.flink.analyzer;

import io.foreshard.schemas.CustomerQuery;
import io.foreshard.schemas.ShardMapChange;
import java.util.List;

/** What concerns one customer: accesses of one item, a change of the shard map, or a query. Immutable. */
sealed interface Signal {

    String customerId();

    /**
     * Accesses of one item.
     *
     * @param segments in the order in which they came, at least one
     */
    record Accesses(String customerId, String itemId, List<AccessSegment> segments) implements Signal {}

    /** A change of one item's entry, or of the customer's. */
    record MapChange(String customerId, ShardMapChange change) implements Signal {}

    /** An operator asks about the customer, or has erased it. */
    record Query(CustomerQuery query) implements Signal {

        @Override
        public String customerId() {
            return query.getCustomerId();
        }
    }
}
