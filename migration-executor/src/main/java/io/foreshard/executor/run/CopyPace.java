package io.foreshard.executor.run;

import io.foreshard.core.PartitionId;
import io.foreshard.runtime.Ticker;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** How fast one partition may be copied into: by bytes, and by what its store bears. Thread-safe. */
final class CopyPace {

    private static final Logger LOG = LoggerFactory.getLogger(CopyPace.class);

    /** What may go immediately after a pause. More would show as a burst above the limit. */
    private static final long BURST_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    private final PartitionId partition;
    private final Duration toleratedLatency;
    private final StorePace store;
    private final Ticker ticker;
    private long nextNanos;

    CopyPace(PartitionId partition, Duration toleratedLatency, Ticker ticker) {
        this.partition = partition;
        this.toleratedLatency = toleratedLatency;
        this.ticker = ticker;
        this.nextNanos = ticker.nanos() - BURST_NANOS;
        this.store = new StorePace(toleratedLatency.toNanos(), ticker.nanos());
    }

    /**
     * Takes the turn of so many bytes. Large copies are not starved by small ones, since each takes its turn when it asks and then waits for it.
     *
     * @return how long until it has come
     */
    synchronized Duration reserveBytes(long bytes, double bytesPerSecond) {
        long now = ticker.nanos();
        long wait = Math.max(nextNanos - now, -BURST_NANOS);
        nextNanos = now + wait + (long) (bytes / bytesPerSecond * 1e9);
        return Duration.ofNanos(Math.max(0, wait));
    }

    /** Takes the turn of a new copy into a store that may have become slower. @return how long until it has come */
    Duration reserveCopy() {
        return Duration.ofNanos(store.reserve(ticker.nanos()));
    }

    double copiesPerSecond() {
        return store.copiesPerSecond();
    }

    void answered(long tookNanos) {
        StorePace.Change change = store.answered(tookNanos, ticker.nanos());
        if (change == StorePace.Change.SLOWED) {
            LOG.warn(
                    "new copies into partition {} are limited to {} per second: most of its small calls take over {}"
                            + " ms longer than the usual {} ms (executor.toleratedLatency)",
                    partition,
                    String.format(Locale.ROOT, "%.1f", store.copiesPerSecond()),
                    toleratedLatency.toMillis(),
                    String.format(Locale.ROOT, "%.1f", store.usualNanos() / 1e6));
        } else if (change == StorePace.Change.FREED) {
            LOG.info("new copies into partition {} are no longer limited", partition);
        }
    }
}
