package io.foreshard.executor.residency;

import io.foreshard.controlplane.shardmap.ShardMapChange;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.relocation.Relocation;
import io.foreshard.core.store.StoreException;
import io.foreshard.executor.customers.CustomerHomes;
import io.foreshard.executor.customers.Goal;
import io.foreshard.workflows.homes.CustomerItemFinder;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * The goal of a customer that leaves one partition, for an evacuation or for its capacity. What the customer has elsewhere stays there. Calls block.
 *
 * @param unread gets the failure of each table group that its store cannot serve
 */
record Departure(
        String customerId,
        PartitionId source,
        Plan plan,
        Destinations destinations,
        CustomerHomes homes,
        Consumer<StoreException> unread)
        implements Goal {

    /** Says where the contents of the partition go. */
    interface Plan {

        /**
         * Returns empty for an item that need not leave. The item {@link ItemId#WHOLE_CUSTOMER} stands for the customer's home.
         *
         * @param customersHome where the customer's new items are created after the move
         */
        Optional<Relocation> of(ItemId item, PartitionId customersHome);
    }

    @Override
    public Optional<Relocation> ofHome(Home home) {
        return home.partition().equals(source)
                ? ofItem(new ItemId(customerId, ItemId.WHOLE_CUSTOMER), source, source)
                : Optional.empty();
    }

    /** The rows of a table group have no entry while they are in the partition that was adopted. */
    @Override
    public Map<ItemId, Home> items(Home customersHome, boolean keysGoWithHome) {
        CustomerItemFinder finder = homes.items();
        Map<ItemId, Home> found = new TreeMap<>();
        if (!keysGoWithHome && customersHome.partition().equals(source)) {
            found.putAll(finder.values(customerId));
        }
        for (ShardMapChange.OfItem one : homes.map().items(customerId)) {
            one.entry().ifPresent(entry -> found.put(one.item(), entry.home()));
        }
        if (homes.map().rule().orElseThrow().tableGroups().containsValue(source)) {
            found.putAll(finder.rows(customerId, (rows, why) -> unread.accept(why)));
        }
        found.values().removeIf(home -> !home.partition().equals(source));
        return found;
    }

    @Override
    public Optional<Relocation> ofItem(ItemId item, PartitionId home, PartitionId customersTarget) {
        return plan.of(item, customersTarget).map(destinations::admit);
    }
}
