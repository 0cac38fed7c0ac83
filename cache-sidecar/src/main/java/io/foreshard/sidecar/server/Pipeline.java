package io.foreshard.sidecar.server;

import io.foreshard.sidecar.command.Plan;
import io.foreshard.sidecar.items.Key;
import io.foreshard.sidecar.resp.Reply;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The commands of one connection that are in work, in the order of their replies. A pipelined connection sees what it would see one command at a time, but
 * commands on different keys run in parallel. Those on the same key wait for each other, with two exceptions: consecutive ones may start together as a {@link KeyRun},
 * and similar writes start in their order without waiting, since {@link io.foreshard.sidecar.routing.WriteSequence} keeps it. A command without keys waits for all before it and delays all after
 * it. Belongs to the event loop.
 */
final class Pipeline {

    private final Deque<PendingCommand> commands = new ArrayDeque<>();
    private final Deque<PendingCommand> ready = new ArrayDeque<>();

    /** The last command on each key, unless it is done. */
    private final Map<Key, PendingCommand> latest = new HashMap<>();

    private final int maxDepth;
    private final PipelineMemory memory;
    private boolean closed;

    /** The number of postponed reads. Nothing more is read meanwhile, so no command waits for one of them. */
    private int postponed;

    private boolean exclusive;

    Pipeline(int maxDepth, PipelineMemory memory) {
        this.memory = memory;
        this.maxDepth = maxDepth;
    }

    boolean isEmpty() {
        return commands.isEmpty();
    }

    boolean isFull() {
        return postponed > 0 || commands.size() >= maxDepth || memory.isFull();
    }

    /** Returns whether a command with this plan may be added now; else nothing after it may be either. */
    boolean mayAdd(Plan plan) {
        return commands.isEmpty() || plan instanceof Plan.Answer || (hasKeys(plan) && !exclusive && !isFull());
    }

    private static boolean hasKeys(Plan plan) {
        return !(plan instanceof Plan.Inquiry || plan instanceof Plan.Computation || plan instanceof Plan.Disconnect);
    }

    /** Appends a command. It is started by {@link #pollReady}, or has its reply afterwards. */
    void add(PendingCommand pending) {
        commands.add(pending);
        memory.added(pending);
        if (pending.reply != null) {
            return;
        }
        for (Key key : pending.keys) {
            queue(pending, key);
        }
        if (!hasKeys(pending.plan)) {
            exclusive = true;
        }
        if (pending.blockers == 0) {
            ready.add(pending);
        }
    }

    private void queue(PendingCommand pending, Key key) {
        PendingCommand before = latest.put(key, pending);
        if (before == null || before == pending) {
            return;
        }
        if (KeyRun.admits(before) && KeyRun.admits(pending)) {
            before.next = pending;
        }
        if (!KeyRun.travelTogether(before, pending)) {
            before.afterEnd = with(before.afterEnd, pending);
        } else if (!before.started || before.shared) {
            before.afterStart = with(before.afterStart, pending);
        } else {
            pending.overlaps = true;
        }
    }

    private static List<PendingCommand> with(List<PendingCommand> blocked, PendingCommand pending) {
        pending.blockers++;
        List<PendingCommand> all = blocked.isEmpty() ? new ArrayList<>(2) : blocked;
        all.add(pending);
        return all;
    }

    /** Returns the next commands to start together, or none. */
    List<PendingCommand> pollReady() {
        PendingCommand first = ready.poll();
        if (first == null) {
            return List.of();
        }
        List<PendingCommand> run = KeyRun.from(first);
        if (first.inheritedRefusal == null) {
            first.sentNanos = System.nanoTime();
        }
        for (PendingCommand pending : run) {
            pending.sentNanos = first.sentNanos;
            pending.started = true;
            pending.shared = run.size() > 1;
        }
        if (!first.shared) {
            for (PendingCommand write : first.afterStart) {
                write.overlaps = true;
                write.abandoned |= first.abandoned;
                passOn(first.inheritedRefusal, first, write);
            }
            release(first.afterStart);
        }
        return run;
    }

    /** Takes back a run of which nothing was done. Its commands then start one by one. */
    void separate(List<PendingCommand> run) {
        for (PendingCommand pending : run) {
            pending.started = false;
            pending.shared = false;
            pending.startsAlone = true;
        }
        ready.add(run.get(0));
    }

    private void release(List<PendingCommand> blocked) {
        for (PendingCommand pending : blocked) {
            if (--pending.blockers == 0 && !pending.started) {
                ready.add(pending);
            }
        }
    }

    /** Takes note that the command has its reply. Those of a run are completed in their order. */
    void completed(PendingCommand pending) {
        memory.completed(pending);
        if (pending.foundNoRoom() && mayPostpone(pending)) {
            postpone(pending);
            return;
        }
        pending.keys.forEach(key -> latest.remove(key, pending));
        if (!hasKeys(pending.plan)) {
            exclusive = false;
        }
        if (pending.isInDoubt()) {
            Stream.concat(pending.afterStart.stream(), pending.afterEnd.stream())
                    .filter(later -> later.plan instanceof Plan.Write && !later.started)
                    .forEach(write -> write.abandoned = true);
        }
        if (pending.foundHomeChanging()) {
            pending.afterEnd.forEach(later -> passOn(pending.reply, pending, later));
        }
        if (pending.shared) {
            release(pending.afterStart);
        }
        release(pending.afterEnd);
    }

    /**
     * Refuses a command that has waited through all attempts of the one before it. If each waited for the moving key in turn, the client would time out and
     * might send the whole pipeline again. The first bounded read still tries, since a copy may answer it.
     */
    private static void passOn(@Nullable Reply refusal, PendingCommand refused, PendingCommand later) {
        boolean hasMissed = refused.isBoundedRead() || refused.inheritedMiss;
        if (refusal != null
                && !later.started
                && later.keys.size() == 1
                && (hasMissed || !later.isBoundedRead())
                && later.startedNanos - refused.sentNanos <= 0) {
            later.inheritedRefusal = refusal;
            later.inheritedMiss = hasMissed;
            later.sentNanos = refused.sentNanos;
        }
    }

    /**
     * Returns whether a command that has found no memory can wait. The pipeline's own replies may have taken the room. A read can be repeated later, unless
     * a command behind it would change what it sees.
     */
    private boolean mayPostpone(PendingCommand pending) {
        return pending.plan instanceof Plan.Read
                && pending.keys.size() == 1
                && pending.afterEnd.isEmpty()
                && !(closed || pending.shared || pending.isRepeated);
    }

    private void postpone(PendingCommand pending) {
        pending.reply = null;
        memory.postponed(pending);
        pending.isPostponed = true;
        postponed++;
    }

    /** Starts a postponed read when its reply is due, and the connection loads nothing else. */
    private void repeatIfAlone(PendingCommand head) {
        if (head.isPostponed && commands.stream().allMatch(pending -> pending.reply != null || pending.isPostponed)) {
            head.isPostponed = false;
            head.isRepeated = true;
            head.startsAlone = true;
            postponed--;
            ready.add(head);
        }
    }

    /** Discards the replies of a client that has gone. Commands that are in work still end. */
    void close() {
        closed = true;
        memory.close(commands);
        commands.clear();
    }

    /**
     * Returns the next command whose reply is due, or null. A postponed read may be ready afterwards.
     *
     * @param hasUnadded whether the client has sent more than has been added here
     */
    @Nullable
    PendingCommand pollDone(boolean hasUnadded) {
        PendingCommand head = commands.peek();
        if (head == null) {
            return null;
        }
        if (head.reply == null) {
            repeatIfAlone(head);
            return null;
        }
        if (PipelineRetryRule.invitesRetry(head)) {
            // A full pipeline reads nothing, so more may wait in the socket.
            boolean hasUnseen = hasUnadded || (commands.size() > 1 && isFull());
            if (head.isHeld || !PipelineRetryRule.decide(head, commands, hasUnseen)) {
                return null;
            }
        }
        memory.removed(head);
        return commands.poll();
    }
}
