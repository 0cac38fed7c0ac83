package io.foreshard.whatif;

import io.foreshard.core.ItemId;
import io.foreshard.core.Region;
import io.foreshard.core.placement.NamedItems;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The {@link NamedItems} of a replay. A log is a section of longer use, so an item has demand from its start, wherever its first access lies. Not thread-safe. */
final class ReplayedNamedItems implements NamedItems {

    private final Map<String, Map<ItemId, Region>> byCustomer = new HashMap<>();

    ReplayedNamedItems(AccessLog log, Assumptions assumptions) {
        if (!log.hasRecordsWithoutItem()) {
            return;
        }
        for (Access access : log.accesses()) {
            if (!access.item().itemId().equals(ItemId.WHOLE_CUSTOMER)) {
                byCustomer
                        .computeIfAbsent(access.item().customerId(), first -> new HashMap<>())
                        .putIfAbsent(access.item(), assumptions.startOf(access));
            }
        }
    }

    void move(ItemId item, Region target) {
        Map<ItemId, Region> homes = byCustomer.get(item.customerId());
        if (homes != null) {
            homes.replace(item, target);
        }
    }

    @Override
    public int count(ItemId wholeCustomer) {
        return byCustomer.getOrDefault(wholeCustomer.customerId(), Map.of()).size();
    }

    @Override
    public List<Region> regions(ItemId wholeCustomer) {
        return List.copyOf(
                byCustomer.getOrDefault(wholeCustomer.customerId(), Map.of()).values());
    }
}
