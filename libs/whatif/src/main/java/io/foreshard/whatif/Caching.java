package io.foreshard.whatif;

import io.foreshard.core.ItemId;
import io.foreshard.core.prefetch.StandingRule;
import java.time.Duration;
import java.util.function.Predicate;

/**
 * What the regions of a replay keep. Immutable.
 *
 * @param cacheable whether a copy may answer the reads of an item
 * @param timeToLive of a plain copy
 */
record Caching(Predicate<ItemId> cacheable, Duration timeToLive, StandingRule standing) {

    private static final StandingRule OFF = new StandingRule(Duration.ZERO, 0, 0);

    static final Caching NONE = new Caching(item -> false, Duration.ZERO, OFF);

    Caching plain() {
        return new Caching(cacheable, timeToLive, OFF);
    }
}
