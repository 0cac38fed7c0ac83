package io.foreshard.executor.residency;

import io.foreshard.controlplane.shardmap.ShardMap;
import io.foreshard.controlplane.shardmap.ShardMapChange;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.relocation.Relocation;
import io.foreshard.core.store.StoreException;
import io.foreshard.executor.customers.CustomerHomes;
import io.foreshard.workflows.homes.CustomerItemFinder;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/** Finds customers in the shard map and the stores, and hands them over. Thread-safe; calls block. */
record StoredCustomers(CustomerHomes homes) implements RelocationRunner.Customers {

    @Override
    public PartitionId homeOf(String customer) {
        return new ShardMap(homes.etcd()).homeOfCustomer(customer).partition();
    }

    /** The rows of a table group have no entry while they are in the partition that was adopted. */
    @Override
    public Set<ItemId> itemsAt(PartitionId source, String customer, Consumer<StoreException> unread) {
        CustomerItemFinder items = homes.items();
        Set<ItemId> found = new TreeSet<>();
        for (ShardMapChange.OfItem one : items.map().items(customer)) {
            one.entry()
                    .filter(entry -> entry.home().partition().equals(source))
                    .ifPresent(entry -> found.add(one.item()));
        }
        if (items.map().rule().orElseThrow().tableGroups().containsValue(source)) {
            items.rows(customer, (rows, why) -> unread.accept(why)).forEach((rows, home) -> {
                if (home.partition().equals(source)) {
                    found.add(rows);
                }
            });
        }
        return found;
    }

    @Override
    public boolean migratesAsOne(Relocation.Wanted move) {
        return homes.migratesAsOne(move.item().customerId(), move.source(), move.target(), move.trigger());
    }

    @Override
    public void handOver(Relocation.Wanted move) {
        String id = move.trigger().idPrefix() + move.source();
        homes.handOver(move.item().customerId(), move.target(), id);
    }
}
