package io.foreshard.sidecar.routing;

import static java.util.Objects.requireNonNull;

import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.access.Routing;
import io.foreshard.core.store.ItemValue;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.core.store.PartitionStore.Listed;
import io.foreshard.core.store.Role;
import io.foreshard.core.store.StoreException;
import io.foreshard.runtime.Callbacks;
import io.foreshard.runtime.DaemonThreads;
import io.foreshard.sidecar.items.ItemCopy;
import io.foreshard.sidecar.items.Key;
import io.foreshard.sidecar.memory.ByteBudget;
import io.foreshard.sidecar.resp.Reply;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lists items. They may live in any partition, so every partition is asked, by a few threads of their own: a listing must not delay reads. Every item that
 * exists throughout a listing is in it; one that is written or deleted meanwhile may or may not be. Thread-safe; nothing blocks the caller; results fail with
 * {@link HomeException}.
 */
public final class Listings implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(Listings.class);

    /** Of one customer in one partition; those of a larger one cannot be listed. */
    private static final int MAX_ITEMS = 100_000;

    /** A search through all customers looks at so many records of a partition at most, those of deleted keys included. */
    private static final int MAX_SEARCHED = 200_000;

    /** Of one partition in such a search. Each match is read at its home, since the partition also lists what has expired. */
    private static final int MAX_MATCHES = 10_000;

    /** What a listed item takes on the heap besides its name. */
    private static final int LISTED_BYTES = 160;

    private static final String DOWN = "it has not answered recently";
    private static final int THREADS = 4;
    private static final int QUEUED = 1_000;
    private static final int PAGE = 5_000;
    private static final int READS_AT_ONCE = 200;

    /** Of the roles under which a store lists an item, those of one that does not own it, or not any more. */
    private static final Set<Role> COPIES = Set.of(Role.SHADOW, Role.RELEASED);

    private final Map<PartitionId, ? extends PartitionStore> stores;
    private final HomeRouter homes;
    private final Set<String> tableGroups;
    private final ExecutorService threads = DaemonThreads.boundedPool("listing", THREADS, QUEUED);

    /** The other threads may all be waiting for a silent partition. */
    private final ExecutorService nearbyThreads = DaemonThreads.boundedPool("listing-nearby", THREADS, QUEUED);

    /** No customer has this item, so its owner is the customer's home. */
    private final String unwrittenItem = UUID.randomUUID().toString();

    /** @param tableGroups whose rows are items too, but no keys */
    public Listings(Map<PartitionId, ? extends PartitionStore> stores, HomeRouter homes, Set<String> tableGroups) {
        this.stores = stores;
        this.homes = homes;
        this.tableGroups = Set.copyOf(tableGroups);
    }

    /** The wanted items of some customers. If a partition fails or is silent, customers of this region are listed by their homes alone. */
    public CompletableFuture<Set<ItemId>> itemsOf(Set<String> customers, Predicate<ItemId> wanted) {
        CompletableFuture<Set<ItemId>> everywhere = listEverywhere(customers, wanted);
        CompletableFuture<Set<ItemId>> answer = everywhere
                .handle((items, failure) -> failure == null)
                .completeOnTimeout(false, MissedMoves.TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .thenCompose(isListed -> isListed
                        ? everywhere
                        : listNearby(customers, wanted).exceptionallyCompose(failure -> {
                            LOG.debug("the customer cannot be listed within this region", failure);
                            return everywhere;
                        }));
        Callbacks.onSuccess(everywhere, answer::complete);
        return answer;
    }

    private CompletableFuture<Set<ItemId>> listNearby(Set<String> customers, Predicate<ItemId> wanted) {
        CompletableFuture<Set<ItemId>> all = CompletableFuture.completedFuture(new TreeSet<>());
        for (String customer : customers) {
            all = all.thenCompose(found -> homes.map()
                    .ownedHere(new ItemId(customer, unwrittenItem), Duration.ZERO)
                    .thenApply(home ->
                            home.orElseThrow(() -> HomeException.refused("the customer's home is not in this region")))
                    .thenComposeAsync(
                            home -> addKnown(requireNonNull(stores.get(home.partition())), customer, wanted, found),
                            nearbyThreads));
        }
        return all;
    }

    /** A customer's home has a record of every item that the customer has ever had. Those that it does not hold are looked up at their own homes. */
    private CompletableFuture<Set<ItemId>> addKnown(
            PartitionStore home, String customer, Predicate<ItemId> wanted, Set<ItemId> found) {

        list(home, customer).stream()
                .filter(listed -> !COPIES.contains(listed.role()))
                .map(Listed::item)
                .filter(wanted)
                .forEach(found::add);
        List<Key> others = allPages(after -> home.listKnown(customer, after, PAGE), item -> item).stream()
                .filter(item -> wanted.test(item) && !found.contains(item))
                .map(Key::of)
                .toList();
        return addHolding(others, 0, value -> true, found);
    }

    private CompletableFuture<Set<ItemId>> listEverywhere(Set<String> customers, Predicate<ItemId> wanted) {
        return askAll(
                store -> customers.stream()
                        .flatMap(customer -> list(store, customer).stream())
                        .filter(listed -> wanted.test(listed.item()))
                        .toList(),
                listed -> !COPIES.contains(listed.role()));
    }

    /** The wanted items of all customers, if the partitions are small enough for that. */
    public CompletableFuture<Set<ItemId>> search(Predicate<ItemId> wanted) {
        return askAll(
                store -> search(store, item -> !tableGroups.contains(item.itemId()) && wanted.test(item)),
                listed -> false);
    }

    /**
     * An item that moves between two answers may be listed as a copy by both partitions, so what is not certain to exist is looked up at its home.
     *
     * @param isCertain whether an entry proves that its item exists
     */
    private CompletableFuture<Set<ItemId>> askAll(
            Function<PartitionStore, List<Listed>> question, Predicate<Listed> isCertain) {
        for (PartitionStore store : stores.values()) {
            if (homes.isDown(store.id())) {
                return CompletableFuture.failedFuture(unavailable(store, DOWN));
            }
        }
        ByteBudget.Holding memory = homes.loaded().newHolding();
        List<CompletableFuture<List<Listed>>> parts = stores.values().stream()
                .map(store -> ask(store, question).thenApply(listed -> charged(listed, memory)))
                .toList();
        CompletableFuture<Set<ItemId>> all = allUnlessOneFails(parts).thenCompose(done -> {
            Set<ItemId> found = new TreeSet<>();
            Set<ItemId> doubtful = new TreeSet<>();
            parts.forEach(part ->
                    part.join().forEach(listed -> (isCertain.test(listed) ? found : doubtful).add(listed.item())));
            return addHolding(
                    doubtful.stream()
                            .filter(item -> !found.contains(item))
                            .map(Key::of)
                            .toList(),
                    0,
                    value -> true,
                    found);
        });
        Callbacks.whenDone(
                CompletableFuture.allOf(all, CompletableFuture.allOf(parts.toArray(new CompletableFuture<?>[0]))),
                (done, failure) -> memory.release());
        return all;
    }

    /** The answers of near partitions stay in memory until the farthest has answered. */
    private static List<Listed> charged(List<Listed> listed, ByteBudget.Holding memory) {
        long bytes = listed.stream()
                .mapToLong(one -> LISTED_BYTES
                        + one.item().customerId().length()
                        + one.item().itemId().length())
                .sum();
        if (!memory.add(bytes)) {
            throw HomeException.noRoom();
        }
        return listed;
    }

    /** The questions to healthy partitions may be queued behind calls to one that is down. */
    private static CompletableFuture<Void> allUnlessOneFails(List<CompletableFuture<List<Listed>>> parts) {
        CompletableFuture<Void> all = CompletableFuture.allOf(parts.toArray(new CompletableFuture<?>[0]));
        parts.forEach(part -> Callbacks.whenDone(part, (listed, failure) -> {
            if (failure != null) {
                all.completeExceptionally(failure);
            }
        }));
        return all;
    }

    /** Those of the items that hold such a value. Each is read at its home. */
    public CompletableFuture<Set<ItemId>> holding(List<ItemId> items, Predicate<ItemValue> wanted) {
        return addHolding(items.stream().map(Key::of).toList(), 0, wanted, new TreeSet<>());
    }

    private CompletableFuture<Set<ItemId>> addHolding(
            List<Key> doubtful, int from, Predicate<ItemValue> wanted, Set<ItemId> found) {
        if (from >= doubtful.size()) {
            return CompletableFuture.completedFuture(found);
        }
        List<CompletableFuture<ItemCopy>> reads =
                homes.read(doubtful.subList(from, Math.min(doubtful.size(), from + READS_AT_ONCE)));
        return CompletableFuture.allOf(reads.toArray(new CompletableFuture<?>[0]))
                .thenCompose(done -> {
                    reads.stream()
                            .map(CompletableFuture::join)
                            .filter(copy -> copy.value() != null && wanted.test(copy.value()))
                            .forEach(copy -> found.add(copy.key().item()));
                    return addHolding(doubtful, from + READS_AT_ONCE, wanted, found);
                });
    }

    private CompletableFuture<List<Listed>> ask(PartitionStore store, Function<PartitionStore, List<Listed>> question) {
        try {
            return homes.reachability(store.id())
                    .whileUp(() -> CompletableFuture.supplyAsync(() -> answer(store, question), threads))
                    .exceptionallyCompose(failure -> CompletableFuture.failedFuture(
                            failure instanceof StoreException ? unavailable(store, DOWN) : failure));
        } catch (RejectedExecutionException e) {
            return CompletableFuture.failedFuture(new HomeException(
                    Routing.Reason.OVERLOADED, "OVERLOADED " + QUEUED + " listings are waiting already; try again"));
        }
    }

    private static List<Listed> answer(PartitionStore store, Function<PartitionStore, List<Listed>> question) {
        try {
            return question.apply(store);
        } catch (StoreException e) {
            LOG.warn("partition '{}' failed to list items: {}", store.id(), e.getMessage());
            throw unavailable(store, "see the sidecar's log");
        }
    }

    private static List<Listed> list(PartitionStore store, String customerId) {
        return allPages(after -> store.list(customerId, after, PAGE), Listed::item);
    }

    private static <T> List<T> allPages(Function<Optional<String>, List<T>> pageAfter, Function<T, ItemId> itemOf) {
        List<T> items = new ArrayList<>();
        Optional<String> after = Optional.empty();
        while (items.size() <= MAX_ITEMS) {
            List<T> page = pageAfter.apply(after);
            items.addAll(page);
            if (page.size() < PAGE) {
                return items;
            }
            after = Optional.of(itemOf.apply(page.get(PAGE - 1)).itemId());
        }
        throw tooMany("a customer with more than " + MAX_ITEMS + " items cannot be listed");
    }

    private static List<Listed> search(PartitionStore store, Predicate<ItemId> wanted) {
        List<Listed> matches = new ArrayList<>();
        String cursor = PartitionStore.ItemPage.START;
        for (int searched = 0; searched < MAX_SEARCHED; searched += PAGE) {
            PartitionStore.ItemPage page = store.listAll(cursor, PAGE);
            page.items().stream().filter(listed -> wanted.test(listed.item())).forEach(matches::add);
            if (matches.size() > MAX_MATCHES) {
                break;
            }
            if (page.isLast()) {
                return matches;
            }
            cursor = page.next();
        }
        throw tooMany("a pattern that names no customer is limited to " + MAX_SEARCHED + " records and " + MAX_MATCHES
                + " matches per partition; name a customer, as in cust42:*");
    }

    private static HomeException tooMany(String why) {
        return new HomeException(Routing.Reason.BROKEN, Reply.Failure.UNSUPPORTED + why);
    }

    private static HomeException unavailable(PartitionStore store, String why) {
        return new HomeException(
                Routing.Reason.UNREACHABLE,
                "UNAVAILABLE partition '" + store.id() + "' may hold some of the items and is not available; " + why);
    }

    @Override
    public void close() {
        threads.shutdownNow();
        nearbyThreads.shutdownNow();
    }
}
