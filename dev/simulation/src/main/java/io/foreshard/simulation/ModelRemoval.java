package io.foreshard.simulation;

import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.store.ChangeLogPage;
import io.foreshard.core.store.ForgettingRules;
import io.foreshard.core.store.Horizon;
import io.foreshard.core.store.OwnerRecord;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.core.store.RecordRemoval;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The part of a model store that serves retirements. Thread-safe, by the store's lock. */
record ModelRemoval(
        ModelPartitionStore store,
        Map<ItemId, ModelItem> items,
        Map<String, Home> customers,
        ModelChangeLog log,
        InstantSource clock,
        StoreRules rules)
        implements RecordRemoval {
    @Override
    public Horizon raiseHorizon(Horizon atLeast) {
        return store.raiseHorizon(atLeast);
    }

    /** Looks at all records in one call. */
    @Override
    public Page search(String cursor, int limit, Duration forgetAfter) {
        synchronized (store) {
            Horizon horizon = rules.has(Bug.FENCE_REMOVED_ABOVE_HORIZON)
                    ? new Horizon(Long.MAX_VALUE, 0, 0)
                    : raiseHorizon(Horizon.NONE);
            List<ItemId> keys = new ArrayList<>();
            int removed = 0;
            for (ModelItem held : items.values()) {
                if (ModelRows.isOf(held.id)) {
                    continue;
                }
                if (horizon.replaces(held.own(), held.version())) {
                    held.becomeOwnedBy(OwnerRecord.NONE);
                    removed++;
                } else if (ForgettingRules.needsRetirement(held.own(), held.version(), held.content())
                        && held.sinceEnd(clock.millis()).compareTo(forgetAfter) >= 0) {
                    keys.add(held.id);
                }
            }
            return new Page(keys.stream().sorted().toList(), emptyCustomers(), removed, PartitionStore.ItemPage.END);
        }
    }

    private List<String> emptyCustomers() {
        return customers.entrySet().stream()
                .filter(one -> one.getValue().partition().equals(store.id()))
                .map(Map.Entry::getKey)
                .filter(customerId -> store.listKnown(customerId).isEmpty())
                .sorted()
                .toList();
    }

    @Override
    public void forgetItems(List<ItemId> ended, long epoch) {
        synchronized (store) {
            if (raiseHorizon(Horizon.NONE).refusesChange(epoch) && !rules.has(Bug.LATE_FORGETTING_OBEYED)) {
                return;
            }
            for (ItemId item : ended) {
                ModelItem held = store.item(item);
                ForgettingRules.retired(held.own(), held.version(), epoch).ifPresent(left -> {
                    held.delete();
                    held.becomeOwnedBy(left);
                });
            }
        }
    }

    @Override
    public void forgetCustomers(List<String> customerIds, long epoch) {
        synchronized (store) {
            if (raiseHorizon(Horizon.NONE).refusesChange(epoch)) {
                return;
            }
            for (String customerId : customerIds) {
                Optional.ofNullable(customers.get(customerId))
                        .filter(home -> home.epoch() <= epoch)
                        .ifPresent(home -> forget(customerId, home));
            }
        }
    }

    private void forget(String customerId, Home home) {
        customers.remove(customerId);
        for (ItemId item : store.listKnown(customerId)) {
            log.append(
                    ChangeLogPage.Kind.FREEZE,
                    item,
                    home.epoch(),
                    store.item(item).version());
        }
    }
}
