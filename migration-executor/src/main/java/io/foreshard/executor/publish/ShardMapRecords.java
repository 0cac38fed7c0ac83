package io.foreshard.executor.publish;

import io.foreshard.controlplane.shardmap.MapEntry;
import io.foreshard.core.PartitionId;
import io.foreshard.schemas.MapScope;
import io.foreshard.schemas.ShardMapChange;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** Makes the records of {@code shard-map}. */
final class ShardMapRecords {

    private ShardMapRecords() {}

    static ShardMapChange of(io.foreshard.controlplane.shardmap.ShardMapChange change) {
        if (change instanceof io.foreshard.controlplane.shardmap.ShardMapChange.OfItem item) {
            return entry(MapScope.ITEM, item.entry(), change.revision())
                    .setCustomerId(item.item().customerId())
                    .setItemId(item.item().itemId())
                    .build();
        }
        if (change instanceof io.foreshard.controlplane.shardmap.ShardMapChange.OfCustomer customer) {
            return entry(MapScope.CUSTOMER, customer.entry(), change.revision())
                    .setCustomerId(customer.customerId())
                    .build();
        }
        var rule = ((io.foreshard.controlplane.shardmap.ShardMapChange.OfRule) change).rule();
        return ShardMapChange.newBuilder()
                .setScope(MapScope.RULE)
                .setEpoch(rule.epoch())
                .setPartitions(rule.partitions().stream().map(PartitionId::name).toList())
                .setTableGroups(rule.tableGroups().entrySet().stream()
                        .collect(Collectors.toMap(
                                Map.Entry::getKey, group -> group.getValue().name())))
                .setRevision(change.revision())
                .build();
    }

    /** A removed entry has no home, and epoch 0. */
    private static ShardMapChange.Builder entry(MapScope scope, Optional<MapEntry> entry, long revision) {
        return ShardMapChange.newBuilder()
                .setScope(scope)
                .setPartition(
                        entry.map(known -> known.home().partition().name()).orElse(null))
                .setEpoch(entry.map(known -> known.home().epoch()).orElse(0L))
                .setPreviousPartition(
                        entry.flatMap(MapEntry::previous).map(PartitionId::name).orElse(null))
                .setMigrationId(entry.flatMap(MapEntry::migrationId).orElse(null))
                .setRevision(revision);
    }
}
