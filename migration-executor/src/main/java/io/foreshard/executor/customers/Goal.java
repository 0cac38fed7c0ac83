package io.foreshard.executor.customers;

import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.relocation.Relocation;
import java.util.Map;
import java.util.Optional;

/** Says where the data of one customer has to go. It is asked just before each request, because a move can take minutes. Its calls may block. */
public interface Goal {

    String customerId();

    /** Returns what is to become of the customer's home, with the keys that live there. The result is empty if it may stay. */
    Optional<Relocation> ofHome(Home home);

    /**
     * Returns the items that may need a migration of their own, with their homes.
     *
     * @param keysGoWithHome whether the keys without an entry are left out, since they move with the customer's home
     */
    Map<ItemId, Home> items(Home customersHome, boolean keysGoWithHome);

    /**
     * Returns what is to become of one of the {@link #items}. The result is empty if it may stay.
     *
     * @param customersTarget the partition that is the customer's home once the goal is reached
     */
    Optional<Relocation> ofItem(ItemId item, PartitionId home, PartitionId customersTarget);
}
