package io.foreshard.flink.analyzer;

import io.foreshard.core.DefaultRule;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.flink.wire.RecordType;
import io.foreshard.schemas.MapScope;
import io.foreshard.schemas.ShardMapChange;
import java.util.Optional;
import org.apache.flink.api.common.functions.RuntimeContext;
import org.apache.flink.api.common.state.MapState;
import org.apache.flink.api.common.state.MapStateDescriptor;
import org.apache.flink.api.common.state.ValueState;
import org.apache.flink.api.common.state.ValueStateDescriptor;
import org.apache.flink.api.common.typeinfo.BasicTypeInfo;
import org.jspecify.annotations.Nullable;

/**
 * The shard map's entries of the current key's customer and the customer's items, in Flink's state.
 * Kept as long as the map keeps them, since they are the exceptions. A removed entry stays with its revision, so that an
 * older change cannot bring it back.
 */
final class CustomerHomes {

    private final MapState<String, ShardMapChange> items;
    private final ValueState<ShardMapChange> entry;

    CustomerHomes(RuntimeContext state) {
        RecordType<ShardMapChange> change = RecordType.ofRecord(ShardMapChange.class);
        items = state.getMapState(new MapStateDescriptor<>("item-entries", BasicTypeInfo.STRING_TYPE_INFO, change));
        entry = state.getState(new ValueStateDescriptor<>("customer-entry", change));
    }

    /** The item's own entry, else its customer's, else the rule; most customers have none and cost nothing. */
    Home homeOf(Customer customer, ItemId item, DefaultRule rule) throws Exception {
        if (!customer.mapped()) {
            return rule.homeOf(item);
        }
        Optional<Home> own = home(items.get(item.itemId()));
        Optional<Home> found = own.isPresent() || rule.isOfTables(item) ? own : home(entry.value());
        return found.orElseGet(() -> rule.homeOf(item));
    }

    /** Stores a change; false if a newer one of this entry is known. */
    boolean apply(ShardMapChange change, Customer customer) throws Exception {
        customer.setMapped();
        boolean ofItem = change.getScope() == MapScope.ITEM;
        ShardMapChange known = ofItem ? items.get(change.getItemId()) : entry.value();
        if (known != null && known.getRevision() >= change.getRevision()) {
            return false;
        }
        if (ofItem) {
            items.put(change.getItemId(), change);
        } else {
            entry.update(change);
        }
        return true;
    }

    static Optional<Home> home(@Nullable ShardMapChange change) {
        return change == null || change.getPartition() == null
                ? Optional.empty()
                : Optional.of(new Home(new PartitionId(change.getPartition()), change.getEpoch()));
    }
}
