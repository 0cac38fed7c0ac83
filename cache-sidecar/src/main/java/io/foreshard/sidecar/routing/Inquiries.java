package io.foreshard.sidecar.routing;

import com.google.common.util.concurrent.Uninterruptibles;
import io.foreshard.core.access.Routing;
import io.foreshard.core.store.BatchId;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.core.store.StoreException;
import io.foreshard.core.store.WriteOutcome;
import io.foreshard.partitions.Reachability;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;

/** Asks one store what has become of the batches that it has not answered. Thread-safe; calls block. */
record Inquiries(PartitionStore store, Reachability reachability, Routing routing) {
    /**
     * Asks until the store answers, for as long as a request would be repeated.
     *
     * @param isWanted whether anybody still waits for the answer
     * @throws StoreException OUTCOME_UNKNOWN, with the cause of the last failure
     */
    List<WriteOutcome> ask(BatchId batch, List<PartitionStore.Write> writes, BooleanSupplier isWanted) {
        long beganNanos = System.nanoTime();
        // The batch itself was the first attempt.
        for (int attempt = 2; ; attempt++) {
            try {
                return reachability.request(() -> store.inquire(batch, writes));
            } catch (StoreException e) {
                long elapsedMillis =
                        Duration.ofNanos(System.nanoTime() - beganNanos).toMillis();
                if (!(routing.afterFailure(HomeAnswers.codeOf(e), attempt, elapsedMillis)
                                instanceof Routing.Step.Repeat next)
                        || !isWanted.getAsBoolean()) {
                    throw new StoreException(
                            StoreException.Code.OUTCOME_UNKNOWN, String.valueOf(e.getMessage()), e.getCause());
                }
                Uninterruptibles.sleepUninterruptibly(Duration.ofMillis(next.pauseMillis()));
            }
        }
    }
}
