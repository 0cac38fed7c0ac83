package io.foreshard.simulation;

import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.customers.CustomerRecord;
import io.foreshard.core.customers.CustomerStore;
import io.foreshard.core.customers.KeyCopy;
import io.foreshard.core.customers.KeyPosition;
import io.foreshard.core.customers.Transfer;
import io.foreshard.core.store.ChangeLogPage;
import io.foreshard.core.store.Fence;
import io.foreshard.core.store.ForgettingRules;
import io.foreshard.core.store.Horizon;
import io.foreshard.core.store.MoveMarker;
import io.foreshard.core.store.OwnerRecord;
import io.foreshard.core.store.OwnerRules;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.core.store.Role;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/** The part of a model store that keeps the records of customers, and serves their migrations. Thread-safe, by the store's lock. */
final class ModelCustomers implements CustomerStore {
    /** Model customers have few keys, so the simulation lowers this. */
    int keysPerPage = MAX_KEYS;

    final Map<String, Home> homes = new HashMap<>();

    private final ModelPartitionStore store;
    private final ModelChangeLog log;
    private final StoreRules rules;
    private final Map<String, Transfer> transfers = new HashMap<>();
    private final Map<String, Long> passes = new HashMap<>();
    private final Map<String, Long> fences = new HashMap<>();
    private final Set<Written> written = new HashSet<>();

    private record Written(ItemId item, long pass) {}

    ModelCustomers(ModelPartitionStore store, ModelChangeLog log, StoreRules rules) {
        this.store = store;
        this.log = log;
        this.rules = rules;
    }

    /** Returns whether the key inherits from a customer that is migrating from or to this store. */
    boolean isMigrating(ModelItem held) {
        return held.own().role() == Role.INHERIT
                && MoveMarker.of(store.customer(held.id.customerId())).isPresent();
    }

    void noteWrite(ItemId item) {
        Long pass = passes.get(item.customerId());
        if (pass != null && !rules.has(Bug.WRITE_DURING_COPY_UNNOTED)) {
            written.add(new Written(item, pass));
        }
    }

    /** Replaces the home, and removes what a migration has left beside it. */
    void set(String customerId, Optional<Home> home) {
        homes.compute(customerId, (id, before) -> home.orElse(null));
        transfers.remove(customerId);
        passes.remove(customerId);
        written.removeIf(one -> one.item().customerId().equals(customerId));
    }

    void removeFencesUpTo(long epoch) {
        fences.values().removeIf(fence -> fence <= epoch);
    }

    /** Returns a step that takes all of this back to its present state. */
    Runnable backUp() {
        List<Runnable> steps = List.of(backUp(homes), backUp(transfers), backUp(passes), backUp(fences));
        Set<Written> kept = Set.copyOf(written);
        return () -> {
            steps.forEach(Runnable::run);
            written.clear();
            written.addAll(kept);
        };
    }

    private static <T> Runnable backUp(Map<String, T> map) {
        Map<String, T> kept = Map.copyOf(map);
        return () -> {
            map.clear();
            map.putAll(kept);
        };
    }

    @Override
    public CustomerRecord record(String customerId) {
        synchronized (store) {
            long fence = Math.max(
                    fences.getOrDefault(customerId, 0L),
                    store.raiseHorizon(Horizon.NONE).moves());
            return new CustomerRecord(
                    store.customer(customerId),
                    Optional.ofNullable(transfers.get(customerId)),
                    passes.getOrDefault(customerId, 0L),
                    rules.has(Bug.CUSTOMER_HAS_NO_FENCE) ? 0 : fence,
                    store.rule());
        }
    }

    @Override
    public Swap swap(String customerId, CustomerRecord seen, CustomerRecord next, Work work) {
        synchronized (store) {
            CustomerRecord held = record(customerId);
            if (!held.equals(seen) && !rules.has(Bug.CUSTOMER_SWAPPED_UNCOMPARED)) {
                return new Swap(Status.OUTDATED, held, Optional.empty());
            }
            if (work instanceof Work.Install install
                    && install.keys().stream().anyMatch(key -> isClaimedHere(customerId, key))) {
                return new Swap(Status.CONFLICT, held, Optional.empty());
            }
            perform(customerId, work);
            replace(customerId, next);
            Optional<Keys> read =
                    work instanceof Work.Read wanted ? Optional.of(read(customerId, wanted.from())) : Optional.empty();
            return new Swap(Status.DONE, record(customerId), read);
        }
    }

    private void replace(String customerId, CustomerRecord next) {
        if (next.pass() == 0) {
            set(customerId, next.home());
        } else {
            homes.put(customerId, next.home().orElseThrow());
            passes.put(customerId, next.pass());
        }
        next.transfer().ifPresent(transfer -> transfers.put(customerId, transfer));
        fences.put(customerId, next.fence());
    }

    private boolean isClaimedHere(String customerId, KeyCopy key) {
        Role role = store.item(new ItemId(customerId, key.itemId())).own().role();
        return key.snapshot().isPresent() && role != Role.INHERIT && role != Role.RELEASED;
    }

    private void perform(String customerId, Work work) {
        Function<String, ModelItem> item = itemId -> store.item(new ItemId(customerId, itemId));
        switch (work) {
            case Work.Install install ->
                install.keys().forEach(key -> install(item.apply(key.itemId()), key, install.attempt()));
            case Work.Delete delete -> delete.itemIds().stream().map(item).forEach(held -> delete(held, delete));
            case Work.Gather gather ->
                gather.itemIds().stream()
                        .map(item)
                        .filter(held ->
                                held.own().role() == Role.OWNER && held.own().epoch() < gather.attempt())
                        .forEach(held -> held.becomeOwnedBy(fenced(held, gather.attempt())));
            case Work.None _, Work.Read _ -> {}
        }
    }

    private void install(ModelItem held, KeyCopy key, long attempt) {
        if (key.snapshot().isEmpty()) {
            if (!rules.has(Bug.KEYS_ELSEWHERE_NOT_SENT)) {
                held.becomeOwnedBy(OwnerRules.disowned(held.own(), held.version()));
            }
            return;
        }
        boolean isPinned = key.isPinned() && !rules.has(Bug.COPY_LOSES_PIN);
        OwnerRecord fresh = isPinned
                ? new OwnerRecord(Role.INHERIT, 0, ForgettingRules.PIN.fence(), true, false, Optional.empty())
                : OwnerRecord.NONE;
        held.becomeOwnedBy(held.own().fence().equals(Fence.NONE) ? fresh : fenced(held, attempt));
        held.replaceBy(key.snapshot().get());
    }

    private void delete(ModelItem held, Work.Delete delete) {
        boolean isRedirect = held.own().role() == Role.RELEASED && held.version() == 0;
        boolean isCopy = held.own().role() == Role.INHERIT && held.version() > 0;
        if (delete.withRedirects() && rules.has(Bug.TARGET_NOT_CLEARED)) {
            return;
        }
        if (isCopy && delete.raisesFloor() && !rules.has(Bug.OLD_COPY_RAISES_NO_FLOOR)) {
            var _ = store.raiseHorizon(new Horizon(0, 0, ForgettingRules.floorAfter(0, held.version())));
        }
        if (isCopy || (isRedirect && delete.withRedirects())) {
            held.delete();
            if (delete.withRedirects()) {
                held.becomeOwnedBy(
                        held.own().fence().equals(Fence.NONE) ? OwnerRecord.NONE : fenced(held, delete.attempt()));
            }
        }
    }

    private static OwnerRecord fenced(ModelItem held, long attempt) {
        return new OwnerRecord(
                Role.INHERIT,
                0,
                new Fence(Math.max(held.own().fence().epoch(), attempt), 1),
                true,
                false,
                Optional.empty());
    }

    @Override
    public Keys read(String customerId, KeyPosition from) {
        synchronized (store) {
            List<ItemId> left = listKnown(customerId, Optional.of(from.after()), PartitionStore.MAX_PAGE).stream()
                    .filter(item -> from.pass() == 0 || written.contains(new Written(item, from.pass())))
                    .toList();
            List<KeyCopy> keys = new ArrayList<>();
            long bytes = 0;
            for (ItemId item : left) {
                if (keys.size() == keysPerPage || bytes > MAX_BYTES) {
                    return new Keys(keys, Optional.of(keys.getLast().itemId()));
                }
                keys.add(copyOf(store.item(item), from));
                bytes += keys.getLast().bytes();
            }
            return new Keys(keys, Optional.empty());
        }
    }

    private KeyCopy copyOf(ModelItem held, KeyPosition from) {
        boolean isCached = held.tracked() > 0 && held.own().role() == Role.INHERIT && !rules.has(Bug.COPY_LOGS_NOTHING);
        if (from.pass() == 0 && isCached && passes.containsKey(held.id.customerId())) {
            log.append(ChangeLogPage.Kind.FREEZE, held.id, held.effective().epoch(), held.version());
        }
        return KeyCopy.of(
                        held.id.itemId(), held.own().role(), !held.own().fence().equals(Fence.NONE), held.snapshot())
                .orElseThrow();
    }

    @Override
    public List<ItemId> listKnown(String customerId, Optional<String> afterItemId, int limit) {
        return store.listKnown(customerId, afterItemId, limit);
    }
}
