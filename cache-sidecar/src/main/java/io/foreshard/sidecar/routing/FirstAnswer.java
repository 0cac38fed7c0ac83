package io.foreshard.sidecar.routing;

import io.foreshard.runtime.Callbacks;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/** Takes the first answer of several sources, of which any may be silent. */
final class FirstAnswer {

    private FirstAnswer() {}

    static <T> CompletableFuture<Optional<T>> none() {
        return CompletableFuture.completedFuture(Optional.empty());
    }

    /** The result is empty once all sources are empty or have failed. */
    static <T> CompletableFuture<Optional<T>> of(List<CompletableFuture<Optional<T>>> sources) {
        CompletableFuture<Optional<T>> first = sources.isEmpty() ? none() : new CompletableFuture<>();
        AtomicInteger pending = new AtomicInteger(sources.size());
        sources.forEach(source -> Callbacks.whenDone(source, (answer, failure) -> {
            if (failure == null && answer.isPresent()) {
                first.complete(answer);
            } else if (pending.decrementAndGet() == 0) {
                first.complete(Optional.empty());
            }
        }));
        return first;
    }

    /** The result is empty if the source takes longer. The source itself continues. */
    static <T> CompletableFuture<Optional<T>> within(Duration timeout, CompletableFuture<Optional<T>> source) {
        return source.copy().completeOnTimeout(Optional.empty(), timeout.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** Asks the second source only if the first is empty. */
    static <T> CompletableFuture<Optional<T>> orElse(
            CompletableFuture<Optional<T>> first, Supplier<CompletableFuture<Optional<T>>> second) {
        return first.thenCompose(answer -> answer.isPresent() ? first : second.get());
    }
}
