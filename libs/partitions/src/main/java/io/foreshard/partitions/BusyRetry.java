package io.foreshard.partitions;

import io.foreshard.core.store.StoreException;
import io.foreshard.runtime.Backoff;
import java.util.function.Supplier;

/** Repeats a blocking step that a store has given up and rolled back, because a transaction or a copy was in its way. Immutable. */
public record BusyRetry(int maxAttempts, Backoff pauses) {

    /** @throws StoreException that of the last attempt, or one with another cause than a busy store */
    public <T> T get(Supplier<T> step) throws InterruptedException {
        for (int attempt = 1; ; attempt++) {
            try {
                return step.get();
            } catch (StoreException e) {
                if (e.code() != StoreException.Code.OVERLOADED || attempt >= maxAttempts) {
                    throw e;
                }
                Thread.sleep(pauses.after(attempt).toMillis());
            }
        }
    }
}
