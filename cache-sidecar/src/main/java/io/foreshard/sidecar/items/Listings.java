package io.foreshard.sidecar.items;

import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.access.Routing;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.core.store.PartitionStore.Listed;
import io.foreshard.core.store.Role;
import io.foreshard.core.store.StoreException;
import io.foreshard.runtime.DaemonThreads;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lists a customer's items. They may live in several partitions, so every partition is asked, by a few threads of their own: a listing
 * must not delay reads. Thread-safe; nothing blocks the caller; results fail with
 * {@link HomeException}.
 */
public final class Listings implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(Listings.class);

    /** Of one customer; those of a larger one cannot be listed. */
    private static final int MAX_ITEMS = 100_000;

    private static final int THREADS = 4;
    private static final int QUEUED = 1_000;
    private static final int PAGE = 5_000;

    /** Of the roles under which a store lists an item, those of one that does not own it, or not any more. */
    private static final Set<Role> COPIES = Set.of(Role.SHADOW, Role.RELEASED);

    private final Map<PartitionId, ? extends PartitionStore> stores;
    private final Predicate<PartitionId> isDown;
    private final ExecutorService threads = DaemonThreads.boundedPool("listing", THREADS, QUEUED);

    /** @param isDown whether a partition is known not to answer: then it is not waited for */
    public Listings(Map<PartitionId, ? extends PartitionStore> stores, Predicate<PartitionId> isDown) {
        this.stores = stores;
        this.isDown = isDown;
    }

    /** Every item that exists throughout is there, once; one that is written, deleted or moved meanwhile may or may not be. */
    public CompletableFuture<Set<ItemId>> itemsOf(String customerId) {
        List<CompletableFuture<List<ItemId>>> parts =
                stores.values().stream().map(store -> ask(store, customerId)).toList();
        return CompletableFuture.allOf(parts.toArray(new CompletableFuture<?>[0]))
                .thenApply(done -> {
                    Set<ItemId> all = new TreeSet<>();
                    parts.forEach(part -> all.addAll(part.join()));
                    return all;
                });
    }

    private CompletableFuture<List<ItemId>> ask(PartitionStore store, String customerId) {
        if (isDown.test(store.id())) {
            return CompletableFuture.failedFuture(unavailable(store, "it has not answered recently"));
        }
        try {
            return CompletableFuture.supplyAsync(() -> list(store, customerId), threads);
        } catch (RejectedExecutionException e) {
            return CompletableFuture.failedFuture(new HomeException(
                    Routing.Reason.OVERLOADED, "OVERLOADED " + QUEUED + " listings are waiting already; try again"));
        }
    }

    private static List<ItemId> list(PartitionStore store, String customerId) {
        List<ItemId> items = new ArrayList<>();
        Optional<String> after = Optional.empty();
        try {
            while (true) {
                List<Listed> page = store.list(customerId, after, PAGE);
                page.stream()
                        .filter(listed -> !COPIES.contains(listed.role()))
                        .forEach(listed -> items.add(listed.item()));
                if (page.size() < PAGE) {
                    return items;
                }
                if (items.size() > MAX_ITEMS) {
                    throw new HomeException(
                            Routing.Reason.BROKEN,
                            "ERR customer '" + customerId + "' has more than " + MAX_ITEMS
                                    + " items: too many to list");
                }
                after = Optional.of(page.get(PAGE - 1).item().itemId());
            }
        } catch (StoreException e) {
            LOG.warn("partition '{}' failed to list items: {}", store.id(), e.getMessage());
            throw unavailable(store, "see the sidecar's log");
        }
    }

    private static HomeException unavailable(PartitionStore store, String why) {
        return new HomeException(
                Routing.Reason.UNREACHABLE,
                "UNAVAILABLE partition '" + store.id() + "' may hold some of the items and is not available; " + why);
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
