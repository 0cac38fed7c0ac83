package io.foreshard.flink.analyzer;

import io.foreshard.flink.state.StateCache;
import java.io.Serializable;

/**
 * How much of its state the analysis keeps at hand. It publishes the same with any limits.
 *
 * @param listedItems the most items whose due times stand in their customer's agenda, which every access reads; beyond it they get {@link IndexedDueTimes}
 * @param cachedEntries the capacity of the {@link StateCache}
 */
record StateLimits(int listedItems, int cachedEntries) implements Serializable {

    static final StateLimits DEFAULT = new StateLimits(8, StateCache.CAPACITY);

    StateLimits caching(int entries) {
        return new StateLimits(listedItems, entries);
    }
}
