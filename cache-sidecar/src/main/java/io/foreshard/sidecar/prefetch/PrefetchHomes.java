package io.foreshard.sidecar.prefetch;

import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.Region;
import io.foreshard.core.Topology;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.sidecar.access.LocalShadows;
import io.foreshard.sidecar.items.ItemCopy;
import io.foreshard.sidecar.items.Key;
import io.foreshard.sidecar.items.Tier;
import io.foreshard.sidecar.routing.HomeMap;
import io.foreshard.sidecar.routing.HomeRouter;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/** Answers where an item would be prefetched from, and whether it may and need be. Thread-safe; only a listing blocks. */
public final class PrefetchHomes {

    private final Topology topology;
    private final HomeMap map;
    private final HomeRouter homes;
    private final LocalShadows shadows;
    private final Predicate<ItemId> allowed;

    /** @param allowed whether policies, the bounded keys and the control group allow to prefetch an item */
    public PrefetchHomes(
            Topology topology, HomeMap map, HomeRouter homes, LocalShadows shadows, Predicate<ItemId> allowed) {
        this.topology = topology;
        this.map = map;
        this.homes = homes;
        this.shadows = shadows;
        this.allowed = allowed;
    }

    boolean allows(ItemId item) {
        return allowed.test(item);
    }

    /** A guess is good enough to begin a fetch, but not to decide that none is needed. */
    CompletableFuture<Home> locate(ItemId item) {
        return map.locate(item)
                .thenCompose(home -> isFar(home) ? CompletableFuture.completedFuture(home) : map.refresh(item, 0));
    }

    boolean isKnownToBeNear(Key key) {
        return map.known(key.item()).filter(home -> !isFar(home)).isPresent();
    }

    boolean isFar(Home home) {
        return homes.tierOf(home.partition()) != Tier.LOCAL_HOME;
    }

    Optional<Region> regionOf(PartitionId home) {
        return topology.regionOf(home);
    }

    /** Returns whether requests of clients wait for this home. */
    boolean isBusy(PartitionId home) {
        return homes.depth(home) > 0;
    }

    /** Returns whether a migration has already brought a copy into this region. */
    boolean hasShadow(Key key) {
        return shadows.of(key).isPresent();
    }

    boolean isDown(PartitionId home) {
        return homes.isDown(home);
    }

    /** Reads an item at its home, past all caches. */
    CompletableFuture<ItemCopy> read(Key key) {
        return homes.readForCache(key);
    }

    /** Returns the names of a customer's first items in one partition, as far as they may be prefetched. Blocks for a round trip. */
    List<String> itemsOf(String customerId, PartitionId home, int limit) {
        return Objects.requireNonNull(homes.stores().get(home)).list(customerId, Optional.empty(), limit).stream()
                .map(PartitionStore.Listed::item)
                .filter(allowed)
                .map(ItemId::itemId)
                .toList();
    }
}
