package io.foreshard.core.recovery;

import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import java.util.Map;
import java.util.Optional;

/**
 * What one store has of a customer's keys, or of its rows in one table group. Immutable.
 *
 * @param customer the store's record of where the customer's new keys are created
 */
public record StoreRecords(Optional<Home> customer, Map<ItemId, ItemRecord> items) {

    public static final StoreRecords NONE = new StoreRecords(Optional.empty(), Map.of());

    public ItemRecord of(ItemId item) {
        return items.getOrDefault(item, ItemRecord.NONE);
    }

    long customerEpoch() {
        return customer.map(Home::epoch).orElse(0L);
    }

    /** Returns the highest epoch that the store has obeyed for this customer. */
    public long highestEpoch() {
        return items.values().stream()
                .mapToLong(
                        item -> Math.max(item.own().epoch(), item.own().fence().epoch()))
                .reduce(customerEpoch(), Math::max);
    }
}
