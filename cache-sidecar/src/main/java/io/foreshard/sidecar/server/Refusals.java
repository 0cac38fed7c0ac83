package io.foreshard.sidecar.server;

import io.foreshard.sidecar.items.Key;
import io.foreshard.sidecar.resp.Reply;
import io.foreshard.sidecar.transport.EventLoops;
import io.netty.channel.EventLoop;
import java.time.Duration;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Refuses the writes that a client has sent behind a failed one, and that had not entered the {@link Pipeline} when it failed. They may be waiting, unparsed or
 * still in the socket. A refusal therefore lasts until its reply is written and the connection has no backlog. A connection that many threads share may always
 * have one, so it also ends a fixed time after its reply. Belongs to the event loop.
 */
final class Refusals {

    private static final long CHECK_MILLIS = 10;

    /** The event loop looks at the socket between two checks, however busy it is. */
    private static final int QUIET_CHECKS = 2;

    private static final int ENTRY_BYTES = 200;

    /** The failure of one command, without the command, which may hold a large value. */
    static final class Refusal {
        private final Reply.Failure failure;
        private boolean isAnswered;
        private long answeredNanos;

        private Refusal(Reply.Failure failure) {
            this.failure = failure;
        }

        void answered(long nowNanos) {
            isAnswered = true;
            answeredNanos = nowNanos;
        }
    }

    private final EventLoop loop;
    private final long maxNanos;
    private final Runnable freed;
    private Map<String, Refusal> byCustomer = new LinkedHashMap<>();
    private @Nullable Refusal ofAll;
    private @Nullable Refusal latest;
    private long bytes;
    private boolean isCaughtUp = true;
    private boolean mayHaveBacklog;
    private int quietChecks;
    private boolean isScheduled;

    /**
     * @param maxTime for which a refusal outlasts its reply
     * @param freed is called when {@link #bytes} have decreased
     */
    Refusals(EventLoop loop, Duration maxTime, Runnable freed) {
        this.loop = loop;
        this.maxNanos = maxTime.toNanos();
        this.freed = freed;
    }

    /** Takes note of a command that has its reply, and returns whether it stops a customer who was not stopped yet. */
    boolean add(PendingCommand done) {
        boolean isNew = false;
        if (!done.stoppedCustomers.isEmpty()) {
            Refusal refusal = refusalFor(done);
            for (String customer : done.stoppedCustomers) {
                isNew |= put(customer, refusal);
            }
        }
        return isNew;
    }

    /** Stops all writes behind a command whose keys are not known, and returns whether they were not stopped yet. */
    boolean addForAll(PendingCommand refused) {
        boolean isNew = !isInForce(ofAll);
        ofAll = refusalFor(refused);
        return isNew;
    }

    private Refusal refusalFor(PendingCommand failed) {
        Refusal refusal = new Refusal(Objects.requireNonNull(failed.failure()));
        failed.refusal = refusal;
        latest = refusal;
        return refusal;
    }

    private boolean put(String customer, Refusal refusal) {
        if (isInForce(byCustomer.get(customer))) {
            return false;
        }
        Refusal ended = byCustomer.remove(customer);
        byCustomer.put(customer, refusal);
        bytes += weight(customer, refusal) - (ended == null ? 0 : weight(customer, ended));
        return true;
    }

    private static long weight(String customer, Refusal refusal) {
        return ENTRY_BYTES + 2L * (customer.length() + refusal.failure.text().length());
    }

    /** Returns the reply for a command that must not start, or null. Its other customers are then stopped too, but no refusal lasts longer for that. */
    @Nullable
    Reply of(PendingCommand pending) {
        if (latest == null || !pending.isWrite()) {
            return null;
        }
        if (ofAll != null && isInForce(ofAll)) {
            return pending.refusalBehind(ofAll.failure);
        }
        for (Key key : pending.keys) {
            Refusal refusal = byCustomer.get(key.item().customerId());
            if (refusal != null && isInForce(refusal)) {
                pending.keys.forEach(other -> put(other.item().customerId(), refusal));
                return pending.refusalBehind(refusal.failure);
            }
        }
        return null;
    }

    private boolean isInForce(@Nullable Refusal refusal) {
        return refusal != null && !(refusal.isAnswered && System.nanoTime() - refusal.answeredNanos >= maxNanos);
    }

    /** Returns the memory that it holds. */
    long bytes() {
        return bytes;
    }

    /** Frees that memory, by stopping all customers instead of some. */
    void widen() {
        if (!byCustomer.isEmpty()) {
            ofAll = latest;
            byCustomer = new LinkedHashMap<>();
            bytes = 0;
        }
    }

    /** Returns whether the client may have sent more than has been started. */
    boolean mayHaveBacklog() {
        return mayHaveBacklog;
    }

    void noteBacklog() {
        mayHaveBacklog = true;
        quietChecks = 0;
    }

    /** @param isCaughtUp whether all input so far has been started, and the connection is being read */
    void worked(boolean isCaughtUp) {
        this.isCaughtUp = isCaughtUp;
        if (!isCaughtUp) {
            noteBacklog();
        }
        tidy();
    }

    /** Takes note that the input which has just been worked on was all that the socket had. */
    void socketEmptied() {
        mayHaveBacklog &= !isCaughtUp;
        tidy();
    }

    private void tidy() {
        if (latest == null) {
            return;
        }
        long before = bytes;
        for (Iterator<Map.Entry<String, Refusal>> all = byCustomer.entrySet().iterator(); all.hasNext(); ) {
            Map.Entry<String, Refusal> entry = all.next();
            if (hasEnded(entry.getValue())) {
                bytes -= weight(entry.getKey(), entry.getValue());
                all.remove();
            } else if (mayHaveBacklog) {
                break; // Only time ends them now, and the oldest come first.
            }
        }
        ofAll = ofAll == null || hasEnded(ofAll) ? null : ofAll;
        if (ofAll == null && byCustomer.isEmpty()) {
            latest = null;
            byCustomer = new LinkedHashMap<>();
        } else if (mayHaveBacklog && isCaughtUp && !isScheduled) {
            isScheduled = true;
            EventLoops.schedule(loop, this::checkSocket, CHECK_MILLIS, TimeUnit.MILLISECONDS);
        }
        if (bytes < before) {
            freed.run();
        }
    }

    private boolean hasEnded(Refusal refusal) {
        return (refusal.isAnswered && !mayHaveBacklog) || !isInForce(refusal);
    }

    /** An empty socket causes no event. */
    private void checkSocket() {
        isScheduled = false;
        mayHaveBacklog &= !(isCaughtUp && ++quietChecks >= QUIET_CHECKS);
        tidy();
    }
}
