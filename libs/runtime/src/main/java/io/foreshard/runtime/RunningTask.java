package io.foreshard.runtime;

import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The thread of one task of a {@link Supervisor}. Thread-safe. */
public final class RunningTask {

    private final Thread thread;
    private final @Nullable Rounds rounds;
    private final TaskProgress progress;
    private final @Nullable Runnable stopSignal;
    private final Semaphore woken = new Semaphore(0);
    private volatile boolean stopped;
    private volatile boolean dead;

    /** Repeats rounds. */
    RunningTask(String name, Rounds rounds, Duration delay) {
        this.rounds = rounds;
        this.progress = rounds.progress();
        this.stopSignal = null;
        this.thread = DaemonThreads.of(name, () -> run(() -> repeat(rounds, delay), false));
    }

    /**
     * Runs work that is not divided into rounds.
     *
     * @param stopSignal ends the work; without one, the thread is interrupted
     * @param mayEnd whether the work is expected to end without being stopped
     */
    RunningTask(String name, Task.Round work, @Nullable Runnable stopSignal, boolean mayEnd, Ticker ticker) {
        this.rounds = null;
        this.progress = new TaskProgress(ticker, Duration.ZERO);
        this.stopSignal = stopSignal;
        this.thread = DaemonThreads.of(name, () -> run(() -> CurrentTask.run(progress, work), mayEnd));
    }

    void start() {
        thread.start();
    }

    String name() {
        return thread.getName();
    }

    public TaskState state() {
        if (dead) {
            return TaskState.DEAD;
        }
        if (stopped) {
            return TaskState.STOPPED;
        }
        return rounds == null ? progress.stateOr(TaskState.RUNNING) : rounds.state();
    }

    /** Returns whether it was stopped, has completed or is dead. A task that is failing or hanging has not ended. */
    public boolean hasEnded() {
        return dead || stopped;
    }

    /** A task that was stopped or has completed owes no progress. */
    Duration sinceProgress() {
        return stopped ? Duration.ZERO : progress.sinceProgress();
    }

    boolean isStalled() {
        return progress.isStalled();
    }

    long failures() {
        return progress.failures();
    }

    String consequence() {
        return rounds == null ? Task.DEFAULT_CONSEQUENCE : rounds.consequence();
    }

    /** Begins the next round without waiting for the interval. It does not shorten the pause after a failure. */
    public void wake() {
        if (woken.availablePermits() == 0) {
            woken.release();
        }
    }

    /** Makes a task that has backed off resume its interval. Unlike {@link #wake}, it does not hurry a busy task, so every request may call it. */
    public void expectWork() {
        if (rounds != null && rounds.endIdleness()) {
            wake();
        }
    }

    /** Asks the task to end, and waits for that for at most this long. */
    public void stop(Duration timeout) throws InterruptedException {
        stopped = true;
        if (stopSignal == null) {
            thread.interrupt();
        } else {
            stopSignal.run();
        }
        TimeUnit.NANOSECONDS.timedJoin(thread, timeout.toNanos());
    }

    /** Stops the task, and interrupts it if it has not ended in time. */
    public void close(Duration timeout) throws InterruptedException {
        try {
            stop(timeout);
        } finally {
            thread.interrupt();
        }
    }

    private void repeat(Rounds repeated, Duration delay) throws InterruptedException {
        TimeUnit.NANOSECONDS.sleep(delay.toNanos());
        while (!stopped) {
            long pauseNanos = repeated.next().toNanos();
            if (repeated.state() == TaskState.FAILING) {
                TimeUnit.NANOSECONDS.sleep(pauseNanos);
            } else {
                boolean unused = woken.tryAcquire(pauseNanos, TimeUnit.NANOSECONDS);
            }
        }
    }

    /** Every unexpected end leaves the thread as an {@link Error}, so that the handler of uncaught errors sees it. */
    private void run(Task.Round work, boolean mayEnd) {
        Exception cause = null;
        try {
            work.run();
            if (mayEnd) {
                stopped = true;
            }
        } catch (InterruptedException | RuntimeException e) {
            cause = e;
        } finally {
            dead = !stopped;
        }
        if (dead) {
            throw new AssertionError("task " + Thread.currentThread().getName() + " has ended unexpectedly", cause);
        }
    }
}
