package io.foreshard.partitions;

import io.foreshard.core.PartitionId;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.core.store.StoreClock;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares the clock of this process with those of the stores, as their answers show them, and logs when one differs by more than a limit. To be
 * run regularly, on one thread; the rest is thread-safe.
 */
public final class ClockWatch implements Runnable {

    private static final Logger LOG = LoggerFactory.getLogger(ClockWatch.class);

    private final Map<PartitionId, StoreClock> clocks = new TreeMap<>();
    private final Duration limit;
    private final InstantSource clock;
    private final Listener listener;
    private final Map<PartitionId, Long> aheadMillis = new ConcurrentHashMap<>();
    private final Set<PartitionId> differing = ConcurrentHashMap.newKeySet();

    /** Gets every comparison. */
    @FunctionalInterface
    public interface Listener {
        /**
         * What was found.
         *
         * @param storeAheadMillis negative if the store's clock is behind
         * @param agree whether they differ by no more than the limit, as far as can be seen
         */
        void compared(PartitionId partition, long storeAheadMillis, boolean agree);
    }

    public ClockWatch(
            Collection<? extends PartitionStore> stores, Duration limit, InstantSource clock, Listener listener) {
        stores.forEach(store -> clocks.put(store.id(), store.clock()));
        this.limit = limit;
        this.clock = clock;
        this.listener = listener;
    }

    /** By how much this process's clock is ahead of the store's; NaN, as monitoring expects, until an answer has shown it. */
    public double skewSeconds(PartitionId partition) {
        Long ahead = aheadMillis.get(partition);
        return ahead == null ? Double.NaN : -ahead / 1000.0;
    }

    @Override
    public void run() {
        clocks.forEach((partition, store) -> store.at(System.nanoTime())
                .ifPresent(reading -> compare(partition, reading.millis() - clock.millis(), reading.errorMillis())));
    }

    private void compare(PartitionId partition, long ahead, long errorMillis) {
        aheadMillis.put(partition, ahead);
        boolean agree = Math.abs(ahead) - errorMillis <= limit.toMillis();
        listener.compared(partition, ahead, agree);
        if (!agree && differing.add(partition)) {
            LOG.warn(
                    "the clock of this host is {} ms {} that of partition '{}'; expected at most {} ms: synchronize both"
                            + " (NTP); until then, reads may go to the home instead of a cache or a shadow",
                    Math.abs(ahead),
                    ahead > 0 ? "behind" : "ahead of",
                    partition,
                    limit.toMillis());
        } else if (agree && differing.remove(partition)) {
            LOG.info("the clock of this host agrees with that of partition '{}' again", partition);
        }
    }
}
