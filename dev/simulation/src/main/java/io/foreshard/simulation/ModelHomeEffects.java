package io.foreshard.simulation;

import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.homes.CustomerView;
import io.foreshard.core.homes.HomeChange;
import io.foreshard.core.homes.HomeEffect;
import io.foreshard.core.homes.HomeGoal;
import io.foreshard.core.homes.HomePhase;
import io.foreshard.core.homes.HomeSignal;
import io.foreshard.core.homes.HomeSignal.Answered;
import io.foreshard.core.homes.Reservation;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.simulation.ModelEtcd.Compare;
import io.foreshard.simulation.ModelEtcd.Write;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Performs the effects of one {@link HomeChange} on the model servers. A {@link Bug} is planted here, by performing an effect wrongly, so that the state machine
 * needs no switch for it. Mutable; belongs to one thread.
 */
final class ModelHomeEffects {

    static final String RESERVATIONS = "assign/";
    private static final CustomerView.EpochOffset NEVER_RESTORED = new CustomerView.EpochOffset(0, 0);

    private final Cluster cluster;
    private final World world;
    private final ModelEtcd etcd;
    private final ItemId item;
    private final String reservationKey;
    private final String entryKey;
    private final boolean ignoresAssignments;
    private List<ItemId> surveyed = List.of();

    /** @param item any item of the customer */
    ModelHomeEffects(Cluster cluster, ItemId item, HomeGoal goal) {
        this.cluster = cluster;
        this.world = cluster.world;
        this.etcd = cluster.etcd;
        this.item = item;
        this.reservationKey = RESERVATIONS + item.customerId();
        this.entryKey = ShardMapView.customerKey(item);
        this.ignoresAssignments = world.has(Bug.FIRST_HOME_WITHOUT_AGREEMENT) && goal instanceof HomeGoal.FirstHome;
    }

    static boolean isAnyReserved(ModelEtcd etcd) {
        return !etcd.range(RESERVATIONS, Reservation.class).isEmpty();
    }

    HomeSignal atEtcd(HomeEffect effect) {
        if (effect instanceof HomeEffect.Look) {
            return new HomeSignal.Seen(view());
        }
        if (effect instanceof HomeEffect.Restore restore) {
            throw new Violation("the map loses no home unless etcd is restored", restore.toString());
        }
        if (effect instanceof HomeEffect.Reserve reserve) {
            return reserve(reserve);
        }
        if (effect instanceof HomeEffect.ReadEntries) {
            return new HomeSignal.Entries(entries());
        }
        if (effect instanceof HomeEffect.AddEntries add) {
            addEntries(add);
            return Answered.DONE;
        }
        return new Answered(end((HomeEffect.End) effect));
    }

    private CustomerView view() {
        return new CustomerView(
                item.customerId(),
                cluster.map.homeOfCustomer(item),
                etcd.unchanged(entryKey).modified(),
                !entries().isEmpty(),
                NEVER_RESTORED,
                world.has(Bug.RETIRED_ENTRY_RESTORED)
                        ? 0
                        : cluster.retirements.head().forgottenUpTo(),
                reservation().map(this::asRead));
    }

    private Optional<Reservation> reservation() {
        return etcd.get(reservationKey, Reservation.class)
                .filter(stored -> stored.handover().isPresent() || !ignoresAssignments);
    }

    private Reservation asRead(Reservation stored) {
        if (world.has(Bug.HANDOVER_READ_AS_ASSIGNMENT) && world.dice.chance(0.5)) {
            return new Reservation(
                    stored.customerId(),
                    stored.present(),
                    stored.presentRevision(),
                    stored.next(),
                    stored.revision(),
                    Optional.empty());
        }
        return stored;
    }

    private HomeSignal reserve(HomeEffect.Reserve reserve) {
        Reservation made = reserve.madeAt(etcd.revision() + 1);
        boolean isMade = reservation().isEmpty()
                && !cluster.retirements.excludes(item.customerId())
                && (!hasMigration() || world.has(Bug.HANDOVER_DURING_MIGRATION))
                && etcd.transact(List.of(sameEntry(made)), Write.put(reservationKey, made));
        return isMade ? new HomeSignal.Reserved(made) : Answered.REFUSED;
    }

    private boolean hasMigration() {
        ItemId all = ShardMapView.wholeCustomer(item);
        return cluster.record(all).or(() -> cluster.parked(all)).isPresent();
    }

    private Map<ItemId, Home> entries() {
        Map<ItemId, Home> entries = new TreeMap<>();
        cluster.itemsOf(item.customerId())
                .forEach(one -> cluster.map.entry(one).ifPresent(home -> entries.put(one, home)));
        return entries;
    }

    private void addEntries(HomeEffect.AddEntries add) {
        Write[] entries = unless(Bug.HANDOVER_WRITES_NO_ENTRIES, add.items()).stream()
                .filter(one -> cluster.map.entry(one).isEmpty())
                .map(one ->
                        Write.put(ShardMapView.itemKey(one), add.reservation().present()))
                .toArray(Write[]::new);
        etcd.transact(unless(Bug.LATE_ENTRIES_WRITTEN, List.of(stillReserved(add.reservation()))), entries);
    }

    private boolean end(HomeEffect.End end) {
        Reservation reservation = end.reservation();
        if (!end.publishes()) {
            return etcd.transact(List.of(stillReserved(reservation)), Write.delete(reservationKey));
        }
        return etcd.transact(
                List.of(stillReserved(reservation), sameEntry(reservation)),
                Write.put(entryKey, reservation.next()),
                Write.delete(reservationKey));
    }

    private Compare stillReserved(Reservation reservation) {
        return new Compare(reservationKey, reservation.revision());
    }

    private Compare sameEntry(Reservation reservation) {
        return new Compare(entryKey, reservation.presentRevision());
    }

    StoreServer serverOf(HomeChange change, HomeEffect.AtStore effect) {
        if (world.has(Bug.NEXT_HOME_ASSIGNED_FIRST) && effect instanceof HomeEffect.Assign) {
            Reservation reservation = change.reservation();
            Home other = change.phase() == HomePhase.CLOSING_EMPTY ? reservation.next() : reservation.present();
            return cluster.store(other.partition());
        }
        return cluster.store(effect.store());
    }

    HomeSignal atStore(HomeChange change, PartitionStore store) {
        HomeEffect effect = change.effect();
        if (effect instanceof HomeEffect.FindValue) {
            return new HomeSignal.Listed(values(store, 1));
        }
        if (effect instanceof HomeEffect.ListKnown) {
            return new HomeSignal.Listed(known(change.phase(), store));
        }
        if (effect instanceof HomeEffect.Pin pin) {
            return new HomeSignal.Listed(
                    world.has(Bug.HANDOVER_PINS_NOTHING) ? pin.items() : store.pinItems(pin.items()));
        }
        if (effect instanceof HomeEffect.Assign assign) {
            return observed(change.reservation(), store.assignCustomer(item.customerId(), assign.next()));
        }
        if (effect instanceof HomeEffect.HandOver handOver) {
            return observed(change.reservation(), store.handOverCustomer(item.customerId(), handOver.next()));
        }
        if (effect instanceof HomeEffect.Keep keep) {
            store.keepItems(unless(Bug.HANDOVER_KEEPS_NOTHING, keep.items()), keep.epoch(), keep.next());
            return Answered.DONE;
        }
        HomeEffect.Disown disown = (HomeEffect.Disown) effect;
        store.disownItems(unless(Bug.HANDOVER_DISOWNS_NOTHING, disown.items()), disown.next());
        return Answered.DONE;
    }

    private List<ItemId> known(HomePhase phase, PartitionStore store) {
        List<ItemId> known = world.has(Bug.HANDOVER_FORGETS_TOMBSTONES)
                ? values(store, PartitionStore.MAX_PAGE)
                : store.listKnown(item.customerId());
        if (phase == HomePhase.SURVEYING) {
            surveyed = known;
        }
        return phase == HomePhase.LISTING && world.has(Bug.HANDOVER_LISTS_BEFORE_CLOSING) ? surveyed : known;
    }

    private List<ItemId> values(PartitionStore store, int limit) {
        return store.list(item.customerId(), Optional.empty(), limit).stream()
                .map(PartitionStore.Listed::item)
                .toList();
    }

    private HomeSignal observed(Reservation reservation, boolean isDone) {
        if (isDone) {
            cluster.invariants.assigned(item.customerId(), reservation.present(), reservation.next());
        }
        return new Answered(isDone);
    }

    private <T> List<T> unless(Bug bug, List<T> all) {
        return world.has(bug) ? List.of() : all;
    }
}
