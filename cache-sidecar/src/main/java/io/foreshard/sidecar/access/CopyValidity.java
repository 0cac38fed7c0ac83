package io.foreshard.sidecar.access;

import io.foreshard.core.access.Staleness;
import io.foreshard.sidecar.items.ItemCopy;
import io.foreshard.sidecar.routing.HomeRouter;
import java.time.InstantSource;

/** Decides whether a copy is recent enough to answer a read. Thread-safe. */
record CopyValidity(
        Staleness staleness, LocalCache local, LocalShadows shadows, HomeRouter homes, InstantSource clock) {

    /** A key with a shadow in this region is read there, so that its demand is counted. */
    boolean mayAnswer(ItemCopy held, long nowMillis) {
        return isValid(held, nowMillis)
                && (shadows.isEmpty() || shadows.of(held.key()).isEmpty());
    }

    boolean isValid(ItemCopy copy, long nowMillis) {
        return copy.keptUntilMillis() > nowMillis
                && staleness.isPossible(copy.asOfMillis(), nowMillis)
                && isWithinBound(copy, nowMillis);
    }

    /** Only its age ends a copy that no log follows, so a clock that was set back must not make it young again. The home's clock is kept by monotonic time. */
    boolean isWithinBound(ItemCopy copy, long nowMillis) {
        long homeMillis = copy.isFollowed() ? 0 : homes.clockOf(copy.home()).earliestAt(System.nanoTime());
        return copy.isAsYoungAs(staleness.oldestMillis(Math.max(nowMillis, homeMillis)));
    }

    /** Returns whether a shadow's copy is recent enough to answer. A shadow has its date from an executor, so its age is known only while the clocks agree. */
    boolean mayShadowAnswer(ItemCopy copy) {
        return homes.clocksAgree(copy)
                && staleness.isPossible(copy.asOfMillis(), clock.millis())
                && local.admitsCopy(copy.key(), copy.itemVersion(), copy.asOfMillis());
    }
}
