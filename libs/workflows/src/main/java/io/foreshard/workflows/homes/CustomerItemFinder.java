package io.foreshard.workflows.homes;

import io.foreshard.controlplane.shardmap.ShardMap;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.core.store.Role;
import io.foreshard.core.store.StoreException;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Function;

/** Finds the items of a customer and their homes, from the map and the stores. Thread-safe; calls block. */
public record CustomerItemFinder(ShardMap map, Function<PartitionId, PartitionStore> stores) {

    private static final int PAGE = 1_000;

    /** All items but the rows of table groups. Deleted and expired ones are included, since they would be created again where their tombstones are. */
    public SortedMap<ItemId, Home> values(String customerId) {
        Home home = map.homeOfCustomer(customerId);
        SortedMap<ItemId, Home> homes = new TreeMap<>();
        stores.apply(home.partition()).listKnown(customerId).forEach(item -> homes.put(item, home));
        homes.putAll(map.homesOfValues(customerId));
        return homes;
    }

    /** Returns whether the customer's home knows a key of it, which may be deleted or live elsewhere. */
    public boolean hasKeys(String customerId, PartitionId home) {
        return !stores.apply(home).listKnown(customerId, Optional.empty(), 1).isEmpty();
    }

    /**
     * The adopted table groups in which the customer has rows.
     *
     * @param leftOut is called for a group that its store cannot serve, which must not keep the customer's other items from moving
     */
    public SortedMap<ItemId, Home> rows(String customerId, BiConsumer<ItemId, StoreException> leftOut) {
        SortedMap<ItemId, Home> homes = new TreeMap<>();
        for (String group : map.rule().orElseThrow(map::noRule).tableGroups().keySet()) {
            ItemId rows = new ItemId(customerId, group);
            Home home = map.locate(rows).home();
            try {
                stores.apply(home.partition()).inspect(rows).snapshot().ifPresent(copy -> homes.put(rows, home));
            } catch (StoreException e) {
                if (e.code().isRetryable()) {
                    throw e;
                }
                leftOut.accept(rows, e);
            }
        }
        return homes;
    }

    /** Whether a partition owns an item of the customer that has a value. */
    public boolean ownsAnyValue(PartitionId partition, String customerId) {
        Optional<String> after = Optional.empty();
        while (true) {
            List<PartitionStore.Listed> page = stores.apply(partition).list(customerId, after, PAGE);
            if (page.stream().anyMatch(listed -> listed.role() != Role.RELEASED && listed.role() != Role.SHADOW)) {
                return true;
            }
            if (page.size() < PAGE) {
                return false;
            }
            after = Optional.of(page.get(PAGE - 1).item().itemId());
        }
    }
}
