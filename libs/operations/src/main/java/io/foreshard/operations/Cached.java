package io.foreshard.operations;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Shares an expensive answer among callers for a short time. Callers that come while it is computed wait for it, and share a failure too. Thread-safe. */
final class Cached<T> implements Supplier<T> {

    private final Duration timeToLive;
    private final Supplier<T> source;
    private final AtomicBoolean outdated = new AtomicBoolean();
    private @Nullable Supplier<T> outcome;
    private long expiryNanos;

    Cached(Duration timeToLive, Supplier<T> source) {
        this.timeToLive = timeToLive;
        this.source = source;
    }

    @Override
    public synchronized T get() {
        if (outdated.getAndSet(false) || outcome == null || System.nanoTime() - expiryNanos > 0) {
            outcome = compute();
            expiryNanos = System.nanoTime() + timeToLive.toNanos();
        }
        return outcome.get();
    }

    /** Makes the next caller get a new answer. It does not wait for one that is being computed. */
    void invalidate() {
        outdated.set(true);
    }

    private Supplier<T> compute() {
        try {
            T value = source.get();
            return () -> value;
        } catch (RuntimeException e) {
            return () -> {
                throw e;
            };
        }
    }
}
