package io.foreshard.partitions.postgres;

import com.google.common.util.concurrent.Uninterruptibles;
import io.foreshard.runtime.Ticker;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;

/**
 * Lets the callers of a quiet pool take turns on one connection. Otherwise two background tasks that happen to overlap would open a second one, again and
 * again. A request never waits for its turn: if it meets another caller, the pool is busy and grows, until there was no request for a while. Thread-safe.
 *
 * <p>A sidecar's pings, background tasks and look-ups share that connection. The first request after a quiet time uses it too, and so waits for no login.
 * If the server has no free slot, requests share the connections that are open. A further connection to the same server needs no audit and no etcd.
 */
final class ConnectionTurn {

    static final Duration QUIET_AFTER = Duration.ofSeconds(15);

    /** This covers the round trips of a few tasks to another continent. A task that has waited longer takes another connection. */
    static final Duration TIMEOUT = Duration.ofSeconds(1);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(10);

    private final Semaphore turn = new Semaphore(1, true);
    private final Ticker ticker;
    private volatile long quietFromNanos;

    ConnectionTurn(Ticker ticker) {
        this.ticker = ticker;
        this.quietFromNanos = ticker.nanos();
    }

    boolean isQuiet() {
        return ticker.nanos() - quietFromNanos >= 0;
    }

    /** Returns whether the request has the turn, which it then has to release. */
    boolean takeForRequest() {
        if (isQuiet() && turn.tryAcquire()) {
            return true;
        }
        quietFromNanos = ticker.nanos() + QUIET_AFTER.toNanos();
        return false;
    }

    /**
     * Returns whether the task has the turn, which it then has to release. Nobody gets it while the pool is busy.
     *
     * @param isReady is awaited too, since the pool itself takes no turn when it checks its connection
     */
    boolean takeForTask(Duration timeout, BooleanSupplier isReady) {
        long deadlineNanos = System.nanoTime() + timeout.toNanos();
        if (!isQuiet() || !Uninterruptibles.tryAcquireUninterruptibly(turn, timeout)) {
            return false;
        }
        while (!isReady.getAsBoolean()) {
            if (!isQuiet() || System.nanoTime() - deadlineNanos >= 0) {
                release();
                return false;
            }
            Uninterruptibles.sleepUninterruptibly(POLL_INTERVAL);
        }
        return true;
    }

    void release() {
        turn.release();
    }
}
