package io.foreshard.stack.demo;

import io.foreshard.configuration.CostConfiguration;
import io.foreshard.core.ItemId;
import io.foreshard.core.Region;
import io.foreshard.stack.demo.DemoResult.Placement;
import io.foreshard.stack.whatif.Access;
import io.foreshard.stack.whatif.ItemPlaces;
import java.util.Map;
import java.util.function.BiPredicate;

/** Sums what crosses regions from a moment on. Not thread-safe. */
final class Traffic extends ItemPlaces {

    private final long fromMillis;
    private final CostConfiguration costs;
    private final Map<ItemId, Double> sizes;
    private final BiPredicate<Access, Region> waits;
    private long accesses;
    private long paid;
    private long reads;
    private long moves;
    private double bytes;
    private double usd;

    /**
     * @param sizes of the items' values, in bytes
     * @param waits whether the client of an access waits for another region, by the access and the item's home
     */
    Traffic(long fromMillis, CostConfiguration costs, Map<ItemId, Double> sizes, BiPredicate<Access, Region> waits) {
        this.fromMillis = fromMillis;
        this.costs = costs;
        this.sizes = sizes;
        this.waits = waits;
    }

    @Override
    protected void countAccess(Access access, Region home) {
        boolean waited = waits.test(access, home);
        if (access.timestampMillis() < fromMillis) {
            return;
        }
        accesses++;
        if (waited) {
            paid++;
            reads += access.isWrite() ? 0 : 1;
            send(access.item(), home, access.region());
        }
    }

    @Override
    protected void countMove(long timeMillis, ItemId item, Region from, Region target) {
        if (timeMillis >= fromMillis) {
            moves++;
            send(item, from, target);
        }
    }

    private void send(ItemId item, Region from, Region to) {
        if (!from.equals(to)) {
            double size = sizes.getOrDefault(item, 0.0);
            bytes += size;
            usd += costs.usd(from, to, size);
        }
    }

    /** The sums, with copies that were fetched before a request. */
    Placement sum(long prefetched, double prefetchedBytes, double prefetchedUsd) {
        return new Placement(
                accesses == 0 ? 0 : paid / (double) accesses,
                moves,
                reads + prefetched,
                Math.round(bytes + prefetchedBytes),
                usd + prefetchedUsd);
    }
}
