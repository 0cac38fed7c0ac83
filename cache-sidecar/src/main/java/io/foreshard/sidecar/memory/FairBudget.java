package io.foreshard.sidecar.memory;

import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * A budget for which its users wait instead of being refused. They take bytes freely while it is open. After that they queue, and each gets a turn when bytes
 * have come back. Any amount may be taken in a turn, so the budget is exceeded by at most one turn, and by one amount per thread. Nobody waits for ever as long
 * as bytes come back without the help of those that wait. Thread-safe; nothing blocks.
 */
public final class FairBudget {

    private final long maxBytes;
    private final AtomicLong held = new AtomicLong();
    private final Set<Runnable> queue = new LinkedHashSet<>();
    private boolean isTurnUnderWay;

    /** Whether there is a queue or a turn, which newcomers must not overtake. */
    private volatile boolean isContended;

    public FairBudget(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    /** Returns whether bytes may be taken without a turn. */
    public boolean isOpen() {
        return !isContended && held.get() < maxBytes;
    }

    /** Takes bytes while the budget is open, or in the caller's turn. */
    public void take(long bytes) {
        held.addAndGet(bytes);
    }

    public void giveBack(long bytes) {
        if (held.addAndGet(-bytes) < maxBytes && isContended) {
            callNext();
        }
    }

    /**
     * Queues for a turn.
     *
     * @param turn is called once, on any thread. It must not block, and must lead to {@link #endTurn}
     */
    public void await(Runnable turn) {
        synchronized (this) {
            queue.add(turn);
            isContended = true;
        }
        callNext();
    }

    /** Leaves the queue. Returns false if the turn has been called already, which then still has to be ended. */
    public synchronized boolean cancel(Runnable turn) {
        boolean wasQueued = queue.remove(turn);
        isContended = isTurnUnderWay || !queue.isEmpty();
        return wasQueued;
    }

    public void endTurn() {
        synchronized (this) {
            isTurnUnderWay = false;
            isContended = !queue.isEmpty();
        }
        callNext();
    }

    /** Returns how many users wait. */
    public synchronized int waiting() {
        return queue.size();
    }

    private void callNext() {
        Runnable turn = beginTurn();
        if (turn != null) {
            turn.run();
        }
    }

    private synchronized @Nullable Runnable beginTurn() {
        if (isTurnUnderWay || queue.isEmpty() || held.get() >= maxBytes) {
            return null;
        }
        Iterator<Runnable> first = queue.iterator();
        Runnable turn = first.next();
        first.remove();
        isTurnUnderWay = true;
        return turn;
    }
}
