package io.foreshard.runtime;

import org.jspecify.annotations.Nullable;

/**
 * Lets long work report to the task on whose thread it runs. A short round needs neither method: it makes progress by returning, and fails by throwing. On
 * a thread without a task both have no effect, so commands can share the work with services.
 */
public final class CurrentTask {

    private static final ThreadLocal<@Nullable TaskProgress> PROGRESS = new ThreadLocal<>();

    private CurrentTask() {}

    /** Reports a completed step, such as a page or a poll. A task that neither does so nor ends its round within ten minutes is hanging. */
    public static void reportProgress() {
        TaskProgress progress = PROGRESS.get();
        if (progress != null) {
            progress.advanced();
        }
    }

    /** Reports a failure that must not end the loop or the round. The caller logs it. */
    public static void reportFailure() {
        TaskProgress progress = PROGRESS.get();
        if (progress != null) {
            progress.failed();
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
