package io.foreshard.simulation;

import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.homes.Reservation;
import io.foreshard.core.migration.Conflict;
import io.foreshard.core.migration.Effect;
import io.foreshard.core.migration.MigrationRecord;
import io.foreshard.core.migration.MigrationState;
import io.foreshard.core.migration.Signal;
import io.foreshard.core.migration.StoredRecord;
import io.foreshard.core.store.StoreException.Code;
import io.foreshard.simulation.ModelEtcd.Compare;
import io.foreshard.simulation.ModelEtcd.Write;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The migration record of an item as one executor reaches it: the same reads and transactions as the real client's, over the model
 * network. Each call answers with a signal for the ticket. Belongs to one thread.
 */
final class EtcdRecords extends Actor {

    static final String PREFIX = "mig/";

    private final ModelEtcd etcd = cluster.etcd;
    private final ModelExecutor executor;
    private final ItemId item;
    private final String key;
    private final long ticket;
    private final MigrationState state;
    private final Consumer<Signal> reply;

    /** Map and record at one moment. */
    private record View(Home home, List<Compare> mapUnchanged, Optional<StoredRecord> record) {}

    EtcdRecords(ModelExecutor caller, ItemId item, long ticket, MigrationState state, Consumer<Signal> reply) {
        super(caller.cluster, caller.node);
        this.executor = caller;
        this.item = item;
        this.key = PREFIX + item.key();
        this.ticket = ticket;
        this.state = state;
        this.reply = reply;
    }

    void create(MigrationRecord record) {
        askEtcd("read map and record", this::viewWithParked, before -> {
            if (before.record().filter(other -> !givesWay(other, record)).isEmpty()
                    && before.home().equals(record.sourceHome())) {
                request("create record", () -> create(record, before));
            } else {
                reply.accept(refusal(before, 0));
            }
        });
    }

    private Signal create(MigrationRecord record, View before) {
        long epoch = 1
                + (world.has(Bug.EPOCH_REUSED_AFTER_ABORT) ? record.sourceHome().epoch() : etcd.revision());
        boolean isFree = executor.anyRecord(item)
                .filter(other -> !givesWay(other, record))
                .isEmpty();
        Write[] writes = record.isOfCustomer()
                ? new Write[] {put(record, epoch), Write.delete(Parking.PREFIX + item.key())}
                : new Write[] {put(record, epoch)};
        return isFree && !isExcluded(record) && etcd.transact(before.mapUnchanged(), writes)
                ? persisted()
                : refusal(viewWithParked(), 0);
    }

    /** A customer's move back takes the place of a parked migration in one transaction, so that some record always answers for the old copies. */
    private boolean givesWay(StoredRecord other, MigrationRecord wanted) {
        return wanted.isOfCustomer()
                && cluster.record(item).isEmpty()
                && Conflict.of(other.record(), wanted, false) == Conflict.REPLACES
                && !Conflict.isOutdated(other, wanted);
    }

    private boolean isExcluded(MigrationRecord record) {
        if (record.isOfCustomer()) {
            return cluster.retirements.excludes(item.customerId())
                    || etcd.get(ModelHomeEffects.RESERVATIONS + item.customerId(), Reservation.class)
                            .isPresent();
        }
        return cluster.retirements.excludes(item)
                || (cluster.isMigrating(item) && !world.has(Bug.KEY_MIGRATES_WITH_CUSTOMER));
    }

    void persist(MigrationRecord record, long epoch, long revision) {
        if (record.state() == MigrationState.ABORTING && world.has(Bug.THAW_WITHOUT_CAS)) {
            after(0, () -> reply.accept(new Signal.Persisted(ticket, new StoredRecord(record, epoch, revision))));
            return;
        }
        request("write record " + record.state(), () -> swap(revision, put(record, epoch)) ? persisted() : seen());
    }

    void commit(Effect.Commit commit) {
        askEtcd("read map and record", this::view, before -> {
            if (before.home().equals(commit.record().sourceHome())) {
                request("commit", () -> commit(commit, before));
            } else {
                reply.accept(refusal(before, commit.revision()));
            }
        });
    }

    private Signal commit(Effect.Commit commit, View before) {
        Home home = commit.newHome();
        Write entry = Write.put(
                commit.record().isOfCustomer() ? ShardMapView.customerKey(item) : ShardMapView.itemKey(item), home);
        boolean claimed = isAt(commit.revision()) || world.has(Bug.COMMIT_WITHOUT_CLAIM);
        if (!claimed || !etcd.transact(before.mapUnchanged(), entry, put(commit.record(), home.epoch()))) {
            return refusal(view(), commit.revision());
        }
        cluster.invariants.committed(commit.record(), home);
        cluster.planner.onCommit(commit.record(), home);
        return persisted();
    }

    void remove(long revision) {
        request("remove record", () -> {
            Optional<StoredRecord> before = cluster.record(item);
            if (!swap(revision, Write.delete(key))) {
                return seen();
            }
            before.ifPresent(cluster.invariants::removed);
            return new Signal.Removed(ticket);
        });
    }

    /** Removes a record in COOLDOWN, active or parked, that gives way to its reverse. */
    void replace(StoredRecord cooling) {
        request("remove record", () -> {
            String parked = Parking.PREFIX + item.key();
            if (!swap(cooling.revision(), Write.delete(key))
                    && !etcd.transact(List.of(new Compare(parked, cooling.revision())), Write.delete(parked))) {
                return seen();
            }
            cluster.invariants.replaced(cooling);
            return new Signal.Removed(ticket);
        });
    }

    void read() {
        request("read record", this::seen);
    }

    private void request(String what, Supplier<Signal> atEtcd) {
        askEtcd(what, atEtcd, reply).acceptLate();
    }

    private View view() {
        return new View(cluster.map.home(item), cluster.map.unchanged(item), cluster.record(item));
    }

    private View viewWithParked() {
        return new View(cluster.map.home(item), cluster.map.unchanged(item), executor.anyRecord(item));
    }

    /** @param revision 0 for no record */
    private boolean isAt(long revision) {
        return etcd.unchanged(key).modified() == revision;
    }

    private boolean swap(long revision, Write write) {
        return etcd.transact(List.of(new Compare(key, revision)), write);
    }

    /** For the very next transaction, whose revision it carries. */
    private Write put(MigrationRecord record, long epoch) {
        return Write.put(key, new StoredRecord(record, epoch, etcd.revision() + 1));
    }

    /** If the record is at the expected revision, it was the map that did not allow it. */
    private Signal refusal(View view, long revision) {
        return view.record().map(StoredRecord::revision).orElse(0L) == revision
                ? new Signal.Declined(ticket, "the map names " + view.home())
                : new Signal.Seen(ticket, view.record());
    }

    private Signal seen() {
        return new Signal.Seen(ticket, cluster.record(item));
    }

    private Signal persisted() {
        StoredRecord stored = cluster.record(item).orElseThrow();
        cluster.invariants.written(stored);
        return new Signal.Persisted(ticket, stored);
    }

    @Override
    void onNoAnswer(Node to, String what, Code code) {
        reply.accept(new Signal.Failed(ticket, "etcd: " + code));
    }

    @Override
    Optional<MigrationState> state() {
        return Optional.of(state);
    }
}
