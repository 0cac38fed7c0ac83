package io.foreshard.analysis;

import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.mobility.ItemState;

/** An item while it is looked at. */
public record ItemContext(ItemId id, TrackedItem tracked, Home home, OperatorTime operatorTime, ItemResults results) {

    ItemState state() {
        return tracked.state;
    }
}
