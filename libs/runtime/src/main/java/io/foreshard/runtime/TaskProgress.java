package io.foreshard.runtime;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Records when one task has made progress and when it has failed, and concludes whether it is failing or hanging. Progress is a round that succeeds, or a step
 * within one: a page of a scan, a requested move or a poll of a topic. Thread-safe.
 */
final class TaskProgress {

    /** This exceeds the longest wait of a working task, which is that of six minutes for a migration that no executor takes. */
    static final Duration HANGS_AFTER = Duration.ofMinutes(10);

    private final Ticker ticker;
    private final Duration recoveredAfter;
    private boolean working;
    private boolean failing;
    private boolean failedInThisRound;
    private boolean idleInThisRound;
    private boolean brokenOff;
    private @Nullable RuntimeException deferred;
    private long roundSinceNanos;
    private long failures;
    private long progressAtNanos;
    private long activeAtNanos;
    private long attemptSinceNanos;
    private int delegated;
    private long delegatedActiveAtNanos;

    /** @param recoveredAfter for how long work that has not ended must make progress before it has overcome a failure */
    TaskProgress(Ticker ticker, Duration recoveredAfter) {
        this.ticker = ticker;
        this.recoveredAfter = recoveredAfter;
        this.progressAtNanos = ticker.nanos();
    }

    synchronized void begin() {
        working = true;
        failedInThisRound = false;
        idleInThisRound = false;
        deferred = null;
        activeAtNanos = ticker.nanos();
        roundSinceNanos = activeAtNanos;
        attemptSinceNanos = activeAtNanos;
    }

    synchronized void advanced() {
        activeAtNanos = ticker.nanos();
        progressAtNanos = activeAtNanos;
        noteThatRoundContinues();
        if (progressAtNanos - attemptSinceNanos >= recoveredAfter.toNanos()) {
            failing = false;
        }
    }

    synchronized void foundNothing() {
        idleInThisRound = true;
    }

    synchronized boolean wasIdle() {
        return idleInThisRound && !failing;
    }

    synchronized void failed() {
        failing = true;
        failedInThisRound = true;
        failures++;
        activeAtNanos = ticker.nanos();
        attemptSinceNanos = activeAtNanos;
        noteThatRoundContinues();
    }

    private void noteThatRoundContinues() {
        brokenOff &= activeAtNanos - roundSinceNanos < recoveredAfter.toNanos();
    }

    /** Records that the round has done the rest of its work, and is about to throw this. */
    synchronized void deferred(RuntimeException failure) {
        deferred = failure;
    }

    synchronized void threw(RuntimeException failure) {
        failed();
        brokenOff = !failure.equals(deferred);
    }

    synchronized void end() {
        working = false;
    }

    /** Records that a round has returned, which is a success unless it has reported a failure. */
    synchronized void returned() {
        brokenOff = false;
        if (!failedInThisRound) {
            failing = false;
            progressAtNanos = ticker.nanos();
        }
    }

    synchronized void delegated() {
        if (delegated++ == 0) {
            delegatedActiveAtNanos = ticker.nanos();
        }
    }

    synchronized void delegatedEnded() {
        delegated--;
        delegatedActiveAtNanos = ticker.nanos();
    }

    synchronized boolean isFailing() {
        return failing;
    }

    /** Returns the given state, unless the task is hanging or failing. */
    synchronized TaskState stateOr(TaskState otherwise) {
        if (roundHangs() || delegatedWaitNanos() >= HANGS_AFTER.toNanos()) {
            return TaskState.HANGING;
        }
        return failing ? TaskState.FAILING : otherwise;
    }

    /** Returns whether the task does none of its work, because its round hangs or the last one broke off. */
    synchronized boolean isStalled() {
        return brokenOff || roundHangs();
    }

    private boolean roundHangs() {
        return working && ticker.nanos() - activeAtNanos >= HANGS_AFTER.toNanos();
    }

    private long delegatedWaitNanos() {
        return delegated == 0 ? 0 : ticker.nanos() - delegatedActiveAtNanos;
    }

    synchronized long failures() {
        return failures;
    }

    synchronized Duration sinceProgress() {
        return Duration.ofNanos(Math.max(ticker.nanos() - progressAtNanos, delegatedWaitNanos()));
    }
}
