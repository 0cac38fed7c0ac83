package io.foreshard.analysis;

import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.mobility.ItemState;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** An item while it is looked at. */
public record ItemContext(
        ItemId id,
        TrackedItem tracked,
        Home home,
        OperatorTime operatorTime,
        ItemResults results,
        @Nullable CustomerContext customerOrNull) {

    /** Describes an item whose customer is not moved as a whole. */
    public ItemContext(ItemId id, TrackedItem tracked, Home home, OperatorTime operatorTime, ItemResults results) {
        this(id, tracked, home, operatorTime, results, null);
    }

    Optional<CustomerContext> customer() {
        return Optional.ofNullable(customerOrNull);
    }

    ItemState state() {
        return tracked.state;
    }
}
