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
 * @param timeFactor seconds of the log for each second of the caches' clock, as {@code timeScale.factor} has it for a compressed run
 */
record Caching(Predicate<ItemId> cacheable, Duration timeToLive, StandingRule standing, double timeFactor) {

    private static final StandingRule OFF = new StandingRule(Duration.ZERO, 0, 0);

    static final Caching NONE = new Caching(item -> false, Duration.ZERO, OFF, 1);

    Caching plain() {
        return new Caching(cacheable, timeToLive, OFF, timeFactor);
    }
}
