package io.foreshard.operations.steps;

import com.google.common.base.Suppliers;
import com.google.common.collect.Maps;
import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.homes.ErasureRegister;
import io.foreshard.controlplane.members.UnconvertedItems;
import io.foreshard.controlplane.shardmap.ShardMap;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.access.ItemVersion;
import io.foreshard.core.keys.FormerItems;
import io.foreshard.core.policy.AllowedHomes;
import io.foreshard.core.policy.PolicySet;
import io.foreshard.core.store.ItemSnapshot;
import io.foreshard.core.store.Mutation;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.core.store.ReadOutcome;
import io.foreshard.core.store.Role;
import io.foreshard.core.store.StoreCommand;
import io.foreshard.core.store.StoreException;
import io.foreshard.core.store.WriteOutcome;
import io.foreshard.operations.OperationException;
import io.foreshard.operations.Servers;
import io.foreshard.operations.actions.KnownPolicies;
import io.foreshard.partitions.AsyncPartitionStore;
import io.foreshard.partitions.BusyRetry;
import io.foreshard.partitions.OwnerRecords;
import io.foreshard.runtime.Backoff;
import io.foreshard.runtime.DaemonThreads;
import io.foreshard.runtime.VisibleText;
import io.foreshard.workflows.erasure.CustomerErasure;
import io.foreshard.workflows.erasure.ErasurePlan;
import io.foreshard.workflows.homes.CustomerAssignments;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.LongStream;

/**
 * Moves every key from its former item to its present one, while the sidecars refuse these keys. It needs neither an executor nor a sidecar.
 *
 * <p>A key is first written, and then deleted at its former home. A run that follows a killed one therefore either writes the same value again, or finds
 * none. The write is conditional on a version from before the value was read, so a run that was paused cannot overwrite what a client has written since a
 * later run has ended. For one call of {@link #run}, which blocks.
 */
final class KeyConversion {

    /** Each key takes several round trips to other regions, and its value is in memory meanwhile. */
    private static final int THREADS = 16;

    private static final BusyRetry RETRY =
            new BusyRetry(12, Backoff.doubling(Duration.ofMillis(20), Duration.ofSeconds(2)));

    private static final Set<Role> HOME_ROLES = Set.of(Role.OWNER, Role.FROZEN, Role.PREPARED);

    private final EtcdClient etcd;
    private final ShardMap map;
    private final Map<PartitionId, AsyncPartitionStore> stores;
    private final FormerItems former;
    private final AllowedHomes allowed;
    private final Supplier<PolicySet> policies;
    private final CustomerAssignments assignments;
    private final AtomicLong converted = new AtomicLong();
    private final LongStream.Builder unconverted = LongStream.builder();

    /** @param left the keys that have a value, and of which too little is stored to find their customers */
    record Outcome(long keys, UnconvertedItems left) {}

    KeyConversion(Servers servers, Map<PartitionId, AsyncPartitionStore> stores, FormerItems former) {
        this.etcd = servers.etcd();
        this.map = new ShardMap(etcd);
        this.stores = stores;
        this.former = former;
        this.allowed = new AllowedHomes(servers.topology());
        this.policies =
                Suppliers.memoize(() -> new KnownPolicies(servers).read().toPolicySet());
        this.assignments = new CustomerAssignments(etcd, stores);
    }

    /** A store keeps a record of every item that has left it, so none is missed by moving. */
    Outcome run() {
        List<OwnerRecords> records = stores.values().stream()
                .flatMap(store -> store.records(Optional.empty()).stream())
                .toList();
        Set<String> seen = new HashSet<>();
        ExecutorService threads = Executors.newFixedThreadPool(THREADS, DaemonThreads.named("key-conversion"));
        try {
            records.forEach(store -> store.forEachPage(page -> {
                Map<String, Set<ItemId>> affected = affected(page, store, records, seen);
                affected.entrySet().stream()
                        .map(one -> CompletableFuture.runAsync(() -> convert(one.getKey(), one.getValue()), threads))
                        .toList()
                        .forEach(AsyncPartitionStore::join);
            }));
        } finally {
            var _ = threads.shutdownNow();
        }
        return new Outcome(converted.get(), new UnconvertedItems(unconverted.build()));
    }

    /** Returns the customers of a page that have an item to convert, each with all its items in all stores. */
    private Map<String, Set<ItemId>> affected(
            List<String> page, OwnerRecords store, List<OwnerRecords> all, Set<String> seen) {
        List<String> suspects = page.stream().filter(FormerItems::mayBelongTo).toList();
        List<String> found = new ArrayList<>();
        itemsOf(suspects, List.of(store)).forEach((customerId, items) -> {
            if (items.stream().anyMatch(this::needsLook) && seen.add(customerId)) {
                found.add(customerId);
            }
        });
        return itemsOf(found, all);
    }

    private static Map<String, Set<ItemId>> itemsOf(List<String> customers, List<OwnerRecords> records) {
        Map<String, Set<ItemId>> items = new TreeMap<>();
        for (OwnerRecords store : customers.isEmpty() ? List.<OwnerRecords>of() : records) {
            store.read(Maps.toMap(customers, customerId -> Set.of()))
                    .forEach((customerId, held) -> items.computeIfAbsent(customerId, id -> new TreeSet<>())
                            .addAll(held.items().keySet()));
        }
        return items;
    }

    private boolean needsLook(ItemId item) {
        return former.successorOf(item).map(next -> !next.equals(item)).orElse(true);
    }

    private void convert(String customerId, Set<ItemId> items) {
        try {
            boolean isShared = false;
            boolean hasCopiesLeft = false;
            for (ItemId item : items) {
                Optional<ItemId> next = former.successorOf(item);
                if (next.isEmpty()
                        && RETRY.get(() -> valueOf(item, homeOf(item))).isPresent()) {
                    leave(item);
                }
                if (next.isEmpty() || next.get().equals(item)) {
                    isShared = true;
                } else {
                    hasCopiesLeft |= !RETRY.get(() -> move(item, next.get()));
                }
            }
            if (hasCopiesLeft
                    || (!isShared && map.homeOfCustomer(customerId).partition().equals(ErasureRegister.CLOSED))) {
                erase(customerId, isShared);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw OperationException.unavailable("interrupted; run foreshard init again", e);
        }
    }

    private synchronized void leave(ItemId item) {
        unconverted.add(UnconvertedItems.hash(item));
    }

    /** Returns whether no store has the former item's value any more. */
    private boolean move(ItemId item, ItemId next) {
        Home target = homeOf(next);
        boolean isErased = target.partition().equals(ErasureRegister.CLOSED);
        long targetVersion = isErased ? 0 : versionAt(next, target);
        Home source = homeOf(item);
        Optional<ItemSnapshot> held = valueOf(item, source);
        if (held.isPresent()) {
            if (!isErased) {
                copy(held.get(), source, next, target, targetVersion);
            }
            WriteOutcome deletion = write(item, source, held.get().version(), new Mutation.Delete(false));
            if (deletion instanceof WriteOutcome.Accepted done
                    && done.reply() instanceof Mutation.Reply.NotPerformed
                    && valueOf(item, source).isPresent()) {
                throw busy(item, "it has changed");
            }
            converted.incrementAndGet();
        }
        return stores.values().stream().allMatch(store -> deleteOldCopy(store, item));
    }

    private void copy(ItemSnapshot held, Home source, ItemId next, Home target, long targetVersion) {
        Optional<PartitionId> instead = policies.get()
                .of(next)
                .filter(policy -> !allowed.allows(policy, target.partition()))
                .map(allowed::of)
                .flatMap(homes -> homes.contains(source.partition())
                        ? Optional.of(source.partition())
                        : homes.stream().findFirst());
        // An item with a home of its own does not follow its customer. The executors move it.
        if (instead.isPresent() && map.homeOfCustomer(next.customerId()).equals(target)) {
            var _ = assignments.handOver(next.customerId(), instead.get(), "init-" + UUID.randomUUID());
            throw busy(next, "a policy forbids the home of its customer");
        }
        Mutation.Expiry expiry = held.expiresAtMillis().isPresent()
                ? new Mutation.Expiry.At(held.expiresAtMillis().getAsLong())
                : new Mutation.Expiry.Never();
        Mutation put = new Mutation.Put(held.value().orElseThrow(), expiry, Mutation.Condition.ALWAYS, false);
        WriteOutcome outcome = write(next, target, targetVersion, put);
        if (!(outcome instanceof WriteOutcome.Accepted done && done.reply() instanceof Mutation.Reply.Done)) {
            throw busy(next, "its home has answered " + outcome);
        }
    }

    private long versionAt(ItemId item, Home home) {
        if (store(home).read(item, home.epoch()) instanceof ReadOutcome.Answered answered) {
            return answered.version();
        }
        assignments.completeAll();
        throw busy(item, "its home is changing");
    }

    /** A move that is committed may not have sent its last copy yet. A closed item is being erased, by an operator or by an earlier run that had copied it. */
    private Optional<ItemSnapshot> valueOf(ItemId item, Home home) {
        if (home.partition().equals(ErasureRegister.CLOSED)) {
            return Optional.empty();
        }
        PartitionStore.Held held = store(home).inspect(item);
        if (!HOME_ROLES.contains(held.effective().role())) {
            assignments.completeAll();
            held = stores.values().stream()
                    .map(store -> store.inspect(item))
                    .filter(other -> other.effective().role() == Role.FROZEN)
                    .findFirst()
                    .orElseThrow(() -> busy(item, "its home does not have it"));
        }
        return liveValue(held);
    }

    /** A value that has expired is left to its home's sweep. */
    private static Optional<ItemSnapshot> liveValue(PartitionStore.Held held) {
        return held.snapshot()
                .filter(copy -> copy.value().isPresent()
                        && copy.expiresAtMillis().orElse(Long.MAX_VALUE) > System.currentTimeMillis());
    }

    /** Returns whether the store has no value of the item now. */
    private static boolean deleteOldCopy(PartitionStore store, ItemId item) {
        PartitionStore.Held held = store.inspect(item);
        if (held.own().role() == Role.RELEASED && held.snapshot().isPresent()) {
            var _ = store.execute(
                    item, new StoreCommand.DeleteReleased(held.own().fence()));
            held = store.inspect(item);
        }
        return liveValue(held).isEmpty();
    }

    /** Only an erasure ends a move without an executor. Unlike a deletion, it leaves the former customer's id in etcd for ever. */
    private void erase(String customerId, boolean isShared) throws InterruptedException {
        ErasurePlan plan = ErasurePlan.of(customerId, etcd, stores);
        if (isShared || !plan.scope().groups().isEmpty()) {
            throw OperationException.refused("customer " + VisibleText.of(customerId)
                    + " is being moved or erased; run foreshard init again when that has ended");
        }
        CustomerErasure erasure = CustomerErasure.begin(plan, etcd, stores, Instant.now());
        erasure.closeStores();
        var unusedData = erasure.eraseData();
        var unusedKeys = erasure.removeKeys();
        erasure.openStores();
        erasure.finish();
    }

    private WriteOutcome write(ItemId item, Home home, long version, Mutation change) {
        Mutation conditional = new Mutation.IfVersion(new ItemVersion(home.epoch(), version), change);
        return store(home).apply(item, home.epoch(), conditional);
    }

    private Home homeOf(ItemId item) {
        return map.locate(item).home();
    }

    private AsyncPartitionStore store(Home home) {
        return Optional.ofNullable(stores.get(home.partition()))
                .orElseThrow(() -> OperationException.refused(
                        "partition " + home.partition() + " is the home of a key, and cannot be used"));
    }

    private static StoreException busy(ItemId item, String why) {
        return new StoreException(
                StoreException.Code.OVERLOADED,
                "a key of customer " + VisibleText.of(item.customerId()) + " was not converted, because " + why
                        + "; run foreshard init again",
                null);
    }
}
