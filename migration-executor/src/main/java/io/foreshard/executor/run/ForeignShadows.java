package io.foreshard.executor.run;

import io.foreshard.controlplane.controls.ControlKeys;
import io.foreshard.controlplane.controls.OperatorControls.Cancellation;
import io.foreshard.core.PartitionId;
import io.foreshard.core.migration.MigrationRecord;
import io.foreshard.core.migration.StoredRecord;
import io.foreshard.core.store.ReadOutcome;
import io.foreshard.partitions.AsyncPartitionStore;
import io.foreshard.runtime.DaemonThreads;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;

/**
 * Ends the probations that stand in the way of a customer, and those that another executor holds. A customer's requests all go to one executor, so the latter is needed only after executors have come or gone.
 * Thread-safe; nothing blocks the caller.
 */
final class ForeignShadows implements AutoCloseable {
    private static final int THREADS = 4;
    private static final int MAX_QUEUED = 1_000;

    /** Executors look for cancellations a few times per second. If the holder misses this one, the request's next try repeats it. */
    private static final long CANCELLATION_MILLIS = 1_000;

    private final ExecutorService threads = DaemonThreads.boundedPool("foreign-shadows", THREADS, MAX_QUEUED);
    private final ControlKeys controls;
    private final Map<PartitionId, AsyncPartitionStore> stores;

    ForeignShadows(ControlKeys controls, Map<PartitionId, AsyncPartitionStore> stores) {
        this.controls = controls;
        this.stores = stores;
    }

    /** Confirms or overrules the shadow, and returns the answer to the request. */
    CompletableFuture<StartResult> decide(StoredRecord shadow, MigrationRecord wanted) {
        return CompletableFuture.completedFuture(shadow.record())
                .thenApplyAsync(
                        record -> record.target().equals(wanted.target()) ? confirm(shadow) : cancel(record), threads);
    }

    /** Has a shadow dropped, whichever executor holds it. */
    CompletableFuture<StartResult> overrule(MigrationRecord shadow) {
        return CompletableFuture.completedFuture(shadow).thenApplyAsync(this::cancel, threads);
    }

    /** The store counts a read as demand, which the holder sees at its next look. */
    private StartResult confirm(StoredRecord shadow) {
        AsyncPartitionStore store =
                Objects.requireNonNull(stores.get(shadow.record().target()));
        return store.readShadow(shadow.record().item()) instanceof ReadOutcome.Answered
                ? StartResult.inProgress(shadow)
                : StartResult.LATER;
    }

    private StartResult cancel(MigrationRecord shadow) {
        Cancellation earlier = controls.read().cancelled().get(shadow.item());
        if (earlier != null && earlier.migrationId().equals(shadow.migrationId())) {
            return StartResult.LATER;
        }
        long revision = controls.overrule(shadow.item(), shadow.migrationId());
        try {
            Thread.sleep(CANCELLATION_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        controls.endCancel(shadow.item(), revision);
        return StartResult.LATER;
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
