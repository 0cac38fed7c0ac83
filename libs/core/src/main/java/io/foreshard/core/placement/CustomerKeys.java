package io.foreshard.core.placement;

import java.util.List;

/** The items that the planner knows of one customer. */
public interface CustomerKeys {

    /** A customer with fewer items is never moved as a whole, so nothing is kept for it. */
    int MIN_COUNT = DemandShift.MIN_KEYS;

    /** A decision reads at most so many items. */
    int MAX_SAMPLE = 1_000;

    int count();

    /** Returns all items, or any {@link #MAX_SAMPLE} of them. The caller does not change them. */
    List<ItemPlacement> sample();
}
