package io.foreshard.simulation;

import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.access.ItemVersion;
import io.foreshard.core.migration.MigrationRecord;
import io.foreshard.core.migration.MigrationState;
import io.foreshard.core.migration.StoredRecord;
import io.foreshard.core.store.CommandOutcome;
import io.foreshard.core.store.Fence;
import io.foreshard.core.store.ForgettingRules;
import io.foreshard.core.store.MoveMarker;
import io.foreshard.core.store.Mutation;
import io.foreshard.core.store.MutationResult;
import io.foreshard.core.store.MutationRules;
import io.foreshard.core.store.OwnerRecord;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.core.store.ReadOutcome;
import io.foreshard.core.store.Role;
import io.foreshard.core.store.StoreCommand;
import io.foreshard.core.store.WriteOutcome;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * What must hold after every event, for any number of clients with any epoch that was ever committed. Mutable; belongs to
 * one thread.
 *
 * <p>Among other things, epochs grow, and commit and abort exclude each other. {@link SidecarCache} checks that no cache entry goes back.
 */
final class Invariants {

    private final Cluster cluster;
    private final List<Runnable> further = new ArrayList<>();
    private final World world;
    private final Map<Place, Fence> obeyed = new HashMap<>();
    private final Map<Place, Long> epochs = new HashMap<>();
    private final Set<Long> replacedEpochs = new HashSet<>();
    private long checkedRevision;
    private boolean hasStoreChanged;

    /** An item at a store. */
    private record Place(StoreServer store, ItemId item) {}

    Invariants(Cluster cluster) {
        this.cluster = cluster;
        this.world = cluster.world;
    }

    void storeChanged() {
        hasStoreChanged = true;
    }

    /** Everything that can be seen of stores and map at this moment. */
    void check() {
        if (hasStoreChanged || checkedRevision != cluster.etcd.revision()) {
            hasStoreChanged = false;
            checkedRevision = cluster.etcd.revision();
            cluster.truths.values().forEach(this::check);
            further.forEach(Runnable::run);
        }
    }

    /** Adds a check that runs whenever etcd or a store has changed. */
    void add(Runnable invariant) {
        further.add(invariant);
    }

    /** Once nothing is under way any more: every item is owned by the home that the map names, and no old copy is left. */
    void checkEnd() {
        for (Truth truth : cluster.truths.values()) {
            Home home = cluster.map.home(truth.item);
            OwnerRecord held =
                    cluster.store(home.partition()).store.item(truth.item).effective();
            if (!isOwner(home, held)) {
                throw new Violation("nothing stays frozen for ever", truth.item + " at " + home);
            }
            cluster.stores.forEach(store -> requireNoOldCopy(store, truth.item));
        }
    }

    /** A copy whose migration gave way to a move back, or that such a move has reached, is that move's concern. */
    private void requireNoOldCopy(StoreServer store, ItemId item) {
        ModelItem held = store.store.item(item);
        OwnerRecord own = held.own();
        boolean isOld = own.role() == Role.RELEASED
                && own.successor().isPresent()
                && own.fence().epoch() == own.epoch();
        boolean isOfCustomer =
                own.role() == Role.INHERIT && held.effective().role() != Role.OWNER && !ModelRows.isOf(item);
        if (MoveMarker.of(store.store.customer(item.customerId())).isPresent()) {
            throw new Violation("nothing stays frozen for ever", item.customerId() + " is marked at " + store.id());
        }
        if (held.version() > 0 && (isOfCustomer || (isOld && !replacedEpochs.contains(own.epoch())))) {
            throw new Violation("every old copy is deleted", item + " at " + store.id() + ": " + own);
        }
    }

    private void check(Truth truth) {
        if (ModelRows.isOf(truth.item)) {
            checkRows(truth);
            return;
        }
        Optional<StoreServer> writable = Optional.empty();
        for (StoreServer store : cluster.stores) {
            ModelItem held = store.store.item(truth.item);
            epochsGrow(store, truth.item, held.own());
            OwnerRecord effective = held.effective();
            boolean known = truth.isKnown(effective.epoch());
            if (held.own().role() == Role.OWNER && !known) {
                throw new Violation(
                        "an epoch that is not committed owns nothing",
                        truth.item + " at " + store.id() + ": " + effective);
            }
            if (!known || (effective.role() != Role.OWNER && effective.role() != Role.PREPARED)) {
                continue;
            }
            if (writable.isPresent()) {
                throw new Violation(
                        "at most one store can accept a write",
                        truth.item + " at " + writable.get().id() + " and " + store.id() + ", there as " + effective);
            }
            writable = Optional.of(store);
            if (!isComplete(truth, held)) {
                throw new Violation(
                        "a store that may answer strict reads holds every write",
                        store.id() + " holds version " + held.version() + " of " + truth.item + " as " + effective
                                + ", but there are " + truth.version());
            }
        }
        // A key that is retired keeps its tombstone until the stores have obeyed.
        if (truth.version() > 0 || !cluster.retirements.isMarked(truth.item.customerId())) {
            homeHoldsAll(truth);
        }
    }

    /** Transactions on rows carry no epoch, so there may be only one owner at any time, whatever clients know. */
    private void checkRows(Truth truth) {
        ItemId item = truth.item;
        List<StoreServer> owners = cluster.stores.stream()
                .filter(store -> store.store.item(item).admitsRows())
                .toList();
        if (owners.size() > 1) {
            throw new Violation(
                    "at most one store can accept a write",
                    item + " at " + owners.stream().map(StoreServer::id).toList());
        }
        for (StoreServer owner : owners) {
            ModelRows rows = owner.store.item(item).rows();
            if (!rows.orders().containsAll(truth.orders)) {
                throw new Violation(
                        "a store that may answer strict reads holds every write",
                        owner.id() + " holds " + rows + " of " + item + ", but there are " + truth.orders);
            }
        }
    }

    private static boolean isComplete(Truth truth, ModelItem held) {
        return held.version() == truth.version()
                && held.content().value().equals(truth.content().value());
    }

    private void homeHoldsAll(Truth truth) {
        // The map names the home of an assigned customer a moment after the stores: until then the one before
        // redirects.
        Home home = truth.assigned.contains(truth.latest()) ? truth.latest() : cluster.map.home(truth.item);
        boolean held = cluster.stores.stream().anyMatch(store -> {
            ModelItem copy = store.store.item(truth.item);
            return isComplete(truth, copy)
                    && (mustKeep(home, store.id(), copy.effective()) || isFrozenFor(home, store, copy));
        });
        if (!held) {
            throw new Violation(
                    "no write is lost: the map's home holds the latest version, or the store that is frozen for it",
                    "neither has version " + truth.version() + " of " + truth.item + ", whose home is " + home);
        }
    }

    private static boolean isFrozenFor(Home home, StoreServer store, ModelItem copy) {
        return copy.effective().role() == Role.FROZEN
                && store.store
                        .customers()
                        .record(copy.id.customerId())
                        .transfer()
                        .filter(own -> own.attempt() == home.epoch())
                        .isPresent();
    }

    /** The final copy may be on its way to a new home while the old one, frozen, still has it. */
    static boolean mustKeep(Home home, PartitionId store, OwnerRecord effective) {
        return store.equals(home.partition())
                || (effective.role() == Role.FROZEN && effective.fence().epoch() == home.epoch());
    }

    static boolean isOwner(Home home, OwnerRecord effective) {
        return effective.role() == Role.OWNER && effective.epoch() == home.epoch();
    }

    private void epochsGrow(StoreServer store, ItemId item, OwnerRecord own) {
        if (own.role() == Role.INHERIT) {
            if (world.retires || world.migratesCustomers) {
                epochs.remove(new Place(store, item));
            }
            return;
        }
        Long before = epochs.put(new Place(store, item), own.epoch());
        if (before != null && own.epoch() < before) {
            throw new Violation(
                    "epochs only grow", store.id() + " went from " + before + " to " + own + " for " + item);
        }
    }

    void wrote(
            StoreServer at,
            WriteId id,
            PartitionStore.Write write,
            long versionBefore,
            WriteOutcome.Accepted accepted) {
        Truth truth = cluster.truth(write.item());
        world.log(() -> at.id() + " applies " + write.mutation() + " to " + write.item() + " at epoch " + write.epoch()
                + ": " + accepted);
        if (accepted.version() > versionBefore) {
            append(truth, at, id, write, versionBefore, accepted);
        }
        truth.noteRead(new ItemVersion(write.epoch(), accepted.version()));
    }

    private void append(
            Truth truth,
            StoreServer at,
            WriteId id,
            PartitionStore.Write write,
            long versionBefore,
            WriteOutcome.Accepted accepted) {
        Optional<Truth.Version> earlier = truth.madeBy(id);
        if (earlier.isPresent()) {
            throw new Violation(
                    "no write is applied twice",
                    at.id() + " made version " + accepted.version() + " of " + write.item()
                            + " by an operation that had made version "
                            + earlier.get().number());
        }
        if (truth.answered.contains(id)) {
            throw new Violation(
                    "no attempt of a write takes effect after its definite answer",
                    at.id() + " made version " + accepted.version() + " of " + write.item() + " by "
                            + write.mutation());
        }
        long present = truth.version() > 0 ? truth.version() : versionBefore;
        if (write.mutation() instanceof Mutation.IfVersion conditional && conditional.version() != present) {
            throw new Violation(
                    "a conditional write overwrites only what its client has seen",
                    at.id() + " replaced version " + truth.version() + " of " + write.item()
                            + " for a client that knew " + conditional.version());
        }
        ItemVersion read = truth.computedFrom.get(id);
        if (read != null && !truth.isLatest(read)) {
            throw new Violation(
                    "a conditional write never hits another life of its key",
                    at.id() + " made version " + accepted.version() + " of " + write.item() + " at epoch "
                            + write.epoch() + " for a transaction that had read " + read);
        }
        MutationResult expected = MutationRules.apply(write.mutation(), truth.content(), present, at.nowMillis());
        ModelItem now = at.store.item(write.item());
        boolean same = expected.change().filter(now.content()::equals).isPresent()
                && expected.reply().equals(accepted.reply());
        Truth.Version made = new Truth.Version(
                accepted.version(), id, now.content(), accepted.reply(), write.epoch(), at.nowMicros());
        boolean grows = truth.latestWrite()
                .filter(last -> !last.itemVersion().mayPrecede(made.itemVersion()))
                .isEmpty();
        if (accepted.version() != present + 1 || !same || !grows) {
            throw new Violation(
                    "every write follows the one before",
                    at.id() + " made version " + accepted.version() + " of " + write.item() + " at epoch "
                            + write.epoch() + " after " + truth.version() + ", reply " + accepted.reply());
        }
        truth.append(made);
    }

    void forgot(StoreServer at, ItemId item) {
        Truth truth = cluster.truth(item);
        if (truth.content().value().isPresent()) {
            throw new Violation("only keys that have ended are forgotten", at.id() + " forgot " + item);
        }
        truth.forget();
        world.tally.forgotten++;
    }

    void retired(ItemId item) {
        Truth truth = cluster.truth(item);
        if (truth.content().value().isPresent() && !world.hasRolledBack) {
            throw new Violation("only keys that have ended are forgotten", item + " was retired");
        }
        truth.forget();
        world.tally.retiredKeys++;
    }

    /** A write has reached a store that its sidecar knew to be forbidden. It may change an item that is there, but not be its first one. */
    void wroteWhereForbidden(StoreServer at, ItemId item, WriteId operation, WriteOutcome outcome) {
        if (outcome instanceof WriteOutcome.Accepted accepted
                && cluster.truth(item).madeBy(operation).isPresent()
                && ForgettingRules.isFirst(accepted.version())) {
            throw new Violation("nothing is created where a policy forbids it", item + " at " + at.id());
        }
    }

    void read(StoreServer at, ItemId item, long epoch, ReadOutcome outcome) {
        Truth truth = cluster.truth(item);
        if (outcome instanceof ReadOutcome.Answered answered
                && ((ForgettingRules.hasRecord(answered.version()) ? answered.version() : 0) != truth.version()
                        || !answered.value()
                                .equals(truth.content().at(at.nowMillis()).value()))) {
            throw new Violation(
                    "strict reads see the latest write",
                    at.id() + " answered version " + answered.version() + " of " + item + " at epoch " + epoch
                            + ", but there are " + truth.version());
        }
        if (outcome instanceof ReadOutcome.Answered answered) {
            truth.noteRead(new ItemVersion(epoch, answered.version()));
        }
    }

    void obeyed(StoreServer at, ItemId item, StoreCommand command, CommandOutcome outcome) {
        if (cluster.world.endsWithStoreRollback && cluster.world.hasRolledBack) {
            return; // the store has forgotten fences that are remembered here
        }
        Place place = new Place(at, item);
        Fence highest = obeyed.getOrDefault(place, Fence.NONE);
        // A late thaw or drop does no harm, so the horizon does not stop it.
        if (!outcome.done() || (world.retires && command.kind().closes())) {
            return;
        }
        if (command.fence().compareTo(highest) < 0) {
            throw new Violation(
                    "a lower pair changes nothing",
                    at.id() + " obeyed " + command.kind() + " of " + item + " with " + command.fence() + " after "
                            + highest);
        }
        obeyed.put(place, command.fence());
    }

    void assigned(String customerId, Home present, Home next) {
        for (ItemId item : cluster.itemsOf(customerId)) {
            Truth truth = cluster.truth(item);
            if (!truth.ofCustomer.contains(next)) {
                truth.ofCustomer.add(next);
            }
            // An item that exists keeps its home.
            if (truth.version() == 0 && truth.latest().epoch() == present.epoch()) {
                truth.commit(next);
                truth.assigned.add(next);
            }
        }
    }

    void written(StoredRecord stored) {
        world.log(() -> "etcd: record " + stored);
        if (stored.record().state() == MigrationState.ABORTING) {
            Truth truth = truthsOf(stored.record()).getFirst();
            truth.aborted.add(stored.epoch());
            if (truth.isKnown(stored.epoch())) {
                throw new Violation("commit and abort exclude each other", "aborting the committed " + stored);
            }
        }
    }

    void committed(MigrationRecord record, Home home) {
        world.log(() -> "etcd: COMMIT of " + record.item() + " to " + home);
        for (Truth truth : truthsOf(record)) {
            if (truth.aborted.contains(home.epoch())) {
                throw new Violation("commit and abort exclude each other", "committed the aborted " + record);
            }
            if (record.isOfCustomer()) {
                truth.ofCustomer.add(home);
            }
            if (!record.isOfCustomer() || cluster.map.entry(truth.item).isEmpty()) {
                commit(truth, home);
            }
        }
        world.tally.committed++;
        world.tally.customers += record.isOfCustomer() ? 1 : 0;
    }

    private static void commit(Truth truth, Home home) {
        if (home.epoch() <= truth.latest().epoch()) {
            throw new Violation(
                    "epochs only grow",
                    "the map goes from " + truth.latest().epoch() + " to " + home + " for " + truth.item);
        }
        truth.commit(home);
    }

    private List<Truth> truthsOf(MigrationRecord record) {
        List<ItemId> items =
                record.isOfCustomer() ? cluster.itemsOf(record.item().customerId()) : List.of(record.item());
        return items.stream().map(cluster::truth).toList();
    }

    /** The target of a customer's migration replaces the records that its keys had there. */
    void cleared(StoreServer store, String customerId) {
        epochs.keySet()
                .removeIf(place ->
                        place.store() == store && place.item().customerId().equals(customerId));
    }

    /** These keys have lost their entries. */
    void gathered(List<ItemId> keys, Home home) {
        keys.forEach(key -> cluster.truth(key).commit(home));
        world.tally.gathered += keys.size();
    }

    void replaced(StoredRecord stored) {
        world.log(() -> "etcd: record gives way to its reverse, " + stored);
        replacedEpochs.add(stored.epoch());
    }

    void removed(StoredRecord stored) {
        world.log(() -> "etcd: record removed, " + stored);
        if (stored.record().state() == MigrationState.ABORTING) {
            world.tally.aborted++;
        }
    }
}
