package io.foreshard.controlplane.shardmap;

import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.runtime.Callbacks;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/** The calls that wait until an item has another home. Thread-safe. */
final class AwaitedHomes {

    private final Map<ItemId, Set<Awaited>> byItem = new ConcurrentHashMap<>();

    private record Awaited(long minEpoch, Supplier<Optional<Home>> known, CompletableFuture<Home> home) {

        void look() {
            known.get().ifPresent(this::saw);
        }

        void saw(Home now) {
            if (now.epoch() >= minEpoch) {
                home.complete(now);
            }
        }
    }

    /**
     * Forgotten once it is complete.
     *
     * @param known what the map names, as far as it is known
     */
    CompletableFuture<Home> add(ItemId item, long minEpoch, Supplier<Optional<Home>> known) {
        Awaited awaited = new Awaited(minEpoch, known, new CompletableFuture<>());
        byItem.compute(item, (id, others) -> {
            Set<Awaited> all = others == null ? ConcurrentHashMap.newKeySet() : others;
            all.add(awaited);
            return all;
        });
        Callbacks.whenDone(awaited.home(), (home, failure) -> forget(item, awaited));
        // It may have changed a moment ago.
        awaited.look();
        return awaited.home();
    }

    private void forget(ItemId item, Awaited awaited) {
        byItem.computeIfPresent(item, (id, all) -> {
            all.remove(awaited);
            return all.isEmpty() ? null : all;
        });
    }

    void changed(ShardMapChange change) {
        if (change instanceof ShardMapChange.OfItem item && item.entry().isPresent()) {
            Home home = item.entry().get().home();
            byItem.getOrDefault(item.item(), Set.of()).forEach(awaited -> awaited.saw(home));
        } else if (change instanceof ShardMapChange.OfCustomer customer) {
            byItem.forEach((item, all) -> {
                if (item.customerId().equals(customer.customerId())) {
                    all.forEach(Awaited::look);
                }
            });
        }
    }
}
