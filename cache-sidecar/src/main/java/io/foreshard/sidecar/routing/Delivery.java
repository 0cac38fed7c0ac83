package io.foreshard.sidecar.routing;

import io.foreshard.core.Home;
import io.foreshard.core.access.Routing;
import io.foreshard.core.access.WriteAttempts;
import io.foreshard.core.store.BatchId;
import io.foreshard.core.store.Mutation;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.core.store.WriteOutcome;
import io.foreshard.sidecar.items.Key;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** What is known about the attempts of one write. It holds no value, so it may outlive its command. Thread-safe. */
public final class Delivery {
    /** A store ignores an attempt after this time. The extra second covers the error with which its clock is known. */
    private static final long MAX_TRAVEL_NANOS =
            PartitionStore.MAX_WRITE_DELAY.plusSeconds(1).toNanos();

    private final Key key;
    private final List<Deadline> deadlines;
    private WriteAttempts ended = WriteAttempts.WITHOUT_EFFECT;
    private @Nullable Attempt latest;
    private boolean isUnderWay;
    private boolean isJudged;
    private boolean hasHappened;
    private boolean isWithdrawn;

    record Attempt(Home home, BatchId batch) {}

    private Delivery(Key key, List<Deadline> deadlines) {
        this.key = key;
        this.deadlines = deadlines;
    }

    /** @param deadlines of the commands for which it is written; no attempt begins after any of them */
    static Delivery of(Key key, List<Deadline> deadlines) {
        Delivery delivery = new Delivery(key, deadlines);
        deadlines.forEach(deadline -> deadline.add(delivery));
        return delivery;
    }

    public Key key() {
        return key;
    }

    boolean isOfSameCommand(Delivery other) {
        return !deadlines.isEmpty() && deadlines.equals(other.deadlines);
    }

    boolean isLate() {
        for (Deadline deadline : deadlines) {
            if (deadline.isOver()) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether an attempt may have had an effect. */
    synchronized boolean isInDoubt() {
        return isUnderWay || ended.isInDoubt();
    }

    synchronized Routing.Reason reported(Routing.Reason reason) {
        return isUnderWay ? Routing.Reason.UNKNOWN : ended.reported(reason);
    }

    synchronized Attempt latest() {
        return Objects.requireNonNull(latest, "no attempt has begun");
    }

    /** Begins an attempt, unless it is too late for one, or an earlier one forbids it. */
    synchronized boolean begin(Home home, BatchId batch) {
        if (isWithdrawn || isUnderWay || isLate() || !ended.mayGoTo(home)) {
            return false;
        }
        latest = new Attempt(home, batch);
        isUnderWay = true;
        return true;
    }

    /** Ends an attempt. One that ends with a defect stays under way. */
    synchronized void end(Mutation mutation, WriteOutcome outcome) {
        isUnderWay = false;
        ended = ended.after(outcome, latest().home());
        if (outcome instanceof WriteOutcome.Accepted accepted) {
            isJudged = true;
            hasHappened |= !(mutation instanceof Mutation.IfVersion
                    && accepted.reply() instanceof Mutation.Reply.NotPerformed);
        }
    }

    synchronized void markJudged() {
        isJudged = true;
    }

    /** Lets no further attempt begin. */
    synchronized void withdraw() {
        isWithdrawn = true;
    }

    /** Returns whether a home has accepted it, with or without an effect. */
    public synchronized boolean isJudged() {
        return isJudged;
    }

    /** Returns whether it has taken effect or still may. Once its deadline is closed, false is final. */
    public synchronized boolean mayHaveHappened() {
        return hasHappened || (isInDoubt() && !isJudged);
    }

    /** Returns whether an attempt without an answer may still reach its home and take effect. */
    public synchronized boolean mayStillArrive() {
        return (isUnderWay || ended.isUnknown())
                && !isJudged
                && System.nanoTime() - latest().batch().nanos() < MAX_TRAVEL_NANOS;
    }
}
