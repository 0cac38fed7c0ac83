package io.foreshard.sidecar.server;

import io.foreshard.sidecar.routing.Deadline;
import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Gives the commands of one connection their deadlines. A command's time counts from its arrival, even if the connection has not been read since.
 *
 * <p>A pipeline that exceeds the connection's limits is a stream, such as an import, and may take any time. Its commands count from the latest success of its
 * oldest command instead, so they are refused only if the stream stands still. Belongs to the event loop, but any thread may ask a deadline.
 */
final class PipelineClock {

    /** What is read this soon after a pause was waiting in the socket. */
    private static final long PROMPT_NANOS = Duration.ofMillis(100).toNanos();

    /** Commands without keys run one at a time and never fill a pipeline, so this many behind a pause make a stream too. */
    private static final int MAX_BACKLOG = 512;

    private final long timeoutNanos;
    private final long workNanos;
    private volatile long progressNanos = System.nanoTime();
    private final LongSupplier progress = () -> progressNanos;
    private boolean isStream;
    private boolean isPaused;
    private boolean hasBacklog;
    private int backlog;
    private long backlogSinceNanos;
    private long resumedNanos;

    PipelineClock(Duration timeout) {
        this.timeoutNanos = timeout.toNanos();
        this.workNanos = Deadline.workTimeOf(timeout).toNanos();
    }

    /** Returns how long after its deadline a command is answered at the latest. The rest of its timeout is for {@link PipelineRetryRule} and the reply's way. */
    long graceNanos() {
        return (timeoutNanos - workNanos) * 5 / 8;
    }

    /** Returns the deadline of a command that is being read. */
    Deadline deadline(long nowNanos) {
        // Once a client has had time to give up, refusing the rest of its stream unseen would protect nothing.
        long standstill = Math.min(nowNanos - backlogSinceNanos, nowNanos - progressNanos);
        hasBacklog &= (isPaused || nowNanos - resumedNanos < PROMPT_NANOS) && standstill < timeoutNanos * 5 / 4;
        isStream |= hasBacklog && ++backlog > MAX_BACKLOG;
        return new Deadline(hasBacklog ? backlogSinceNanos : nowNanos, workNanos, progress);
    }

    /**
     * Takes note that the connection is not read for now, while its client may have sent more.
     *
     * @param isFull whether the cause is a limit, and not a command that runs alone
     */
    void paused(long nowNanos, boolean isFull) {
        if (!hasBacklog) {
            hasBacklog = true;
            backlog = 0;
            backlogSinceNanos = nowNanos;
        }
        isPaused = true;
        isStream |= isFull;
    }

    /** Takes note that all input so far has been taken, and that the connection is read again. */
    void reading(boolean isIdle) {
        if (isPaused) {
            isPaused = false;
            resumedNanos = System.nanoTime();
        }
        isStream &= !isIdle;
    }

    /** Takes note that the socket had nothing more. */
    void caughtUp() {
        hasBacklog &= isPaused;
    }

    /** Takes note that the oldest command in work has succeeded. */
    void progressed() {
        if (isStream) {
            restart();
        }
    }

    /** Lets the time of all commands count from now, because it was the client that has held them up. */
    void restart() {
        progressNanos = System.nanoTime();
    }
}
