package io.foreshard.executor;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Repeats a blocking task until its thread is interrupted. The tasks that need an election run this way on every executor, so that another one takes over within
 * a second of winning it. A defect in one round is logged and does not end the task.
 *
 * @param name of the task, for the log
 */
record Rounds(String name, Task task) implements Runnable {

    private static final Logger LOG = LoggerFactory.getLogger(Rounds.class);
    private static final Duration PAUSE = Duration.ofSeconds(1);

    /** One round, which deals with the failures of servers itself. */
    @FunctionalInterface
    interface Task {
        void runRound() throws InterruptedException;
    }

    @Override
    public void run() {
        try {
            while (!Thread.interrupted()) {
                try {
                    task.runRound();
                } catch (RuntimeException e) {
                    LOG.error("a round of the task {} failed", name, e);
                }
                TimeUnit.NANOSECONDS.sleep(PAUSE.toNanos());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
