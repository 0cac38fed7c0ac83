package io.foreshard.controlplane.migrations;

import com.google.common.collect.Lists;
import io.etcd.jetcd.op.Cmp;
import io.etcd.jetcd.op.Op;
import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.client.Ops;
import io.foreshard.controlplane.shardmap.ShardMap;
import io.foreshard.core.DefaultRule;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.migration.MigrationRecord;
import java.util.List;
import java.util.Map;

/** What the migration of a customer asks etcd about the customer's keys. Thread-safe; calls block. */
public record KeyEntries(EtcdClient client) {
    /** By default etcd takes 128 operations in a transaction. */
    private static final int KEYS_PER_TRANSACTION = 100;

    /** Returns the migrations of single keys whose stores have yet to follow their outcome. Parked ones are not among them. */
    public List<MigrationRecord> unsettled(String customerId) {
        List<MigrationRecord> active = client.list(client.keys().recordsOf(customerId)).stream()
                .map(stored -> MigrationCodec.decode(stored).record())
                .filter(record -> record.isUnsettled() && !record.isOfCustomer())
                .toList();
        if (active.isEmpty()) {
            return active;
        }
        DefaultRule rule = new ShardMap(client).rule().orElseThrow();
        return active.stream().filter(record -> !rule.isOfTables(record.item())).toList();
    }

    /** Returns the keys whose entries name the partition of this home at an earlier epoch. */
    public List<ItemId> cameBefore(String customerId, Home home) {
        return new ShardMap(client)
                .homesOfValues(customerId).entrySet().stream()
                        .filter(one -> one.getValue().partition().equals(home.partition())
                                && one.getValue().epoch() < home.epoch())
                        .map(Map.Entry::getKey)
                        .sorted()
                        .toList();
    }

    /** Returns false if the record of the customer's migration has left this revision. Until then no key can get another entry. */
    public boolean remove(ItemId wholeCustomer, long revision, List<ItemId> keys) {
        List<Cmp> isUnchanged = List.of(Ops.unchanged(client.keys().record(wholeCustomer), revision));
        for (List<ItemId> page : Lists.partition(keys, KEYS_PER_TRANSACTION)) {
            Op[] deletions =
                    page.stream().map(client.keys()::mapItem).map(Ops::delete).toArray(Op[]::new);
            if (!client.change("remove the entries of " + wholeCustomer, isUnchanged, deletions)
                    .isSucceeded()) {
                return false;
            }
        }
        return true;
    }
}
