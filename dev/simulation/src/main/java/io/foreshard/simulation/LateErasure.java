package io.foreshard.simulation;

import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.customers.CustomerRecord;
import io.foreshard.core.store.OwnerRecord;
import io.foreshard.core.store.OwnerRules;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * The last act of a seed: a customer is erased while it migrates, by the steps of {@code foreshard erase} with time between them. Whatever step of the
 * migration arrives afterwards, no key may come back, and the customer must have one home. Mutable; belongs to one thread.
 */
final class LateErasure {
    private static final long MAX_GAP_MICROS = 8_000;
    private static final long WATCHED_MICROS = 4_000_000;

    private final Cluster cluster;
    private final World world;
    private final ItemId all;
    private final List<ItemId> keys;

    LateErasure(Cluster cluster) {
        this.cluster = cluster;
        this.world = cluster.world;
        this.all = ShardMapView.wholeCustomer(world.dice.pick(cluster.values()));
        this.keys = cluster.itemsOf(all.customerId());
    }

    /** The cluster must be quiet. */
    void run() {
        cluster.planner.requestCustomer(all);
        runFor(WATCHED_MICROS, () -> cluster.isMigrating(all));
        runFor(world.dice.between(0, 5 * MAX_GAP_MICROS), () -> false);
        world.hasRolledBack = true;
        Home closed = new Home(OwnerRules.CLOSED, cluster.etcd.revision() + 1);
        Home reopened = new Home(world.dice.pick(cluster.stores).id(), closed.epoch() + 1);
        enter(closed);
        keys.forEach(key -> cluster.etcd.transact(List.of(), ModelEtcd.Write.delete(ShardMapView.itemKey(key))));
        inEachStore(store -> store.setCustomer(all.customerId(), closed));
        inEachStore(store -> keys.stream().map(store::item).forEach(held -> {
            held.delete();
            held.becomeOwnedBy(OwnerRecord.NONE);
        }));
        new ModelRecords(cluster).forgetMigration(all);
        inEachStore(store -> store.setCustomer(all.customerId(), reopened));
        enter(reopened);
        runFor(WATCHED_MICROS, () -> false);
        cluster.stores.forEach(server -> requireErased(server, reopened));
    }

    private void requireErased(StoreServer server, Home home) {
        CustomerRecord record = server.store.customers().record(all.customerId());
        List<ItemId> known = server.store.listKnown(all.customerId());
        if (!known.isEmpty()
                || !record.home().equals(Optional.of(home))
                || record.transfer().isPresent()) {
            throw new Violation("an erased customer stays erased", server.id() + " has " + known + " and " + record);
        }
    }

    private void enter(Home home) {
        world.log(() -> "the erasure enters " + home);
        cluster.etcd.transact(List.of(), ModelEtcd.Write.put(ShardMapView.customerKey(all), home));
    }

    private void inEachStore(Consumer<ModelPartitionStore> step) {
        for (StoreServer server : cluster.stores) {
            runFor(world.dice.between(0, MAX_GAP_MICROS), () -> false);
            step.accept(server.store);
        }
    }

    private void runFor(long micros, BooleanSupplier isDone) {
        long untilMicros = world.scheduler.nowMicros() + micros;
        boolean continues = true;
        while (continues && !isDone.getAsBoolean()) {
            continues = world.scheduler.step(untilMicros);
        }
    }
}
