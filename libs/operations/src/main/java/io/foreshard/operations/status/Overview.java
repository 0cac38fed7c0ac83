package io.foreshard.operations.status;

import io.foreshard.operations.ledger.Benefit;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The regions, what has moved between them recently, and what that has achieved. Immutable.
 *
 * @param flowsSince the flows count the moves since then
 * @param benefit absent if the ledger cannot be read
 */
public record Overview(
        Instant time,
        List<RegionSummary> regions,
        Instant flowsSince,
        List<Flow> flows,
        @Nullable Benefit benefit) {

    public Overview {
        regions = List.copyOf(regions);
        flows = List.copyOf(flows);
    }

    /** @param sidecars how many are running there */
    public record RegionSummary(String name, boolean paused, int sidecars, List<PartitionSummary> partitions) {

        public RegionSummary {
            partitions = List.copyOf(partitions);
        }
    }

    /**
     * @param kind {@code POSTGRES} or {@code REDIS}
     * @param items 0 if it is not reachable
     * @param capacityBytes 0 for no limit
     */
    public record PartitionSummary(
            String name,
            String kind,
            boolean reachable,
            long items,
            long bytes,
            long capacityBytes,
            boolean draining) {}

    /**
     * The items that have moved from one region to another.
     *
     * @param usd what sending their bytes has cost at the configured prices
     */
    public record Flow(String from, String to, long moves, long bytes, double usd) {}
}
