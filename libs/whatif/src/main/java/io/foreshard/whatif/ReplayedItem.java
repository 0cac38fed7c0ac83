package io.foreshard.whatif;

import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.Region;
import io.foreshard.core.placement.PlacementDecision.Move;
import org.jspecify.annotations.Nullable;

/** Where an item lives in a {@link Replay}, and how it is moving. This outlasts what analyzer and planner remember of it. Not thread-safe. */
final class ReplayedItem {

    final ItemId id;
    final ReplayedCustomer customer;
    Home home;
    Region region;

    /** An item has one move at a time. */
    boolean moving;

    /** A copy stands at the target and waits for its demand. */
    @Nullable
    Move probation;

    ReplayedItem(ItemId id, ReplayedCustomer customer, Home home, Region region) {
        this.id = id;
        this.customer = customer;
        this.home = home;
        this.region = region;
    }
}
