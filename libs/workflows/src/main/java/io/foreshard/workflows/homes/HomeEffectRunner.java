package io.foreshard.workflows.homes;

import com.google.common.collect.Lists;
import io.foreshard.controlplane.homes.Reservations;
import io.foreshard.controlplane.shardmap.ShardMap;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.homes.HomeChange;
import io.foreshard.core.homes.HomeEffect;
import io.foreshard.core.homes.HomeSignal;
import io.foreshard.core.homes.HomeSignal.Answered;
import io.foreshard.core.homes.Reservation;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.core.store.StoreException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

/** Performs effects on etcd and the stores, and returns the answers as signals. It decides nothing. Thread-safe; calls block. */
record HomeEffectRunner(Reservations reservations, Map<PartitionId, ? extends PartitionStore> stores) {

    /**
     * Performs the effects of these changes, in one round trip where the server has a call for many customers.
     *
     * @param changes at least one; their effects are all of one kind
     * @return the answers, in the same order
     */
    List<HomeSignal> perform(List<HomeChange> changes) {
        List<HomeEffect> effects = changes.stream().map(HomeChange::effect).toList();
        HomeEffect first = effects.get(0);
        if (first instanceof HomeEffect.Look) {
            return reservations.look(as(HomeEffect.Look.class, effects));
        }
        if (first instanceof HomeEffect.Reserve) {
            return reservations.reserve(as(HomeEffect.Reserve.class, effects));
        }
        if (first instanceof HomeEffect.End) {
            return reservations.end(as(HomeEffect.End.class, effects));
        }
        if (first instanceof HomeEffect.Assign) {
            return assign(changes);
        }
        return IntStream.range(0, changes.size())
                .mapToObj(i -> performAlone(changes.get(i).customerId(), effects.get(i)))
                .toList();
    }

    private static <E extends HomeEffect> List<E> as(Class<E> kind, List<HomeEffect> effects) {
        return effects.stream().map(kind::cast).toList();
    }

    private List<HomeSignal> assign(List<HomeChange> changes) {
        Map<PartitionId, Map<String, Home>> byStore = new HashMap<>();
        for (HomeChange change : changes) {
            HomeEffect.Assign assign = (HomeEffect.Assign) change.effect();
            byStore.computeIfAbsent(assign.store(), id -> new HashMap<>()).put(change.customerId(), assign.next());
        }
        Set<String> assigned = new HashSet<>();
        byStore.forEach((id, homes) -> assigned.addAll(store(id).assignCustomers(homes)));
        return changes.stream()
                .<HomeSignal>map(change -> new Answered(assigned.contains(change.customerId())))
                .toList();
    }

    private HomeSignal performAlone(String customerId, HomeEffect effect) {
        if (effect instanceof HomeEffect.AtStore atStore) {
            return performAt(store(atStore.store()), customerId, atStore);
        }
        if (effect instanceof HomeEffect.ReadEntries) {
            return new HomeSignal.Entries(new ShardMap(reservations.client()).homesOfValues(customerId));
        }
        if (effect instanceof HomeEffect.AddEntries add) {
            reservations.addEntries(add.reservation(), add.items());
            return Answered.DONE;
        }
        HomeEffect.Restore restore = (HomeEffect.Restore) effect;
        reservations.restore(restore.view(), restore.home());
        return Answered.DONE;
    }

    private static HomeSignal performAt(PartitionStore store, String customerId, HomeEffect.AtStore effect) {
        if (effect instanceof HomeEffect.FindValue) {
            List<PartitionStore.Listed> found = store.list(customerId, Optional.empty(), 1);
            return new HomeSignal.Listed(
                    found.stream().map(PartitionStore.Listed::item).toList());
        }
        if (effect instanceof HomeEffect.ListKnown) {
            return new HomeSignal.Listed(store.listKnown(customerId));
        }
        if (effect instanceof HomeEffect.Pin pin) {
            return new HomeSignal.Listed(pages(pin.items()).stream()
                    .flatMap(page -> store.pinItems(page).stream())
                    .toList());
        }
        if (effect instanceof HomeEffect.HandOver handOver) {
            return new Answered(store.handOverCustomer(customerId, handOver.next()));
        }
        if (effect instanceof HomeEffect.Keep keep) {
            pages(keep.items()).forEach(page -> store.keepItems(page, keep.epoch(), keep.next()));
            return Answered.DONE;
        }
        HomeEffect.Disown disown = (HomeEffect.Disown) effect;
        pages(disown.items()).forEach(page -> store.disownItems(page, disown.next()));
        return Answered.DONE;
    }

    private static List<List<ItemId>> pages(List<ItemId> items) {
        return Lists.partition(items, PartitionStore.MAX_HANDED_OVER);
    }

    /** A process must not close the present home if it could never open the next one. */
    void requireNextHome(Reservation reservation) {
        var _ = store(reservation.next().partition());
    }

    private PartitionStore store(PartitionId partition) {
        PartitionStore store = stores.get(partition);
        if (store == null) {
            throw new StoreException(
                    StoreException.Code.BROKEN, "partition " + partition + " is not in the configuration", null);
        }
        return store;
    }
}
