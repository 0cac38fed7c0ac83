package io.foreshard.cli.moves;

import io.foreshard.cli.CommandFailure;
import io.foreshard.cli.Deployment;
import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.configuration.PartitionConfiguration;
import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.controls.ControlKeys;
import io.foreshard.controlplane.controls.OperatorControls;
import io.foreshard.controlplane.shardmap.ShardMap;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.Region;
import io.foreshard.core.Topology;
import io.foreshard.core.capacity.PartitionBoard;
import io.foreshard.core.capacity.PartitionState;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.core.store.StoreException;
import java.util.List;
import java.util.Optional;

/**
 * What {@code --to} names: a partition, or else a region. Immutable.
 *
 * @param partitions the one partition, or all of the region; at least one
 */
record MoveTarget(Deployment deployment, List<PartitionId> partitions) {

    static MoveTarget named(Deployment deployment, String name) {
        Topology topology = deployment.configuration().toTopology();
        boolean isPartition =
                topology.partitions().keySet().stream().anyMatch(id -> id.name().equals(name));
        Optional<Region> region = topology.regions().stream()
                .filter(one -> one.name().equals(name))
                .findFirst();
        if (isPartition || region.isEmpty()) {
            return new MoveTarget(deployment, List.of(Deployment.known(deployment.configuration(), name)));
        }
        if (!topology.hasPartitionIn(region.get())) {
            throw new CommandFailure("region " + name + " has no partition");
        }
        return new MoveTarget(deployment, topology.partitionsIn(region.get()));
    }

    /** Within a region, data stays in the partition that it is in, and otherwise goes where the planner would put it. */
    PartitionId partitionFor(ItemId item, EtcdClient etcd) {
        if (partitions.size() == 1) {
            return partitions.get(0);
        }
        OperatorControls controls = new ControlKeys(etcd).read();
        PartitionId present = new ShardMap(etcd).locate(item).home().partition();
        if (partitions.contains(present) && !controls.isDraining(present)) {
            return present;
        }
        ForeshardConfiguration configuration = deployment.configuration();
        PartitionBoard board = new PartitionBoard(configuration.planner().capacityHeadroom());
        partitions.forEach(id -> board.put(stateOf(configuration.partition(id).orElseThrow(), controls)));
        Topology topology = configuration.toTopology();
        Region region = topology.regionOf(partitions.get(0)).orElseThrow();
        return board.chooser(topology)
                .within(item, region, partition -> true)
                .orElseThrow(() -> new CommandFailure("no partition of " + region + " can take " + item + ": each of "
                        + partitions + " is full, drained or unreachable, or cannot hold it"));
    }

    private PartitionState stateOf(PartitionConfiguration partition, OperatorControls controls) {
        boolean draining = controls.isDraining(partition.id());
        try (PartitionStore store = deployment.store(partition)) {
            PartitionStore.Size size = store.size();
            return new PartitionState(
                    partition.id(), true, size.items(), size.bytes(), partition.capacityBytes(), 0, draining);
        } catch (StoreException e) {
            return new PartitionState(partition.id(), false, 0, 0, partition.capacityBytes(), 0, draining);
        }
    }
}
