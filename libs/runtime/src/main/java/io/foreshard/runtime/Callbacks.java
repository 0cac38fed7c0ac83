package io.foreshard.runtime;

import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Runs the last step of asynchronous work. A future would keep the exception of that step where nothing reads it, while these methods report it as uncaught. */
public final class Callbacks {

    private Callbacks() {}

    /** The callback gets the result or the failure, as with {@link CompletionStage#whenComplete}. */
    public static <T extends @Nullable Object> void whenDone(
            CompletionStage<T> work, BiConsumer<T, Throwable> callback) {
        var unused = work.whenComplete((result, failure) -> {
            try {
                callback.accept(result, failure);
            } catch (RuntimeException | Error e) {
                report(e);
            }
        });
    }

    /** For work that cannot fail, or whose failure is handled elsewhere. */
    public static <T> void onSuccess(CompletionStage<T> work, Consumer<? super T> callback) {
        whenDone(work, (result, failure) -> {
            if (failure == null) {
                callback.accept(result);
            }
        });
    }

    /** For work that nothing waits for. */
    public static void reportFailureOf(CompletionStage<?> work) {
        whenDone(work, (result, failure) -> {
            if (failure != null) {
                report(failure);
            }
        });
    }

    /** Wraps a task for a scheduler that is not one of {@link DaemonThreads}. */
    public static Runnable reporting(Runnable task) {
        return () -> {
            try {
                task.run();
            } catch (RuntimeException | Error e) {
                report(e);
            }
        };
    }

    /** Callbacks of completed futures nest, to a depth that a client may choose. An overflow of the stack must therefore not end the process. */
    private static void report(Throwable failure) {
        UncaughtErrors.report(failure instanceof StackOverflowError ? new IllegalStateException(failure) : failure);
    }
}
