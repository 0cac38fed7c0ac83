package io.foreshard.flink.analyzer;

import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.mobility.ItemState;

/** An item while it is looked at. */
record ItemContext(ItemId id, TrackedItem tracked, Home home, Moment moment, Results results) {

    ItemState state() {
        return tracked.state;
    }

    AnalyzerMetrics metrics() {
        return results.metrics();
    }
}
