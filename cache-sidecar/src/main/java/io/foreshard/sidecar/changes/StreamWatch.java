package io.foreshard.sidecar.changes;

import io.foreshard.core.PartitionId;
import io.foreshard.sidecar.items.ChangeLogWatermarks;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs when a partition's change log has been silent for longer than copies may be old, because of its publisher or Kafka, and when it
 * is back. To be run regularly, on one thread.
 */
public final class StreamWatch implements Runnable {

    private static final Logger LOG = LoggerFactory.getLogger(StreamWatch.class);

    private final ChangeLogWatermarks watermarks;
    private final Set<PartitionId> partitions;
    private final Duration bound;
    private final InstantSource clock;
    private final Set<PartitionId> silent = new HashSet<>();

    public StreamWatch(
            ChangeLogWatermarks watermarks,
            Set<PartitionId> partitions,
            Duration bound,
            MeterRegistry registry,
            InstantSource clock) {
        this.watermarks = watermarks;
        this.partitions = Set.copyOf(partitions);
        this.bound = bound;
        this.clock = clock;
        for (PartitionId partition : partitions) {
            silent.add(partition); // until its first heartbeat
            var _ = Gauge.builder("foreshard.changes.lag.seconds", () -> lagSeconds(partition))
                    .description("How far the change log of a partition, as followed here, is behind")
                    .tag("partition", partition.name())
                    .register(registry);
        }
    }

    private double lagSeconds(PartitionId partition) {
        long millis = watermarks.lagMillis(partition, clock.millis());
        return millis == Long.MAX_VALUE ? Double.POSITIVE_INFINITY : millis / 1000.0;
    }

    /** Returns whether the partition's changes arrive within the staleness bound. Any thread may call it. */
    public boolean isCurrent(PartitionId partition) {
        return watermarks.lagMillis(partition, clock.millis()) <= bound.toMillis();
    }

    @Override
    public void run() {
        for (PartitionId partition : partitions) {
            boolean current = isCurrent(partition);
            if (current && silent.remove(partition)) {
                LOG.info("the change log of partition '{}' is current: its items are served from caches", partition);
            } else if (!current && silent.add(partition)) {
                LOG.warn(
                        "no change log of partition '{}' for {} ms: its items are not served from caches; check its"
                                + " publisher, Kafka and long transactions in its database",
                        partition,
                        bound.toMillis());
            }
        }
    }
}
