package io.foreshard.sidecar.access;

import io.foreshard.core.Home;
import io.foreshard.sidecar.items.ItemCopy;
import io.foreshard.sidecar.items.RegionalCache;
import io.foreshard.sidecar.routing.HomeRouter;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Decides what a read asks of the region's Redis. A home in this region is as near as that Redis, so its items are cached there only by a sidecar that has no
 * cache of its own. A SET of such an item replaces its copy in memory. The first read of a customer still asks Redis, because its home is not known yet.
 * Thread-safe; nothing blocks.
 */
record RegionalLookups(LocalCache local, RegionalCache regional, HomeRouter homes) {

    /** Asks Redis unless the item is known to be local or may not be cached here. It never waits for the shard map to find that out. */
    void read(Lookup lookup, Consumer<RegionalCache.Found> then) {
        if (!local.allows(lookup.key)) {
            then.accept(RegionalCache.Found.NOTHING);
        } else if (local.isOff()) {
            regional.read(lookup.key, then);
        } else {
            readUnlessLocal(lookup, then);
        }
    }

    private void readUnlessLocal(Lookup lookup, Consumer<RegionalCache.Found> then) {
        Optional<Home> home = homes.map().known(lookup.key.item());
        if (home.isEmpty()) {
            lookup.isTokenDeferred = true;
            regional.readWithoutMarker(lookup.key, then);
        } else if (homes.isFar(home.get())) {
            regional.read(lookup.key, then);
        } else {
            then.accept(RegionalCache.Found.NOTHING);
        }
    }

    /** Finds the home. If that turns out to be distant, the token of the fill is taken first, so that every later change withdraws it. */
    CompletableFuture<Home> locate(Lookup lookup) {
        CompletableFuture<Home> located = homes.map().locate(lookup.key.item());
        if (!lookup.isTokenDeferred || lookup.found.isKnown()) {
            return located;
        }
        return located.thenCompose(home -> homes.isFar(home) ? afterToken(lookup, home) : located);
    }

    private CompletableFuture<Home> afterToken(Lookup lookup, Home home) {
        CompletableFuture<Home> ready = new CompletableFuture<>();
        regional.read(lookup.key, found -> {
            lookup.found = new RegionalCache.Found(null, found.token());
            ready.complete(home);
        });
        return ready;
    }

    void fill(Lookup lookup, ItemCopy copy) {
        if (copy.watermark().clocksAgree() && (local.isOff() || homes.isFar(copy.home()))) {
            regional.fill(copy, lookup.found.token());
        }
    }
}
