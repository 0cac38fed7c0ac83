package io.foreshard.core.recovery;

import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.store.Role;
import java.util.HashMap;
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

    /** Returns whether the store is the customer's home since after this epoch, and holds the key through the customer. An older home of the key is then void. */
    boolean hasGathered(PartitionId self, ItemId item, long epoch) {
        // A copy that was frozen earlier is what the move to that home has left behind.
        boolean isFrozenLater = of(item).own().inherited() && of(item).own().epoch() > epoch;
        return (of(item).role() == Role.INHERIT || isFrozenLater)
                && of(item).hasCopy()
                && customer.filter(home -> home.partition().equals(self) && home.epoch() > epoch)
                        .isPresent();
    }

    StoreRecords withoutInherited() {
        Map<ItemId, ItemRecord> own = new HashMap<>(items);
        own.values().removeIf(record -> record.role() == Role.INHERIT);
        return new StoreRecords(customer, own);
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
