package io.foreshard.runtime;

import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * Lets long work report to the task on whose thread it runs. A short round needs none of this: it makes progress by returning, and fails by throwing. On
 * a thread without a task nothing is reported, so commands can share the work with services.
 */
public final class CurrentTask {

    private static final ThreadLocal<@Nullable TaskProgress> PROGRESS = new ThreadLocal<>();

    private CurrentTask() {}

    public static boolean isPresent() {
        return PROGRESS.get() != null;
    }

    /** Reports a completed step, such as a page or a poll. A task that neither does so nor ends its round within ten minutes is hanging. */
    public static void reportProgress() {
        TaskProgress progress = PROGRESS.get();
        if (progress != null) {
            progress.advanced();
        }
    }

    /** Reports that this round has found nothing to do, so that the task may {@link Task#idlingUpTo back off}. The round still counts as progress. */
    public static void reportIdle() {
        TaskProgress progress = PROGRESS.get();
        if (progress != null) {
            progress.foundNothing();
        }
    }

    /** Reports a failure that must not end the loop or the round. The caller logs it. */
    public static void reportFailure() {
        TaskProgress progress = PROGRESS.get();
        if (progress != null) {
            progress.failed();
        }
    }

    /**
     * Passes work to another thread without waiting for it. The task hangs while it has such work and none of it has ended for ten minutes, however its own
     * rounds fare.
     */
    public static void delegate(Executor executor, Runnable work) {
        TaskProgress progress = PROGRESS.get();
        if (progress == null) {
            executor.execute(work);
            return;
        }
        progress.delegated();
        try {
            executor.execute(() -> {
                try {
                    work.run();
                } finally {
                    progress.delegatedEnded();
                }
            });
        } catch (RejectedExecutionException e) {
            progress.delegatedEnded();
            throw e;
        }
    }

    static void reportDeferred(RuntimeException failure) {
        TaskProgress progress = PROGRESS.get();
        if (progress != null) {
            progress.deferred(failure);
        }
    }

    static void run(TaskProgress progress, Task.Round work) throws InterruptedException {
        PROGRESS.set(progress);
        progress.begin();
        try {
            work.run();
        } finally {
            progress.end();
            PROGRESS.remove();
        }
    }
}
