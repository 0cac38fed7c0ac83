package io.foreshard.sidecar.routing;

import io.foreshard.configuration.SidecarSettings;
import io.foreshard.core.PartitionId;
import io.foreshard.core.access.Routing;
import io.foreshard.partitions.Reachability;
import java.time.Duration;
import java.util.Set;
import java.util.function.Function;

/**
 * How a {@link HomeRouter} asks the homes.
 *
 * @param nearby partitions of this region
 * @param readers threads that read from one home, each a batch at a time
 * @param writers threads that write to one home, each a batch at a time; a third of them for pipelines
 * @param maxQueued groups of reads, and writes, that wait for one home
 */
public record RouterSettings(
        Set<PartitionId> nearby,
        Routing routing,
        int readers,
        int writers,
        int maxQueued,
        StoreWrites writes,
        HomeAssigner newCustomers,
        Function<PartitionId, Reachability> reachability) {

    private static final int MAX_QUEUED = 10_000;
    private static final Duration FIRST_RETRY = Duration.ofMillis(2);
    private static final Duration MAX_RETRY_PAUSE = Duration.ofMillis(50);

    /** @param connections to each partition; half of them read, and half write */
    public static RouterSettings of(
            SidecarSettings settings,
            Set<PartitionId> nearby,
            int connections,
            StoreWrites writes,
            HomeAssigner newCustomers) {
        Routing routing = new Routing(
                settings.freezeWaitBound(),
                Deadline.workTimeOf(settings.requestTimeout()),
                FIRST_RETRY,
                MAX_RETRY_PAUSE);
        int half = Math.max(1, connections / 2);
        return new RouterSettings(nearby, routing, half, half, MAX_QUEUED, writes, newCustomers, Reachability::new);
    }

    /** New customers stay where the default rule says. */
    public RouterSettings(
            Set<PartitionId> nearby, Routing routing, int readers, int writers, int maxQueued, StoreWrites writes) {
        this(nearby, routing, readers, writers, maxQueued, writes, HomeAssigner.BY_RULE, Reachability::new);
    }

    /** Without this, no home ever counts as down. */
    public RouterSettings withReachability(Function<PartitionId, Reachability> probed) {
        return new RouterSettings(nearby, routing, readers, writers, maxQueued, writes, newCustomers, probed);
    }
}
