package io.foreshard.sidecar;

import io.foreshard.core.store.PartitionStore;
import io.foreshard.core.store.StoreException;
import io.foreshard.runtime.DaemonThreads;
import io.foreshard.runtime.LimitedLog;
import io.foreshard.runtime.Resources;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Erases the expired values of one partition of this region, while this process is elected for it. It passes through all records at a bounded rate, so it also
 * finds what earlier releases have written. Runs on one thread.
 */
final class ExpirySweep implements Runnable {

    private static final Logger LOG = LoggerFactory.getLogger(ExpirySweep.class);

    /** A Redis serves nobody else during one call. */
    private static final int MAX_RECORDS_PER_CALL = 500;

    /** A small partition is not searched again and again. */
    private static final long PAUSE_BETWEEN_PASSES_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final PartitionStore store;
    private final BooleanSupplier elected;
    private final int recordsPerSecond;
    private final Counter erased;
    private final LimitedLog outages = LimitedLog.oncePerOutage(LOG);
    private String cursor = PartitionStore.ItemPage.START;
    private long resumeAtNanos = System.nanoTime();

    /** @param recordsPerSecond 0 turns it off */
    ExpirySweep(PartitionStore store, BooleanSupplier elected, int recordsPerSecond, MeterRegistry registry) {
        this.store = store;
        this.elected = elected;
        this.recordsPerSecond = recordsPerSecond;
        this.erased = Counter.builder("foreshard.sidecar.expired.erased")
                .description("Expired values that this sidecar has erased from a partition")
                .tag("partition", store.id().name())
                .register(registry);
    }

    /** Runs on a thread of its own until the resources are closed, so that it never delays the change log. */
    void start(Resources resources) {
        if (recordsPerSecond > 0) {
            var thread = Executors.newSingleThreadScheduledExecutor(DaemonThreads.named("expiry-" + store.id()));
            resources.add(thread::shutdownNow);
            long pauseMicros = 1_000_000L * recordsPerCall() / recordsPerSecond;
            var unused = thread.scheduleWithFixedDelay(this, pauseMicros, pauseMicros, TimeUnit.MICROSECONDS);
        }
    }

    private int recordsPerCall() {
        return Math.min(recordsPerSecond, MAX_RECORDS_PER_CALL);
    }

    @Override
    public void run() {
        if (System.nanoTime() - resumeAtNanos < 0 || !elected.getAsBoolean()) {
            return;
        }
        try {
            PartitionStore.Sweep sweep = store.eraseExpired(cursor, recordsPerCall());
            erased.increment(sweep.erased());
            cursor = sweep.next();
            outages.recovered();
            if (!cursor.equals(PartitionStore.ItemPage.END)) {
                return;
            }
        } catch (StoreException e) {
            outages.warn("expired values of partition '{}' are not erased: {}; retrying", store.id(), e.getMessage());
        } catch (RuntimeException e) {
            LOG.error("erasing expired values of partition '{}' failed", store.id(), e);
        }
        resumeAtNanos = System.nanoTime() + PAUSE_BETWEEN_PASSES_NANOS;
    }
}
