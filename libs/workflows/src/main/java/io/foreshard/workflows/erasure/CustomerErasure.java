package io.foreshard.workflows.erasure;

import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.controls.ControlKeys;
import io.foreshard.controlplane.homes.ErasureRegister;
import io.foreshard.controlplane.homes.ErasureRegister.Closure;
import io.foreshard.controlplane.homes.ErasureRegister.Scope;
import io.foreshard.controlplane.homes.RetirementRegister;
import io.foreshard.controlplane.migrations.MigrationRecordStore;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.migration.MigrationRecord;
import io.foreshard.core.migration.MigrationState;
import io.foreshard.core.migration.StoredRecord;
import io.foreshard.core.store.Fence;
import io.foreshard.core.store.StoreCommand;
import io.foreshard.core.store.StoreException;
import io.foreshard.partitions.AsyncPartitionStore;
import io.foreshard.partitions.BusyRetry;
import io.foreshard.partitions.ItemErasure.Erased;
import io.foreshard.partitions.RowErasure;
import io.foreshard.partitions.RowErasure.ErasedRows;
import io.foreshard.runtime.Backoff;
import io.foreshard.workflows.recovery.RetirementDriver;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * Erases a customer from the stores and from etcd. The caller takes the steps in the order in which they stand here; the comment of the package shows why that is
 * safe. After a failure or a crash the customer stays closed, and a new erasure begins again with a higher epoch. For one thread; calls block.
 *
 * <p>Closing the map also removes the entries of the customer's keys, and one more write to etcd then gives the erasure its epoch. Every store records the
 * closed home at that epoch, and both stores of each remaining move get it as their fencing token. The stores then delete values, replies and owner records in
 * all roles. A key without a role goes by the customer's record, so nobody owns it. The caller trims the change logs only once Kafka has the freezes of the
 * erased keys, because a freeze that was never published would leave a copy in a cache.
 */
public final class CustomerErasure {

    private static final Duration POLL = Duration.ofMillis(100);

    /** A store gives up after a second if a transaction of the application or the copy of a move is in the way. */
    private static final BusyRetry RETRY = new BusyRetry(10, Backoff.doubling(POLL, Duration.ofMillis(700)));

    private final ErasurePlan plan;
    private final Scope scope;
    private final Closure closure;
    private final EtcdClient etcd;
    private final Map<PartitionId, AsyncPartitionStore> stores;
    private final Map<ItemId, Map<PartitionId, RowErasure>> tables = new TreeMap<>();

    /**
     * What the stores have erased. Immutable.
     *
     * @param items by partition; empty if the customer has never had an item
     * @param rows by table group and partition
     */
    public record Outcome(Map<PartitionId, Erased> items, Map<String, Map<PartitionId, ErasedRows>> rows) {}

    /** The numbers of keys that were removed from etcd. */
    public record RemovedKeys(int mapEntries, int migrations, int controls) {}

    private CustomerErasure(
            ErasurePlan plan, EtcdClient etcd, Map<PartitionId, ? extends AsyncPartitionStore> stores, Instant now) {
        this.plan = plan;
        this.scope = plan.scope();
        this.etcd = etcd;
        this.stores = new TreeMap<>(stores);
        scope.groups()
                .keySet()
                .forEach(group ->
                        tables.put(new ItemId(scope.customerId(), group), ErasurePlan.installations(group, stores)));
        this.closure =
                new ErasureRegister(etcd).close(scope, item -> !plan.rule().isOfTables(item), now);
    }

    /**
     * Closes the map, so that no move of the customer begins or commits any more.
     *
     * @param stores all partitions; they stay the caller's to close
     */
    public static CustomerErasure begin(
            ErasurePlan plan, EtcdClient etcd, Map<PartitionId, ? extends AsyncPartitionStore> stores, Instant now) {
        if (new RetirementRegister(etcd).isMarked(plan.scope().customerId())) {
            new RetirementDriver(etcd, stores).finish();
        }
        return new CustomerErasure(plan, etcd, stores, now);
    }

    /** The revision of etcd by which the entries of the customer's items were removed from the map. */
    public long revision() {
        return closure.revision();
    }

    /**
     * Gives the executors some time to abort or complete the moves under way, so that they publish their ends and give up their copies. Safety does not depend
     * on it.
     */
    public void awaitMoves(Duration atMost) throws InterruptedException {
        ControlKeys controls = new ControlKeys(etcd);
        migrations().stream()
                .filter(record -> record.state().compareTo(MigrationState.COMMITTED) < 0)
                .forEach(record -> controls.cancel(record.item(), record.migrationId(), ""));
        long deadline = System.nanoTime() + atMost.toNanos();
        while (System.nanoTime() - deadline < 0
                && migrations().stream().anyMatch(record -> record.state() != MigrationState.COOLDOWN)) {
            Thread.sleep(POLL.toMillis());
        }
    }

    /** Makes every store refuse new items of the customer, its rows, and the commands of its migrations. */
    public void closeStores() throws InterruptedException {
        setHome(closure.closed());
        for (var group : tables.entrySet()) {
            for (var one : group.getValue().entrySet()) {
                require(one.getKey(), () -> one.getValue().close(group.getKey(), closure.epoch()));
            }
        }
        // A migration that has ended has left a fence in both stores. One that has not may still send its first copy.
        StoreCommand fence = new StoreCommand.Drop(new Fence(closure.epoch(), 0));
        for (MigrationRecord record : migrations()) {
            if (!plan.rule().isOfTables(record.item())) {
                for (PartitionId partition : List.of(record.sourceHome().partition(), record.target())) {
                    require(
                            partition,
                            () -> store(partition).execute(record.item(), fence).done());
                }
            }
        }
    }

    /** Deletes the customer's items and rows in all stores. */
    public Outcome eraseData() throws InterruptedException {
        Map<PartitionId, Erased> items = new TreeMap<>();
        if (scope.items().isPresent()) {
            for (AsyncPartitionStore store : stores.values()) {
                items.put(
                        store.id(),
                        RETRY.get(() -> store.itemErasure().eraseItems(scope.customerId(), closure.closed())));
            }
        }
        Map<String, Map<PartitionId, ErasedRows>> rows = new TreeMap<>();
        for (var group : tables.entrySet()) {
            Map<PartitionId, ErasedRows> counts = new TreeMap<>();
            for (var one : group.getValue().entrySet()) {
                counts.put(one.getKey(), RETRY.get(() -> one.getValue().eraseRows(group.getKey(), closure.epoch())));
            }
            rows.put(group.getKey().itemId(), counts);
        }
        return new Outcome(items, rows);
    }

    /** Removes the customer's migrations, pauses and holds. An executor stops a migration when it finds its record gone. */
    public RemovedKeys removeKeys() {
        ErasureRegister erasures = new ErasureRegister(etcd);
        List<MigrationRecord> moving = migrations();
        erasures.removeMigrations(closure, moving);
        return new RemovedKeys(closure.removedEntries(), moving.size(), erasures.removeControls(closure));
    }

    /** Gives the customer, which is empty now, one home at a new epoch in all stores. */
    public void openStores() throws InterruptedException {
        requireHomesStay();
        if (scope.items().isPresent()) {
            setHome(closure.reopened(scope.items().get()));
        }
        for (var group : scope.groups().entrySet()) {
            ItemId item = new ItemId(scope.customerId(), group.getKey());
            Home home = closure.reopened(group.getValue());
            for (var one : tables.getOrDefault(item, Map.of()).entrySet()) {
                require(one.getKey(), () -> one.getValue().open(item, closure.epoch(), home));
            }
        }
    }

    /** An evacuation does not see a closed customer, so it may have reported the partition as empty. An open store would accept writes there again. */
    private void requireHomesStay() {
        for (PartitionId leaving : new ControlKeys(etcd).read().evacuating()) {
            if (scope.items().equals(Optional.of(leaving)) || scope.groups().containsValue(leaving)) {
                throw new StoreException(
                        StoreException.Code.OVERLOADED,
                        "an evacuation of its home " + leaving + " has begun meanwhile",
                        null);
            }
        }
    }

    /** Enters that home in the map, which ends the erasure. */
    public void finish() {
        new ErasureRegister(etcd).finish(closure);
    }

    /** Every store gets the record, since a late assignment could otherwise make any of them a second home. */
    private void setHome(Home home) throws InterruptedException {
        if (scope.items().isPresent()) {
            for (AsyncPartitionStore store : stores.values()) {
                require(store.id(), () -> store.itemErasure().setHome(scope.customerId(), home));
            }
        }
    }

    private List<MigrationRecord> migrations() {
        return new MigrationRecordStore(etcd)
                .ofCustomer(scope.customerId()).stream()
                        .map(StoredRecord::record)
                        .filter(record -> plan.covers(record.item()))
                        .toList();
    }

    private AsyncPartitionStore store(PartitionId partition) {
        AsyncPartitionStore store = stores.get(partition);
        if (store == null) {
            throw new StoreException(
                    StoreException.Code.BROKEN, "partition " + partition + " is not in the configuration", null);
        }
        return store;
    }

    private void require(PartitionId partition, Supplier<Boolean> step) throws InterruptedException {
        if (!RETRY.get(step)) {
            throw new StoreException(
                    StoreException.Code.BROKEN,
                    "partition " + partition + " knows the customer at an epoch above " + closure.epoch()
                            + ": another erasure is running, or etcd was restored and needs foreshard reconcile",
                    null);
        }
    }
}
