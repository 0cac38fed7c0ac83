package io.foreshard.stack;

import io.foreshard.runtime.DaemonThreads;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** Background threads whose failures are thrown to the thread that waits for them. Thread-safe. */
public final class Tasks implements AutoCloseable {

    private static final int END_SECONDS = 60;

    private final String name;
    private final ExecutorService threads;
    private final ExecutorCompletionService<Task> ended;
    private final AtomicInteger pending = new AtomicInteger();

    @FunctionalInterface
    public interface Task {
        void run() throws InterruptedException;
    }

    /** @param atOnce further tasks wait for their turn */
    public Tasks(String name, int atOnce) {
        this.name = name;
        this.threads = Executors.newFixedThreadPool(atOnce, DaemonThreads.named(name));
        this.ended = new ExecutorCompletionService<>(threads);
    }

    /** Performs one on these threads and waits for it. */
    void run(Task task) throws InterruptedException {
        await(threads.submit(() -> perform(task)));
    }

    /** For one that nothing waits for. */
    void execute(Runnable task) {
        threads.execute(task);
    }

    /** For one that {@link #awaitAll} waits for. */
    public void start(Task task) {
        var _ = ended.submit(() -> perform(task));
        pending.incrementAndGet();
    }

    /** Waits for all that were started, at most this long for the next one; the first failure is thrown immediately. */
    public void awaitAll(Duration timeout) throws InterruptedException {
        awaitAllReporting(timeout, () -> {
            throw new IllegalStateException("a " + name + " does not end within " + timeout.toSeconds() + " s");
        });
    }

    /** Waits for all that were started, and runs the report whenever none has ended for this interval. */
    public void awaitAllReporting(Duration interval, Runnable report) throws InterruptedException {
        while (pending.get() > 0) {
            Future<?> next = ended.poll(interval.toSeconds(), TimeUnit.SECONDS);
            if (next == null) {
                report.run();
                continue;
            }
            pending.decrementAndGet();
            await(next);
        }
    }

    /** Interrupts them, and accepts no more. */
    @Override
    public void close() {
        threads.shutdownNow();
    }

    /** As {@link #close()}, and waits a minute for their end. */
    void closeAndWait(Runnable onTimeout) {
        close();
        try {
            if (!threads.awaitTermination(END_SECONDS, TimeUnit.SECONDS)) {
                onTimeout.run();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static Task perform(Task task) throws InterruptedException {
        task.run();
        return task;
    }

    private static void await(Future<?> task) throws InterruptedException {
        try {
            task.get();
        } catch (ExecutionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : new IllegalStateException(e.getCause());
        }
    }
}
