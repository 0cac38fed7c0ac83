package io.foreshard.sidecar.server;

import io.foreshard.sidecar.command.Plan;
import io.foreshard.sidecar.items.Key;
import io.foreshard.sidecar.server.PendingCommand.Route;
import io.foreshard.sidecar.server.PendingCommand.Stage;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The commands of one connection that are in work, in the order of their replies. {@link CommandOrder} decides when those with keys start. A command without keys
 * waits for all before it and delays all after it. Belongs to the event loop.
 */
final class Pipeline {

    private Deque<PendingCommand> commands = new ArrayDeque<>();
    private final CommandOrder order = new CommandOrder();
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
        if (!hasKeys(pending.plan)) {
            exclusive = true;
        }
        order.add(pending);
    }

    /** See {@link CustomerTurns#prefersWrite}. */
    boolean prefersWrite(Key key) {
        return order.writes() > 0 && order.prefersWrite(key);
    }

    boolean hasReady() {
        return order.hasReady();
    }

    /** Returns the next commands to start together, or none. */
    List<PendingCommand> pollReady() {
        return order.poll();
    }

    /** Returns whether more than one command in work may write. */
    boolean hasSeveralWrites() {
        return order.writes() > 1;
    }

    /** Returns the commands that have no reply and do not wait for the client, in their order. */
    Stream<PendingCommand> inWork() {
        return commands.stream().filter(PendingCommand::isInWork);
    }

    boolean isOldest(PendingCommand pending) {
        return commands.peek() == pending;
    }

    int size() {
        return commands.size();
    }

    /** Takes back a run of which nothing was done. Its commands then start one by one. */
    void separate(List<PendingCommand> run) {
        order.separate(run);
    }

    /** Takes note that the command has its reply. Those of a run are completed in their order. */
    void completed(PendingCommand pending) {
        memory.completed(pending);
        if (pending.foundNoRoom() && mayPostpone(pending)) {
            postpone(pending);
            return;
        }
        if (!hasKeys(pending.plan)) {
            exclusive = false;
        }
        order.completed(pending);
    }

    /**
     * Returns whether a command that has found no memory can wait. The pipeline's own replies may have taken the room. A read can be repeated later, unless
     * a command behind it would change what it sees.
     */
    private boolean mayPostpone(PendingCommand pending) {
        return pending.plan instanceof Plan.Read
                && pending.keys.size() == 1
                && !CommandOrder.isAwaited(pending)
                && !(closed || pending.route == Route.IN_RUN || pending.route == Route.REPEATED);
    }

    private void postpone(PendingCommand pending) {
        pending.reply = null;
        pending.stage = Stage.POSTPONED;
        postponed++;
    }

    /** Starts a postponed read when its reply is due, and the connection loads nothing else. */
    private void repeatIfAlone(PendingCommand head) {
        if (head.stage == Stage.POSTPONED && commands.stream().noneMatch(PendingCommand::isInWork)) {
            postponed--;
            order.repeat(head);
        }
    }

    /** Frees what its queues and maps have grown to, which they would otherwise keep for as long as the connection lasts. */
    void shrink() {
        commands = new ArrayDeque<>(commands);
        order.shrink();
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
        if (head.stage == Stage.HELD) {
            return null;
        }
        if (PipelineRetryRule.invitesRetry(head)) {
            // A full pipeline reads nothing, so more may wait in the socket.
            boolean hasUnseen = hasUnadded || (commands.size() > 1 && isFull());
            if (!PipelineRetryRule.decide(head, commands, hasUnseen)) {
                return null;
            }
        }
        memory.removed(head);
        return commands.poll();
    }
}
