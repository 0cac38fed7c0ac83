package io.foreshard.sidecar.access;

import io.foreshard.core.Home;
import io.foreshard.core.prefetch.StandingRule;
import io.foreshard.schemas.codec.CopyHeader;
import io.foreshard.sidecar.items.ItemCopy;
import io.foreshard.sidecar.items.Key;
import io.foreshard.sidecar.items.RegionalCache;
import io.foreshard.sidecar.items.Tier;
import io.foreshard.sidecar.items.WriteResult;
import io.foreshard.sidecar.routing.HomeRouter;
import java.time.Duration;
import java.time.InstantSource;
import java.util.concurrent.ThreadLocalRandom;

/** Notes how clients use copies, which decides how long the caches keep them and what the ledger learns about them. Thread-safe; nothing blocks. */
public final class CopyUsage {

    /** Share by which a time to live is shortened at random, so that copies that came together do not expire together. */
    public static final double TIME_TO_LIVE_JITTER = 0.2;

    private final Duration timeToLive;
    private final LocalCache local;
    private final RegionalCache regional;
    private final HomeRouter homes;
    private final InstantSource clock;

    CopyUsage(Duration timeToLive, ReadPath.Caches caches, HomeRouter homes, InstantSource clock) {
        this.timeToLive = timeToLive;
        this.local = caches.local();
        this.regional = caches.regional();
        this.homes = homes;
        this.clock = clock;
    }

    /**
     * Returns what the access log should say about the copy. Only the first read of a copy is spared a wait, since a plain cache would have answered the
     * later ones.
     */
    CopyHeader headerOf(Lookup lookup, ItemCopy copy, Tier tier) {
        if (!tier.isCache()) {
            return !lookup.isStrict && regional.wouldKeep(copy) ? CopyHeader.KEPT : CopyHeader.NONE;
        }
        boolean isFirst =
                tier == Tier.REGIONAL_CACHE ? lookup.isStanding : copy.isAwaited() && markRequested(lookup.key);
        return isFirst ? CopyHeader.SPARED : CopyHeader.NONE;
    }

    boolean markRequested(Key key) {
        return local.markRequested(key, retainedUntilMillis(clock.millis()));
    }

    /** Notes that a client that reads from caches has written an item, and will probably read it too. */
    public void wrote(WriteResult written) {
        noteUse(written.key(), written.home(), written.endMillis(), /* isRead= */ false);
    }

    void noteUse(Key key, Home home, long endMillis, boolean isRead) {
        if (StandingRule.livesLongEnough(endMillis, clock.millis())) {
            regional.used(new RegionalCache.Use(key, homes.isFar(home), isRead));
        }
    }

    /** Notes the first request for a prefetched copy, which begins a standing copy. */
    public void requested(Key key) {
        ItemCopy copy = local.get(key);
        if (copy != null) {
            noteUse(key, copy.home(), copy.endMillis(), /* isRead= */ true);
        }
    }

    /** Returns until when a copy would be kept that was requested now. */
    public long retainedUntilMillis(long nowMillis) {
        double kept = 1 - TIME_TO_LIVE_JITTER * ThreadLocalRandom.current().nextDouble();
        return nowMillis + Math.round(timeToLive.toMillis() * kept);
    }
}
