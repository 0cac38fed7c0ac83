package io.foreshard.sidecar.prefetch;

import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.Region;
import io.foreshard.core.Topology;
import io.foreshard.sidecar.items.HomeMap;
import io.foreshard.sidecar.items.Homes;
import io.foreshard.sidecar.items.Key;
import io.foreshard.sidecar.items.Shadows;
import io.foreshard.sidecar.items.Tier;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/** Answers where an item would be prefetched from, and whether it may and need be. Thread-safe; nothing blocks. */
public final class PrefetchHomes {

    private final Topology topology;
    private final HomeMap map;
    private final Homes homes;
    private final Shadows shadows;
    private final Predicate<ItemId> allowed;

    /** @param allowed whether policies and the control group allow to prefetch an item */
    public PrefetchHomes(Topology topology, HomeMap map, Homes homes, Shadows shadows, Predicate<ItemId> allowed) {
        this.topology = topology;
        this.map = map;
        this.homes = homes;
        this.shadows = shadows;
        this.allowed = allowed;
    }

    boolean allows(ItemId item) {
        return allowed.test(item);
    }

    CompletableFuture<Home> locate(ItemId item) {
        return map.locate(item);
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
}
