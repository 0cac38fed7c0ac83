package io.foreshard.sidecar.server;

import io.foreshard.sidecar.command.GetAmongWrites;
import io.foreshard.sidecar.command.Plan;
import io.foreshard.sidecar.resp.Reply;
import io.foreshard.sidecar.routing.Delivery;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The writes and strict reads of one customer on one connection, which take turns as {@link CommandOrder} describes. Belongs to the event loop. */
final class CustomerTurns {

    private static final long CLOSED = -1;

    /** A few turns cost little, and a read that goes alone needs no lock and survives a move. */
    private static final int MAX_CHEAP_CHANGES = 2;

    /** Further reads in a row are better off with a turn of their own, in which they go to all homes at once and can wait for memory. */
    private static final int MAX_JOINED_READS = 3;

    final String customer;
    private final Deque<PendingCommand> waiting = new ArrayDeque<>(1);

    /** How often reads and writes change places among those that wait. Each change takes a round trip. */
    private int changes;

    /** The commands at the end of the queue that are {@link GetAmongWrites}. */
    private int joinedReads;

    /** The commands that have their turn and are not done. */
    private int running;

    private @Nullable PendingCommand admitted;

    /** The round of starts in which a further plain write may join those that are running. */
    private long openRound = CLOSED;

    private @Nullable PendingCommand failed;
    private long lastBehindFailure;
    private List<Delivery> doubts = List.of();

    CustomerTurns(String customer) {
        this.customer = customer;
    }

    /** Appends a command for one of its keys, and returns false if it has been appended for another one. */
    boolean add(PendingCommand pending) {
        PendingCommand last = waiting.peekLast();
        if (last == pending) {
            return false;
        }
        changes += isChange(pending, last) ? 1 : 0;
        joinedReads = GetAmongWrites.isOne(pending.plan) ? joinedReads + 1 : 0;
        return waiting.add(pending);
    }

    private static boolean isChange(PendingCommand one, @Nullable PendingCommand other) {
        return other != null && other.isWrite() != one.isWrite();
    }

    /** Returns whether a further read would make a long queue of turns longer, and could join the plain write before it instead. */
    boolean prefersWrite() {
        return changes >= MAX_CHEAP_CHANGES
                && joinedReads < MAX_JOINED_READS
                && waiting.getLast().plan instanceof Plan.Write;
    }

    /** Returns the commands that wait for their turn, in their order. */
    Iterator<PendingCommand> waiting() {
        return waiting.iterator();
    }

    @Nullable
    PendingCommand next() {
        return waiting.peek();
    }

    /** Returns whether the next command has its turn now: nothing is running, or it is a read among reads. */
    boolean isNextDue() {
        PendingCommand next = next();
        return next != null
                && (running == 0
                        || !(next.isWrite() || Objects.requireNonNull(admitted).isWrite()));
    }

    /** Returns whether this plain write is the next command, and can travel with the writes that have started in this round. */
    boolean mayJoin(PendingCommand write, long round) {
        return openRound == round && next() == write && KeyRun.travelTogether(Objects.requireNonNull(admitted), write);
    }

    void open(long round) {
        openRound = round;
    }

    /** Gives the next command its turn. */
    PendingCommand admit() {
        PendingCommand next = waiting.remove();
        changes -= isChange(next, waiting.peek()) ? 1 : 0;
        admitted = next;
        running++;
        return next;
    }

    void leave() {
        if (--running == 0) {
            openRound = CLOSED;
            admitted = null;
        }
    }

    /** Has the writes refused that have arrived up to the one with this number, because they must not take effect without this one. */
    void refuseBehind(PendingCommand write, long lastNumber) {
        if (failed == null || write.number > lastBehindFailure || write.number < failed.number) {
            failed = write;
            lastBehindFailure = lastNumber;
        }
    }

    /** Returns the reply for a write that has waited behind a failed one, or null. */
    @Nullable
    Reply refusalOf(PendingCommand write) {
        return failed != null && write.number <= lastBehindFailure ? failed.refusalOfLater(write) : null;
    }

    void doubt(Delivery delivery) {
        doubts = doubts.isEmpty() ? new ArrayList<>() : doubts;
        doubts.add(delivery);
    }

    /** Returns the answered writes that may still arrive, in their order. */
    List<Delivery> doubts() {
        if (!doubts.isEmpty()) {
            doubts.removeIf(delivery -> !delivery.mayStillArrive());
        }
        return doubts;
    }

    /** Returns whether it has nothing to remember. Without commands, it releases the failed one, which may hold a large value. */
    boolean tidy() {
        if (running > 0 || !waiting.isEmpty()) {
            return false;
        }
        failed = null;
        return doubts().isEmpty();
    }
}
