package io.foreshard.flink.planner;

import io.foreshard.core.Home;
import io.foreshard.core.PartitionId;
import io.foreshard.core.capacity.PartitionState;
import io.foreshard.schemas.AccessRun;
import io.foreshard.schemas.PartitionStatus;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The homes and partitions that records name, in core's terms. Pure functions. */
final class Observations {

    private Observations() {}

    static PartitionState of(PartitionStatus status) {
        return new PartitionState(
                new PartitionId(status.getPartition()),
                status.getReachable(),
                status.getItems(),
                status.getBytes(),
                status.getCapacityBytes(),
                status.getLatencyMicros(),
                status.getDraining());
    }

    static Optional<Home> customerHome(AccessRun run) {
        return Optional.ofNullable(run.getCustomerHome())
                .flatMap(named -> home(named.getPartition(), named.getEpoch()));
    }

    /** The home that a record names, or empty if it names none. */
    static Optional<Home> home(@Nullable String partition, long epoch) {
        return partition == null || partition.isEmpty() || epoch < 1
                ? Optional.empty()
                : Optional.of(new Home(new PartitionId(partition), epoch));
    }
}
