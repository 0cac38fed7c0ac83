package io.foreshard.sidecar.routing;

import io.foreshard.core.Home;
import io.foreshard.core.access.WriteAttempts;
import io.foreshard.core.store.Mutation;
import io.foreshard.core.store.OperationId;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.core.store.WriteOutcome;
import io.foreshard.sidecar.items.Key;
import java.util.List;
import java.util.OptionalLong;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** What is known about the attempts of one write. It holds no value, so it may outlive its command. Thread-safe. */
public final class Delivery {

    /** A store ignores an attempt after this time. The extra second covers the error with which its clock is known. */
    private static final long MAX_TRAVEL_NANOS =
            PartitionStore.MAX_WRITE_DELAY.plusSeconds(1).toNanos();

    private final Key key;
    private final OperationId operation;
    private final List<Deadline> deadlines;
    private WriteAttempts ended = WriteAttempts.ALL_ANSWERED;
    private int underWay;
    private boolean isJudged;
    private boolean hasHappened;
    private boolean isWithdrawn;
    private long firstSentNanos = System.nanoTime();
    private long lastSentNanos = firstSentNanos;

    /** The only home at which it may be repeated, if that is restricted. */
    private @Nullable Home rememberedAt;

    private Delivery(Key key, OperationId operation, List<Deadline> deadlines) {
        this.key = key;
        this.operation = operation;
        this.deadlines = deadlines;
    }

    /** @param deadlines of the commands for which it is written; no attempt begins after any of them */
    static Delivery of(Key key, List<Deadline> deadlines) {
        Delivery delivery = new Delivery(key, OperationId.of(UUID.randomUUID()), deadlines);
        deadlines.forEach(deadline -> deadline.add(delivery));
        return delivery;
    }

    /** Returns the delivery of a write without an effect that takes the place of this one. */
    Delivery cancellation(Deadline deadline) {
        Delivery cancellation = new Delivery(key, operation, List.of(deadline));
        cancellation.markUnanswered();
        return cancellation;
    }

    public Key key() {
        return key;
    }

    OperationId operation() {
        return operation;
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

    synchronized WriteAttempts attempts() {
        return underWay > 0 ? WriteAttempts.SOME_UNANSWERED : ended;
    }

    /** Returns when the first attempt without an answer began, if there is one. */
    synchronized OptionalLong unansweredSinceNanos() {
        return isUnanswered() ? OptionalLong.of(firstSentNanos) : OptionalLong.empty();
    }

    private boolean isUnanswered() {
        return attempts() == WriteAttempts.SOME_UNANSWERED;
    }

    /**
     * Begins an attempt, unless it is too late for one.
     *
     * @param needsMemory whether later writes of its batch rely on the home to remember it even without an effect. Such a record may stay behind when the item
     *     moves, so the write is then not repeated elsewhere
     */
    synchronized boolean begin(Home home, boolean needsMemory) {
        if (isWithdrawn || isLate() || (isUnanswered() && rememberedAt != null && !rememberedAt.equals(home))) {
            return false;
        }
        lastSentNanos = System.nanoTime();
        if (!isUnanswered()) {
            firstSentNanos = lastSentNanos;
            rememberedAt = null;
        }
        rememberedAt = needsMemory ? home : rememberedAt;
        underWay++;
        return true;
    }

    /** Ends an attempt. One that ends with a defect stays under way. */
    synchronized void end(Mutation mutation, WriteOutcome outcome) {
        underWay--;
        if (outcome instanceof WriteOutcome.Failed failed) {
            ended = ended.after(failed.failure().code());
        } else if (outcome instanceof WriteOutcome.Accepted accepted) {
            isJudged = true;
            hasHappened |= !(mutation instanceof Mutation.IfVersion
                    && accepted.reply() instanceof Mutation.Reply.NotPerformed);
        }
    }

    synchronized void markUnanswered() {
        ended = WriteAttempts.SOME_UNANSWERED;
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
        return hasHappened || (isUnanswered() && !isJudged);
    }

    /** Returns whether an attempt without an answer may still reach its home and take effect. */
    public synchronized boolean mayStillArrive() {
        return isUnanswered() && !isJudged && System.nanoTime() - lastSentNanos < MAX_TRAVEL_NANOS;
    }
}
