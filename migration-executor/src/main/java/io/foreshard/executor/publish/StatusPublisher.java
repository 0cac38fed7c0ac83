package io.foreshard.executor.publish;

import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.configuration.PartitionConfiguration;
import io.foreshard.controlplane.controls.OperatorControls;
import io.foreshard.controlplane.members.Election;
import io.foreshard.executor.run.StoreStatus;
import io.foreshard.executor.run.Stores;
import io.foreshard.runtime.Task;
import io.foreshard.schemas.PartitionStatus;
import io.foreshard.schemas.codec.RecordCodec;
import io.foreshard.schemas.codec.RecordKeys;
import io.foreshard.schemas.codec.Topic;
import java.time.InstantSource;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/**
 * While this executor is elected, publishes the status of every partition. The planner has no access to etcd, so each status also names the table
 * groups that no application follows. Thread-safe; does not block.
 */
public final class StatusPublisher {

    private final ForeshardConfiguration configuration;
    private final Stores stores;
    private final Supplier<OperatorControls> controls;
    private final Supplier<Set<String>> unfollowedGroups;
    private final Election election;
    private final Outbox outbox;
    private final RecordCodec<PartitionStatus> codec = RecordCodec.of(PartitionStatus.class);
    private final InstantSource clock = InstantSource.system();

    public StatusPublisher(
            ForeshardConfiguration configuration,
            Stores stores,
            Supplier<OperatorControls> controls,
            Supplier<Set<String>> unfollowedGroups,
            Election election,
            Outbox outbox) {
        this.configuration = configuration;
        this.stores = stores;
        this.controls = controls;
        this.unfollowedGroups = unfollowedGroups;
        this.election = election;
        this.outbox = outbox;
    }

    /** The task follows the election of the shard map's publisher, and does not campaign itself. */
    public Task task() {
        return Task.every("status-publisher", Stores.PROBE_EVERY, this::publishAll)
                .when(() -> election.term().isPresent());
    }

    private void publishAll() {
        configuration.partitions().values().forEach(this::publish);
    }

    private void publish(PartitionConfiguration partition) {
        StoreStatus status = stores.status(partition.id());
        // Planner and sidecars have to pass by a store that is not durable, just as they pass by a drained one.
        boolean takesNothing = controls.get().isDraining(partition.id())
                || stores.lackOfDurability(partition.id()).isPresent();
        PartitionStatus record = PartitionStatus.newBuilder()
                .setPartition(partition.id().name())
                .setRegion(partition.region().name())
                .setTimestamp(clock.millis())
                .setReachable(status.reachable())
                .setItems(status.items())
                .setBytes(status.bytes())
                .setCapacityBytes(partition.capacityBytes())
                .setLatencyMicros(status.latencyMicros())
                .setDraining(takesNothing)
                .setUnfollowedGroups(List.copyOf(unfollowedGroups.get()))
                .build();
        var _ = outbox.send(Topic.PARTITION_STATUS, RecordKeys.of(record), codec.encode(record));
    }
}
