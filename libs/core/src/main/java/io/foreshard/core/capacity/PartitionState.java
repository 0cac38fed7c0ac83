package io.foreshard.core.capacity;

import io.foreshard.core.PartitionId;
import java.io.Serializable;

/**
 * A record of {@code partition-status}. Immutable.
 *
 * @param capacityBytes 0 for no limit
 * @param latencyMicros round trip of a probe
 */
public record PartitionState(
        PartitionId partition,
        boolean reachable,
        long items,
        long bytes,
        long capacityBytes,
        long latencyMicros,
        boolean draining)
        implements Serializable {

    /** Returns the state after so many bytes have arrived. */
    public PartitionState plus(long moreBytes) {
        return new PartitionState(
                partition, reachable, items, bytes + moreBytes, capacityBytes, latencyMicros, draining);
    }

    /** Share of the capacity in use, 0 without a limit. */
    public double fill() {
        return capacityBytes <= 0 ? 0 : (double) bytes / capacityBytes;
    }
}
