package io.foreshard.sidecar.server;

import io.foreshard.sidecar.command.Plan;
import io.foreshard.sidecar.items.Key;
import io.foreshard.sidecar.resp.Reply;
import io.foreshard.sidecar.routing.Delivery;
import io.foreshard.sidecar.server.PendingCommand.Route;
import io.foreshard.sidecar.server.PendingCommand.Stage;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Decides when each command of one connection starts, so that those of one customer take effect in their order. Different customers do not wait for each other.
 *
 * <ul>
 *   <li>A customer's writes and strict reads take turns. Consecutive reads share a turn. So do consecutive plain writes that start in the same round, since
 *       their {@link io.foreshard.sidecar.routing.WriteSequence} keeps the order. A bounded read may be old anyway, and waits only for its own keys.
 *   <li>Consecutive commands on one key may start together as a {@link KeyRun}.
 *   <li>If a write fails, the customer's writes that wait behind it are refused. If it may still arrive, the customer's next write first has it cancelled.
 * </ul>
 *
 * A round is a series of calls of {@link #poll} up to one that returns nothing. Belongs to the event loop.
 */
final class CommandOrder {

    private static final long TIDY_NANOS = Duration.ofSeconds(1).toNanos();

    private Deque<PendingCommand> ready = new ArrayDeque<>();

    /** The last command on each key, unless it is done. */
    private Map<Key, PendingCommand> latest = new HashMap<>();

    /** The customers with commands in work, or with writes in doubt. */
    private Map<String, CustomerTurns> customers = new HashMap<>();

    private long added;
    private long round;
    private int writes;
    private long tidiedNanos = System.nanoTime();

    void add(PendingCommand pending) {
        pending.number = ++added;
        pending.blockers = 1;
        writes += pending.isWrite() ? 1 : 0;
        for (Key key : pending.keys) {
            queueForKey(pending, key);
            if (!pending.isBoundedRead()) {
                queueForCustomer(pending, key);
            }
        }
        pending.turns.forEach(this::advance);
        release(pending);
    }

    private void queueForKey(PendingCommand pending, Key key) {
        PendingCommand before = latest.put(key, pending);
        if (before == null || before == pending) {
            return;
        }
        if (KeyRun.admits(before) && KeyRun.admits(pending)) {
            before.next = pending;
        }
        if (!(before.plan instanceof Plan.Write && pending.plan instanceof Plan.Write)) {
            pending.blockers++;
            before.afterEnd = with(before.afterEnd, pending);
        }
    }

    private void queueForCustomer(PendingCommand pending, Key key) {
        CustomerTurns turns = customers.computeIfAbsent(key.item().customerId(), CustomerTurns::new);
        if (turns.add(pending)) {
            pending.blockers++;
            pending.turns = with(pending.turns, turns);
        }
    }

    private static <T> List<T> with(List<T> list, T element) {
        List<T> all = list.isEmpty() ? new ArrayList<>(1) : list;
        all.add(element);
        return all;
    }

    private void advance(CustomerTurns turns) {
        while (turns.isNextDue()) {
            release(turns.admit());
        }
    }

    private void release(PendingCommand pending) {
        if (--pending.blockers == 0 && pending.stage == Stage.WAITING) {
            ready.add(pending);
        }
    }

    /** See {@link Pipeline#shrink}. */
    void shrink() {
        ready = new ArrayDeque<>(ready);
        latest = new HashMap<>(latest);
        customers = new HashMap<>(customers);
    }

    /** See {@link CustomerTurns#prefersWrite}. */
    boolean prefersWrite(Key key) {
        CustomerTurns turns = customers.get(key.item().customerId());
        return turns != null && turns.prefersWrite();
    }

    boolean hasReady() {
        return !ready.isEmpty();
    }

    /** Returns the number of commands in work that may write. */
    int writes() {
        return writes;
    }

    /** Returns whether a later command waits for this one. */
    static boolean isAwaited(PendingCommand pending) {
        return !pending.afterEnd.isEmpty() || pending.turns.stream().anyMatch(turns -> turns.next() != null);
    }

    /** Returns the next commands to start together, or none. */
    List<PendingCommand> poll() {
        PendingCommand first = ready.poll();
        if (first == null) {
            round++;
            return List.of();
        }
        if (first.inheritedRefusal == null) {
            first.sentNanos = System.nanoTime();
            inheritFailures(first);
        }
        List<PendingCommand> run = KeyRun.from(first);
        for (PendingCommand pending : run) {
            pending.sentNanos = first.sentNanos;
            pending.stage = Stage.STARTED;
            pending.route = run.size() > 1 ? Route.IN_RUN : pending.route;
        }
        if (first.plan instanceof Plan.Write && run.size() == 1 && !first.isHeldBack()) {
            first.turns.forEach(turns -> turns.open(round));
            first.turns.forEach(turns -> letJoin(turns.next()));
        }
        return run;
    }

    private static void inheritFailures(PendingCommand pending) {
        if (!pending.isWrite()) {
            return;
        }
        pending.doubts = List.of();
        for (CustomerTurns turns : pending.turns) {
            if (pending.inheritedRefusal == null) {
                pending.inheritedRefusal = turns.refusalOf(pending);
            }
            for (Delivery doubt : turns.doubts()) {
                pending.doubts = with(pending.doubts, doubt);
            }
        }
    }

    /** Lets a plain write start in this round too, if it waits for nothing but plain writes that have. */
    private void letJoin(@Nullable PendingCommand write) {
        if (write == null || !(write.plan instanceof Plan.Write) || write.stage != Stage.WAITING) {
            return;
        }
        List<CustomerTurns> open = new ArrayList<>(1);
        for (CustomerTurns turns : write.turns) {
            if (turns.mayJoin(write, round)) {
                open.add(turns);
            }
        }
        if (open.size() == write.blockers) {
            write.route = Route.ALONE;
            open.forEach(turns -> release(turns.admit()));
        }
    }

    /** Takes back a run of which nothing was done. Its commands then start one by one, unless their time has ended meanwhile. */
    void separate(List<PendingCommand> run) {
        for (PendingCommand pending : run) {
            if (pending.reply == null) {
                pending.stage = Stage.WAITING;
                pending.route = Route.ALONE;
                if (pending.blockers == 0) {
                    ready.add(pending);
                }
            }
        }
    }

    /** Starts a read once more that has not been {@link #completed}. */
    void repeat(PendingCommand read) {
        read.stage = Stage.STARTED;
        read.route = Route.REPEATED;
        ready.add(read);
    }

    /** Takes note that the command has its reply. Those of a run are completed in their order. */
    void completed(PendingCommand pending) {
        pending.keys.forEach(key -> latest.remove(key, pending));
        if (pending.isWrite()) {
            writes--;
            if (pending.failure() != null) {
                holdBackLaterWrites(pending);
            }
        }
        if (pending.foundHomeChanging()) {
            passOn(pending, pending.next);
            pending.afterEnd.forEach(later -> passOn(pending, later));
        }
        pending.afterEnd.forEach(this::release);
        for (CustomerTurns turns : pending.turns) {
            turns.leave();
            advance(turns);
            if (turns.tidy()) {
                customers.remove(turns.customer);
            }
        }
    }

    /** An error of Redis' own, such as a wrong type, holds nothing back, and neither does a failure that concerns only the command's other customers. */
    private void holdBackLaterWrites(PendingCommand failed) {
        if (failed.isNotDone()) {
            failed.turns.forEach(turns -> refuseBehind(failed, turns));
        }
        for (Delivery delivery : failed.deadline.deliveries()) {
            CustomerTurns turns = customers.get(delivery.key().item().customerId());
            if (turns != null && !delivery.isJudged()) {
                refuseBehind(failed, turns);
                if (delivery.mayStillArrive()) {
                    turns.doubt(delivery);
                    forgetEndedDoubts();
                }
            }
        }
    }

    /** {@link Refusals} stops the writes that have not been added yet. */
    private void refuseBehind(PendingCommand failed, CustomerTurns turns) {
        turns.refuseBehind(failed, added);
        failed.stoppedCustomers = with(failed.stoppedCustomers, turns.customer);
    }

    private void forgetEndedDoubts() {
        long now = System.nanoTime();
        if (now - tidiedNanos > TIDY_NANOS) {
            tidiedNanos = now;
            customers.values().removeIf(CustomerTurns::tidy);
        }
    }

    /**
     * Refuses a command that has waited through all attempts of the one before it, so that they do not wait for the moving key in turn. The first bounded read
     * still tries, since a copy may answer it.
     */
    private static void passOn(PendingCommand refused, @Nullable PendingCommand later) {
        boolean hasMissed = refused.isBoundedRead() || refused.inheritedMiss;
        Reply refusal = refused.reply;
        if (later != null
                && later.stage == Stage.WAITING
                && later.keys.size() == 1
                && (hasMissed || !later.isBoundedRead())
                && later.startedNanos - refused.sentNanos <= 0) {
            later.inheritedRefusal = refusal;
            later.inheritedMiss = hasMissed;
            later.sentNanos = refused.sentNanos;
        }
    }
}
