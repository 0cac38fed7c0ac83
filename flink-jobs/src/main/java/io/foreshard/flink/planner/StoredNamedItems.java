package io.foreshard.flink.planner;

import io.foreshard.core.ItemId;
import io.foreshard.core.Region;
import io.foreshard.core.placement.NamedItems;
import java.util.ArrayList;
import java.util.List;
import org.apache.flink.util.FlinkRuntimeException;

/** Reads the {@link NamedItems} of the customer at hand from the keyed state. Not thread-safe. */
record StoredNamedItems(CustomerItems items) implements NamedItems {

    static NamedItems of(PlannerSettings settings, CustomerItems items) {
        return settings.countsRecordsWithoutItem() ? new StoredNamedItems(items) : IGNORED;
    }

    @Override
    public int count(ItemId wholeCustomer) {
        try {
            return items.size() - 1;
        } catch (Exception e) {
            throw new FlinkRuntimeException("the number of a customer's items cannot be read", e);
        }
    }

    @Override
    public List<Region> regions(ItemId wholeCustomer) {
        try {
            List<Region> regions = new ArrayList<>();
            for (PlannedItem item : items.others(wholeCustomer)) {
                regions.add(item.placement().homeRegion());
                item.askedFor(item.timeAt(item.newsMillis())).ifPresent(regions::add);
            }
            return regions;
        } catch (Exception e) {
            throw new FlinkRuntimeException("a customer's items cannot be read", e);
        }
    }
}
