package io.foreshard.runtime;

import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the first failure of a round that has to serve other partitions or customers before it throws. Work that is not due in every round keeps it until its
 * next attempt, so that its task does not look healthy in between. Since the rest of the work is done, such a failure does not count for
 * {@link Supervisor#readiness}. Thread-safe.
 */
public final class DeferredFailure {

    private final AtomicReference<@Nullable RuntimeException> first = new AtomicReference<>();

    public void add(RuntimeException failure) {
        first.compareAndSet(null, failure);
    }

    public void clear() {
        first.set(null);
    }

    public Optional<RuntimeException> get() {
        return Optional.ofNullable(first.get());
    }

    public void throwIfAny() {
        rethrow(first.get());
    }

    /** Throws each failure only once, for work that fails on another thread at any time. */
    public void throwAndClear() {
        rethrow(first.getAndSet(null));
    }

    private static void rethrow(@Nullable RuntimeException failure) {
        if (failure != null) {
            CurrentTask.reportDeferred(failure);
            throw failure;
        }
    }
}
