package io.foreshard.whatif;

import io.foreshard.core.ItemId;
import io.foreshard.core.Region;
import io.foreshard.core.mobility.AnswerCounts;
import io.foreshard.core.placement.prices.RegionPrices;
import java.util.HashMap;
import java.util.Map;

/** The caches of all regions during one pass over a log. They have no limit on memory, and prefetch nothing. Not thread-safe. */
final class ModelCaches {

    private static final AnswerCounts CACHED = new AnswerCounts(1, 0, 0, 0, 0);
    private static final AnswerCounts SPARED = new AnswerCounts(0, 1, 0, 0, 0);

    private final Caching caching;
    private final RegionPrices prices;
    private final Map<ItemId, Copies> items = new HashMap<>();

    private record Copies(Region home, Map<Region, Copy> byRegion) {}

    private final class Copy {
        private final StandingCopy standing = new StandingCopy(caching.standing());
        private long arrivesAt = Long.MIN_VALUE;
        private long keptUntil = Long.MIN_VALUE;
    }

    ModelCaches(Caching caching, RegionPrices prices) {
        this.caching = caching;
        this.prices = prices;
    }

    /** Returns what answers the next access; nothing is known of an item that no copy may answer. */
    AnswerCounts serve(Access access, Region home) {
        if (!caching.cacheable().test(access.item())) {
            return AnswerCounts.UNKNOWN;
        }
        long now = Math.round(access.timestampMillis() / caching.timeFactor());
        Copies copies = at(access.item(), home);
        Copy copy = copies.byRegion().computeIfAbsent(access.region(), unseen -> new Copy());
        int far = access.region().equals(home) ? 0 : 1;
        if (access.isWrite()) {
            copy.standing.use(now, false);
            copies.byRegion().forEach((region, each) -> {
                each.keptUntil = Long.MIN_VALUE;
                boolean _ = each.standing.changed(now, roundTripMillis(region, home), () -> true);
            });
            return new AnswerCounts(0, 0, 1 - far, far, 0);
        }
        AnswerCounts fromHome = new AnswerCounts(0, 0, 1 - far, far, 1);
        if (now < copy.keptUntil) {
            return now < copy.arrivesAt ? fromHome : CACHED;
        }
        boolean isSpared = far > 0 && copy.standing.isCurrent(now);
        copy.standing.use(now, true);
        copy.arrivesAt = isSpared ? now : now + roundTripMillis(access.region(), home);
        copy.keptUntil = now + caching.timeToLive().toMillis();
        return isSpared ? SPARED : fromHome;
    }

    /** A move ends the plain copies. The standing ones are taken to be fetched again in time. */
    private Copies at(ItemId item, Region home) {
        Copies copies = items.computeIfAbsent(item, unseen -> new Copies(home, new HashMap<>(2)));
        if (!copies.home().equals(home)) {
            copies.byRegion().values().forEach(copy -> copy.keptUntil = Long.MIN_VALUE);
            items.put(item, new Copies(home, copies.byRegion()));
        }
        return copies;
    }

    private long roundTripMillis(Region from, Region home) {
        return Math.round(prices.access(from, home) * prices.meanRoundTripMillis());
    }
}
