package io.foreshard.workflows.evacuation;

import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.controls.ControlKeys;
import io.foreshard.controlplane.homes.EvacuationRegister;
import io.foreshard.controlplane.migrations.MigrationRecordStore;
import io.foreshard.controlplane.migrations.ParkedRecords;
import io.foreshard.controlplane.shardmap.ShardMap;
import io.foreshard.core.DefaultRule;
import io.foreshard.core.PartitionId;
import io.foreshard.core.migration.StoredRecord;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.core.store.PartitionStore.ItemPage;
import io.foreshard.partitions.AsyncPartitionStore;
import io.foreshard.partitions.Remnant;
import io.foreshard.partitions.TableCustomers;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/** Finds out whether anything still depends on a partition that is being evacuated. Blocks. */
public final class Removal {

    private Removal() {}

    /**
     * What keeps the partition from being removed, in words; empty if nothing does. It reports the first kind of obstacle only.
     *
     * <p>The order matters. Nothing can begin to arrive in such a partition, so what was arriving is found as under way or else in the map. What leaves
     * meanwhile is found in the map, or else as under way by the second look.
     */
    public static Optional<String> obstacle(EtcdClient etcd, AsyncPartitionStore store) {
        PartitionId partition = store.id();
        EvacuationRegister evacuations = new EvacuationRegister(etcd);
        if (!new ControlKeys(etcd).read().evacuating().contains(partition)) {
            return Optional.of("it is not being evacuated");
        }
        if (new ShardMap(etcd).rule().orElseThrow().names(partition)
                || evacuations.handovers().contains(partition)) {
            return Optional.of("the default rule still starts customers there");
        }
        return underWay(etcd, partition)
                .or(() -> Optional.of(evacuations.residents(partition, 0).count())
                        .filter(count -> count > 0)
                        .map(count -> "customers who live there: " + count))
                .or(() -> underWay(etcd, partition))
                .or(() -> leftOver(store));
    }

    /**
     * The places in the partition's database whose rows no move takes along, and which are therefore lost with it. Ask once there is no obstacle.
     *
     * @param configuredGroups the names of all table groups
     */
    public static List<Remnant> remainingRows(
            AsyncPartitionStore store, Collection<String> configuredGroups, DefaultRule rule) {
        List<Remnant> remaining = new ArrayList<>();
        store.tables().map(TableCustomers::remnants).ifPresent(search -> {
            List<String> installed = search.groups();
            if (installed.isEmpty()) {
                remaining.addAll(search.tablesWithRows());
            }
            installed.forEach(group -> remaining.addAll(search.remainingRows(group)));
            configuredGroups.stream()
                    .filter(group ->
                            !installed.contains(group) && !rule.tableGroups().containsKey(group))
                    .forEach(group -> remaining.add(Remnant.ofUnadopted(group)));
        });
        return remaining.stream().distinct().toList();
    }

    private static Optional<String> underWay(EtcdClient etcd, PartitionId partition) {
        if (new EvacuationRegister(etcd).isBeingAssigned(partition)) {
            return Optional.of("the home of a customer is being changed");
        }
        MigrationRecordStore.Listing listing = new MigrationRecordStore(etcd).list();
        long migrations = listing.unreadable().size()
                + listing.records().stream()
                        .map(StoredRecord::record)
                        .filter(record -> record.target().equals(partition)
                                || record.sourceHome().partition().equals(partition))
                        .count()
                + new ParkedRecords(etcd).latest(partition, 1).count();
        return migrations == 0
                ? Optional.empty()
                : Optional.of("migrations that have not ended: " + migrations + "; see foreshard migrations");
    }

    /** The store itself has the last word: it may hold what the map does not know of, such as rows whose key is no valid id of a customer. */
    private static Optional<String> leftOver(AsyncPartitionStore store) {
        String cursor = ItemPage.START;
        do {
            ItemPage page = store.listAll(cursor, PartitionStore.MAX_PAGE);
            if (!page.items().isEmpty()) {
                return Optional.of(
                        "its store still holds " + page.items().get(0).item() + "; run foreshard reconcile");
            }
            cursor = page.next();
        } while (!cursor.equals(ItemPage.END));
        return store.tables()
                .flatMap(tables -> tables.groupsWithRows().stream().findFirst())
                .map(group -> "the tables of " + group + " have rows that Foreshard cannot move");
    }
}
