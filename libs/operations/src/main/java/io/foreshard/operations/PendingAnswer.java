package io.foreshard.operations;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The answer to a question that is asked on another thread, so that servers that are down take their timeouts together and not one after the other.
 * Thread-safe.
 */
public final class PendingAnswer<T> {

    private final CompletableFuture<T> result;

    private PendingAnswer(CompletableFuture<T> result) {
        this.result = result;
    }

    /** @param question must end within a bounded time, and must not wait for another answer */
    public static <T> PendingAnswer<T> ask(Executor threads, Supplier<T> question) {
        try {
            return new PendingAnswer<>(CompletableFuture.supplyAsync(question, threads));
        } catch (RejectedExecutionException e) {
            throw OperationException.unavailable("too many questions are being answered now; try again", e);
        }
    }

    /** Waits for the answer. If there is none, it passes on why and returns empty. */
    public Optional<T> await(Consumer<String> onFailure) {
        try {
            return Optional.of(get());
        } catch (RuntimeException e) {
            onFailure.accept(OperationException.describe(e));
            return Optional.empty();
        }
    }

    /** Waits for at most this long, and returns whether the question has ended. It continues otherwise. */
    public boolean endsWithin(Duration timeout) {
        return result.handle((answer, failure) -> true)
                .completeOnTimeout(false, timeout.toMillis(), TimeUnit.MILLISECONDS)
                .join();
    }

    /** Waits for the answer, and throws what the question has thrown. */
    public T get() {
        try {
            return result.join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
    }
}
