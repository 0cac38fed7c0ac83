package io.foreshard.runtime;

import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the first failure of a round that has to serve other partitions or customers before it throws. Work that is not due in every round keeps it until its
 * next attempt, so that its task does not look healthy in between. Thread-safe.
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
        RuntimeException failure = first.get();
        if (failure != null) {
            throw failure;
        }
    }
}
