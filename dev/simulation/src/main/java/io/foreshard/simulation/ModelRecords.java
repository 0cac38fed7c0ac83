package io.foreshard.simulation;

import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.homes.Reservation;
import io.foreshard.core.migration.Cause;
import io.foreshard.core.migration.MigrationRecord;
import io.foreshard.core.migration.MigrationState;
import io.foreshard.core.migration.StoredRecord;
import io.foreshard.core.recovery.Correction;
import io.foreshard.core.recovery.ItemRecord;
import io.foreshard.core.recovery.MapRecords;
import io.foreshard.core.recovery.RepairEvidence;
import io.foreshard.core.recovery.StoreRecords;
import io.foreshard.core.store.Role;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Reads the evidence for an audit or a repair from the model cluster, and applies their corrections. Neither takes any time. Mutable; belongs to one thread. */
final class ModelRecords {

    private final Cluster cluster;

    /** The model's entries do not say who has written them, so the epochs of all moves and repairs are remembered. */
    private final Set<Long> epochsOfMoves = new HashSet<>();

    private final Set<Long> epochsOfCustomers = new HashSet<>();

    ModelRecords(Cluster cluster) {
        this.cluster = cluster;
    }

    void noteMoves() {
        cluster.records()
                .forEach(stored ->
                        (stored.record().isOfCustomer() ? epochsOfCustomers : epochsOfMoves).add(stored.epoch()));
    }

    long freshEpoch() {
        cluster.etcd.transact(List.of(), ModelEtcd.Write.put("repair", ""));
        epochsOfMoves.add(cluster.etcd.revision());
        return cluster.etcd.revision();
    }

    /** Returns the evidence of each customer. */
    List<RepairEvidence> all() {
        return cluster.items().stream()
                .collect(Collectors.groupingBy(ItemId::customerId, TreeMap::new, Collectors.toList()))
                .values()
                .stream()
                .map(this::of)
                .toList();
    }

    private RepairEvidence of(List<ItemId> items) {
        Map<PartitionId, StoreRecords> stores = new TreeMap<>();
        for (StoreServer server : cluster.stores) {
            Map<ItemId, ItemRecord> held =
                    items.stream().collect(Collectors.toMap(item -> item, item -> recordOf(server.store.item(item))));
            stores.put(
                    server.id(),
                    new StoreRecords(server.store.customer(items.get(0).customerId()), held));
        }
        return new RepairEvidence(cluster.map.rule(), mapOf(items), stores, Set.of());
    }

    /** A shadow of rows has only tried whether they fit. */
    static ItemRecord recordOf(ModelItem held) {
        boolean isRehearsal = ModelRows.isOf(held.id) && held.own().role() == Role.SHADOW;
        return new ItemRecord(
                held.own(), isRehearsal ? Math.min(1, held.rows().orders().size()) : held.version());
    }

    private MapRecords mapOf(List<ItemId> items) {
        ItemId any = items.get(0);
        Map<ItemId, MapRecords.Entry> entries = new HashMap<>();
        Map<ItemId, StoredRecord> migrations = new HashMap<>();
        for (ItemId item : items) {
            cluster.map.entry(item).ifPresent(home -> entries.put(item, entry(home)));
            cluster.record(item).or(() -> cluster.parked(item)).ifPresent(stored -> migrations.put(item, stored));
        }
        ItemId all = ShardMapView.wholeCustomer(any);
        cluster.record(all).or(() -> cluster.parked(all)).ifPresent(stored -> migrations.put(all, stored));
        boolean isReserved = cluster.etcd
                .get(ModelHomeEffects.RESERVATIONS + any.customerId(), Reservation.class)
                .isPresent();
        MapRecords.Change unlessReserved =
                cluster.retirements.isMarked(any.customerId()) ? MapRecords.Change.RETIREMENT : MapRecords.Change.NONE;
        return new MapRecords(
                any.customerId(),
                Optional.of(any).filter(ModelRows::isOf).map(ItemId::itemId),
                cluster.etcd.get(ShardMapView.customerKey(any), Home.class).map(this::entryOfCustomer),
                entries,
                migrations,
                0,
                isReserved ? MapRecords.Change.HANDOVER : unlessReserved);
    }

    private MapRecords.Entry entry(Home home) {
        return new MapRecords.Entry(home, epochsOfMoves.contains(home.epoch()), 0);
    }

    /** A later handover replaces the entry that a migration has written, and names its move too. */
    private MapRecords.Entry entryOfCustomer(Home home) {
        return new MapRecords.Entry(home, epochsOfCustomers.stream().anyMatch(epoch -> epoch <= home.epoch()), 0);
    }

    void apply(Correction correction) {
        cluster.world.log(correction::toString);
        switch (correction) {
            case Correction.Replace step ->
                cluster.store(step.store()).store.item(step.item()).becomeOwnedBy(step.next());
            case Correction.Delete step ->
                cluster.store(step.store()).store.item(step.item()).delete();
            case Correction.SetHome step ->
                cluster.store(step.store()).store.setCustomer(step.customerId(), step.home());
            case Correction.EnterItem step -> write(ShardMapView.itemKey(step.item()), step.home());
            case Correction.EnterCustomer step ->
                write(
                        ShardMapView.customerKey(new ItemId(step.customerId(), ItemId.WHOLE_CUSTOMER)),
                        Optional.of(step.home()));
            case Correction.RemoveMigration step ->
                forgetMigration(step.migration().record().item());
            case Correction.Erase _ -> throw new IllegalStateException("the model repairs no erasure: " + correction);
        }
    }

    void abort(StoredRecord stored) {
        MigrationRecord record = stored.record();
        MigrationRecord aborting = record.claimedBy(record.executor())
                .moved(MigrationState.ABORTING, Cause.STORE_FAILED.name(), record.stateSince());
        write(
                EtcdRecords.PREFIX + record.item().key(),
                Optional.of(new StoredRecord(aborting, stored.epoch(), cluster.etcd.revision() + 1)));
    }

    void loseEtcd() {
        if (cluster.world.retires) {
            cluster.retirements.lose();
        }
        for (ItemId item : cluster.items()) {
            write(ShardMapView.itemKey(item), Optional.empty());
            write(ShardMapView.customerKey(item), Optional.empty());
            forgetMigration(item);
            if (cluster.world.migratesCustomers) {
                forgetMigration(ShardMapView.wholeCustomer(item));
            }
        }
    }

    void forgetMigration(ItemId item) {
        write(EtcdRecords.PREFIX + item.key(), Optional.empty());
        write(Parking.PREFIX + item.key(), Optional.empty());
    }

    private void write(String key, Optional<?> value) {
        cluster.etcd.transact(List.of(), new ModelEtcd.Write(key, value, 0));
    }
}
