package io.foreshard.sidecar.policy;

import io.foreshard.core.PartitionId;
import io.foreshard.core.capacity.PartitionState;
import io.foreshard.schemas.PartitionStatus;
import io.foreshard.schemas.topics.TopicHandler;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** The latest record of {@code partition-status} for each partition. Fed by one thread, read by any. */
public final class PartitionStates implements TopicHandler<PartitionStatus> {

    /** Executors publish every few seconds. What they published before they stopped must not keep customers out of a partition for ever. */
    public static final Duration MAX_AGE = Duration.ofMinutes(5);

    private final Map<String, PartitionStatus> latest = new ConcurrentHashMap<>();
    private final InstantSource clock;

    public PartitionStates(InstantSource clock) {
        this.clock = clock;
    }

    @Override
    public void accept(PartitionStatus status) {
        latest.put(status.getPartition(), status);
    }

    /** The states of all partitions come within moments of each other, and then none for seconds. */
    @Override
    public Duration gathering() {
        return Duration.ofSeconds(1);
    }

    /** Empty if nothing recent is known. */
    public Optional<PartitionState> of(PartitionId partition) {
        return Optional.ofNullable(latest.get(partition.name()))
                .filter(status -> clock.millis() - status.getTimestamp() < MAX_AGE.toMillis())
                .map(status -> new PartitionState(
                        partition,
                        status.getReachable(),
                        status.getItems(),
                        status.getBytes(),
                        status.getCapacityBytes(),
                        status.getLatencyMicros(),
                        status.getDraining()));
    }
}
