package io.foreshard.sidecar;

import static java.util.Objects.requireNonNull;

import io.foreshard.configuration.Endpoint;
import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.core.PartitionId;
import io.foreshard.core.Region;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.partitions.AsyncPartitionStore;
import io.foreshard.partitions.ConfiguredPartitions;
import io.foreshard.runtime.Resources;
import io.foreshard.runtime.Supervisor;
import io.foreshard.sidecar.command.HomeCommands;
import io.foreshard.workflows.recovery.StoreGuard;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The stores of all partitions as one sidecar reaches them, each behind its guard. Thread-safe. */
final class SidecarStores implements HomeCommands.Partitions {

    private final Map<PartitionId, StoreGuard> guards = new TreeMap<>();
    private final Map<PartitionId, AsyncPartitionStore> all = new TreeMap<>();
    private final Map<PartitionId, PartitionStore> local = new HashMap<>();
    private final Map<PartitionId, HomeCommands.Address> addresses = new HashMap<>();

    SidecarStores(
            ForeshardConfiguration configuration,
            Region region,
            EtcdClient etcd,
            Resources resources,
            Supervisor supervisor) {
        configuration.partitions().forEach((id, partition) -> {
            StoreGuard guard = resources.add(
                    new StoreGuard(partition, ConfiguredPartitions.options(configuration, partition, region), etcd));
            guard.start(supervisor);
            guards.put(id, guard);
            all.put(id, guard.store());
            if (partition.region().equals(region)) {
                local.put(id, guard.store());
            }
            Endpoint at = partition.endpointFrom(region);
            addresses.put(
                    id,
                    new HomeCommands.Address(
                            partition.region().name(),
                            at.host(),
                            at.port(),
                            partition.database(),
                            partition.tls().enabled()));
        });
    }

    Map<PartitionId, AsyncPartitionStore> all() {
        return all;
    }

    /** Returns those of this region. */
    Map<PartitionId, PartitionStore> local() {
        return local;
    }

    StoreGuard guard(PartitionId partition) {
        return requireNonNull(guards.get(partition));
    }

    @Override
    public Optional<HomeCommands.Address> addressOf(PartitionId partition) {
        return Optional.ofNullable(addresses.get(partition));
    }

    @Override
    public Optional<String> objectionTo(PartitionId partition, String incarnation) {
        return Optional.ofNullable(guards.get(partition)).flatMap(guard -> guard.objectionTo(incarnation));
    }
}
