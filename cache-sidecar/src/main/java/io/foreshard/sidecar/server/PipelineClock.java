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

    /** What is read this soon after a pause, or after a part of its backlog, was waiting in the socket. */
    private static final long PROMPT_NANOS = Duration.ofMillis(100).toNanos();

    private static final long MAX_BURST_NANOS = Duration.ofMillis(500).toNanos();

    /** Commands without keys run one at a time and never fill a pipeline, so this many behind a pause make a stream too. */
    private static final int MAX_BACKLOG = 512;

    private final long timeoutNanos;
    private final long workNanos;
    private volatile long progressNanos = System.nanoTime();
    private final LongSupplier progress = this::progressNanos;
    private boolean isStream;
    private boolean isPaused;
    private boolean hasBacklog;
    private boolean mayHaveMore;
    private int backlog;
    private long backlogSinceNanos;
    private long resumedNanos;
    private long blockedNanos = System.nanoTime();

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

    private long progressNanos() {
        return progressNanos;
    }

    /**
     * Takes note that the connection is not read for now, while its client may have sent more.
     *
     * @param isFull whether the cause is a limit of this connection, and not a command that runs alone or waits for a turn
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

    /**
     * Takes note that a read from the socket has been worked on.
     *
     * @param mayHaveMore whether it was limited by its buffer, and not by what had arrived
     */
    void received(boolean mayHaveMore) {
        this.mayHaveMore = mayHaveMore;
        if (hasBacklog) {
            resumedNanos = System.nanoTime();
        }
    }

    /** Takes note that the socket is not read any further in this turn of the event loop. */
    void readsEnded() {
        hasBacklog &= isPaused || mayHaveMore;
    }

    /** Takes note that the oldest command in work has succeeded. */
    void progressed() {
        if (isStream) {
            restart();
        }
    }

    /** Takes note of whether the client takes replies. A burst of replies blocks the connection for a moment, which is not the client's doing. */
    void writable(boolean isWritable) {
        if (!isWritable) {
            blockedNanos = System.nanoTime();
        } else if (System.nanoTime() - blockedNanos > MAX_BURST_NANOS) {
            restart();
        }
    }

    /** Lets the time of all commands count from now, because it was the client that has held them up. */
    void restart() {
        progressNanos = System.nanoTime();
    }
}
