package io.foreshard.sidecar;

import io.foreshard.core.store.PartitionStore;
import io.foreshard.partitions.AsyncPartitionStore;
import io.foreshard.runtime.Backoff;
import io.foreshard.runtime.CurrentTask;
import io.foreshard.runtime.Supervisor;
import io.foreshard.runtime.Task;
import io.foreshard.runtime.Ticker;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Erases the expired values of one partition of this region, and has it forget the keys that have ended, while that is this process's job (see {@link StoreUpkeep}). It passes through all records at a bounded rate.
 * It starts another pass only when the store has changed or a value that it has seen is due. Runs on one thread.
 */
final class ExpirySweep {

    /** A Redis serves nobody else during one call. */
    private static final int MAX_RECORDS_PER_CALL = 500;

    /** A small partition is not searched again and again. */
    private static final Duration PAUSE_BETWEEN_PASSES = Duration.ofSeconds(10);

    /** Where a few values keep expiring, or clients keep writing, a pass is always due. The limit bounds how long expired values pile up. */
    private static final Backoff AFTER_LOW_YIELD = Backoff.doubling(PAUSE_BETWEEN_PASSES, Duration.ofMinutes(5));

    /** A pass that reads more records than this for each one that it erases or forgets has a low yield. */
    private static final int MAX_RECORDS_PER_ERASURE = 20;

    /** The mark of a store may miss a change. */
    private static final Duration MAX_REST = Duration.ofHours(1);

    private static final Duration MAX_IDLE_PAUSE = Duration.ofSeconds(2);

    private final AsyncPartitionStore store;
    private final BooleanSupplier isResponsible;
    private final int recordsPerSecond;
    private final Duration forgetAfter;
    private final Counter erased;
    private final Counter forgotten;
    private String cursor = PartitionStore.ItemPage.START;
    private long resumeAtNanos;
    private long dueAtNanos;
    private boolean isInPass;
    private long readInPass;
    private long erasedInPass;
    private long lowYieldPasses;
    private @Nullable String markOfPass;

    /**
     * @param recordsPerSecond 0 turns it off
     * @param forgetAfter how long the record of an ended key is kept
     */
    ExpirySweep(
            AsyncPartitionStore store,
            BooleanSupplier isResponsible,
            int recordsPerSecond,
            Duration forgetAfter,
            MeterRegistry registry) {
        this.forgetAfter = forgetAfter;
        this.store = store;
        this.isResponsible = isResponsible;
        this.recordsPerSecond = recordsPerSecond;
        this.erased = Counter.builder("foreshard.sidecar.expired.erased")
                .description("Expired values that this sidecar has erased from a partition")
                .tag("partition", store.id().name())
                .register(registry);
        this.forgotten = Counter.builder("foreshard.sidecar.keys.forgotten")
                .description("Records of ended keys that this sidecar has removed from a partition")
                .tag("partition", store.id().name())
                .register(registry);
    }

    /** It is a task of its own, so that it never delays the change log. */
    void start(Supervisor supervisor) {
        if (recordsPerSecond > 0) {
            Duration pause = Duration.ofSeconds(recordsPerCall()).dividedBy(recordsPerSecond);
            resumeAtNanos = supervisor.ticker().nanos();
            supervisor.start(Task.every("expiry-" + store.id(), pause, () -> sweep(supervisor.ticker()))
                    .after(pause)
                    .idlingUpTo(MAX_IDLE_PAUSE)
                    .when(isResponsible)
                    .backingOff(Backoff.constant(PAUSE_BETWEEN_PASSES))
                    .failureMeans("expired values of partition '" + store.id() + "' are not erased"));
        }
    }

    private int recordsPerCall() {
        return Math.min(recordsPerSecond, MAX_RECORDS_PER_CALL);
    }

    void sweep(Ticker ticker) {
        if (ticker.nanos() - resumeAtNanos < 0) {
            CurrentTask.reportIdle();
            return;
        }
        if (!isInPass && !beginPassIfDue(ticker.nanos())) {
            resumeAtNanos = ticker.nanos() + PAUSE_BETWEEN_PASSES.toNanos();
            return;
        }
        sweepPage(ticker.nanos());
        if (!isInPass) {
            endPass(ticker.nanos());
        }
    }

    private void endPass(long nowNanos) {
        boolean hasLowYield = readInPass > erasedInPass * MAX_RECORDS_PER_ERASURE;
        lowYieldPasses = hasLowYield ? lowYieldPasses + 1 : 0;
        Duration pause = hasLowYield ? AFTER_LOW_YIELD.after(lowYieldPasses) : PAUSE_BETWEEN_PASSES;
        resumeAtNanos = nowNanos + pause.toNanos();
        readInPass = 0;
        erasedInPass = 0;
    }

    /** The mark is read before the pass, so that a write behind the cursor causes another one. */
    private boolean beginPassIfDue(long nowNanos) {
        String mark = store.changeMark();
        if (!mark.equals(markOfPass) || nowNanos - dueAtNanos >= 0) {
            markOfPass = mark;
            dueAtNanos = nowNanos + MAX_REST.toNanos();
            isInPass = true;
        }
        return isInPass;
    }

    private void sweepPage(long nowNanos) {
        PartitionStore.Sweep sweep = store.sweep(cursor, recordsPerCall(), forgetAfter);
        erased.increment(sweep.erased());
        forgotten.increment(sweep.forgotten());
        cursor = sweep.next();
        isInPass = !cursor.equals(PartitionStore.ItemPage.END);
        erasedInPass += sweep.erased() + sweep.forgotten();
        // The last page is not full. Leaving it out keeps the erasure prompt in a store of one page.
        readInPass += isInPass ? recordsPerCall() : 0;
        sweep.untilNextExpiry()
                .filter(wait -> wait.compareTo(Duration.ofNanos(dueAtNanos - nowNanos)) < 0)
                .ifPresent(wait -> dueAtNanos = nowNanos + wait.toNanos());
    }
}
