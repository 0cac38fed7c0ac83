package io.foreshard.runtime;

import java.util.Objects;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Named threads that do not keep the process alive. */
public final class DaemonThreads {

    private static final long IDLE_SECONDS = 10;

    private DaemonThreads() {}

    /** A thread that is not started yet. */
    public static Thread of(String name, Runnable task) {
        Thread thread = new Thread(task, name);
        thread.setDaemon(true);
        return thread;
    }

    public static Thread start(String name, Runnable task) {
        Thread thread = of(name, task);
        thread.start();
        return thread;
    }

    /** For an executor service; all its threads have this name. */
    public static ThreadFactory named(String name) {
        return task -> of(name, task);
    }

    /** A pool for occasional blocking work. Its threads end when they are idle, and it rejects a task when its queue is full. */
    public static ExecutorService boundedPool(String name, int threads, int maxQueued) {
        ThreadPoolExecutor pool = new ThreadPoolExecutor(
                threads, threads, IDLE_SECONDS, TimeUnit.SECONDS, new ArrayBlockingQueue<>(maxQueued), named(name));
        pool.allowCoreThreadTimeOut(true);
        return pool;
    }

    /** A timer for delays and timeouts. The JDK's own hides the failure of a task in a future that nothing reads, while this one reports it as uncaught. */
    public static ScheduledThreadPoolExecutor timer(int threads, ThreadFactory factory) {
        return new ScheduledThreadPoolExecutor(threads, factory) {
            @Override
            protected void afterExecute(Runnable task, @Nullable Throwable thrown) {
                if (task instanceof Future<?> outcome && outcome.isDone() && !outcome.isCancelled()) {
                    reportFailure(outcome);
                }
            }
        };
    }

    private static void reportFailure(Future<?> done) {
        try {
            Object unused = done.get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException e) {
            UncaughtErrors.report(Objects.requireNonNullElse(e.getCause(), e));
        }
    }
}
