package io.foreshard.stack;

import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.controlplane.client.ConfiguredEtcd;
import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.shardmap.ShardMap;
import io.foreshard.core.DefaultRule;
import io.foreshard.core.PartitionId;
import io.foreshard.core.Region;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.partitions.ConfiguredPartitions;
import io.foreshard.partitions.PartitionStores;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Predicate;

/** Partitions and etcd of a stack, without the latency proxy: for what prepares a measurement, and checks it. */
public record DirectStores(EtcdClient etcd, DefaultRule rule, Map<PartitionId, PartitionStore> byPartition)
        implements AutoCloseable {

    public static DirectStores open(ForeshardConfiguration configuration) {
        return open(configuration, region -> true);
    }

    /** @param regions whose partitions are wanted */
    public static DirectStores open(ForeshardConfiguration configuration, Predicate<Region> regions) {
        Region controlPlane = configuration.controlPlaneRegions().get(0);
        EtcdClient etcd = EtcdClient.connect(ConfiguredEtcd.options(configuration.etcd(), controlPlane));
        DefaultRule rule = new ShardMap(etcd).rule().orElseThrow();
        Map<PartitionId, PartitionStore> stores = new LinkedHashMap<>();
        configuration.partitions().forEach((id, partition) -> {
            if (regions.test(partition.region())) {
                PartitionStore store = PartitionStores.open(
                        ConfiguredPartitions.optionsUnverified(configuration, partition, partition.region()));
                stores.put(id, store);
                store.initialize(rule);
            }
        });
        return new DirectStores(etcd, rule, stores);
    }

    @Override
    public void close() {
        byPartition.values().forEach(PartitionStore::close);
        etcd.close();
    }
}
