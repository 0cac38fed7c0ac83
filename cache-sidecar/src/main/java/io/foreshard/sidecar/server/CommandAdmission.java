package io.foreshard.sidecar.server;

import io.foreshard.sidecar.memory.FairBudget;
import java.util.Objects;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Decides when the commands of one connection may start. While all connections together have too many in work, they take turns. Single commands and
 * the beginnings of pipelines have budgets and queues of their own, so a modest client does not wait behind thousands of full pipelines. Belongs to the event loop.
 */
final class CommandAdmission {

    /** What a connection may start in one turn, and one command. This is about 32 small writes. */
    private static final long TURN_BYTES = 64 << 10;

    /** Commands count as single while those since the connection's last rest weigh no more, so a short transaction counts too. */
    private static final long MAX_SINGLE_BYTES = 16 << 10;

    /** A command with more input behind it is a part of a pipeline. */
    private static final int MAX_SINGLE_BACKLOG_BYTES = ServerMemory.MIN_BUFFER_BYTES / 2;

    private final ServerMemory memory;
    private final Executor loop;
    private final Runnable resume;
    private final Runnable call = this::scheduleTurn;
    private @Nullable FairBudget queuedFor;
    private @Nullable FairBudget turn;
    private long leftInTurn;
    private long bytesSinceRest;
    private boolean isPipelining;

    /** @param resume is called in the connection's turn, and offers its commands again */
    CommandAdmission(ServerMemory memory, Executor loop, Runnable resume) {
        this.memory = memory;
        this.loop = loop;
        this.resume = resume;
    }

    /**
     * Charges a command to a budget and returns true, or else queues the connection for a turn.
     *
     * @param backlogBytes what has arrived behind the command
     */
    boolean admit(PendingCommand pending, int backlogBytes) {
        if (queuedFor != null) {
            return false;
        }
        long bytes = PipelineMemory.weightInWork(pending);
        isPipelining |= backlogBytes > MAX_SINGLE_BACKLOG_BYTES;
        boolean hasTurn = turn != null && leftInTurn > 0;
        FairBudget budget = turn != null && hasTurn ? turn : budgetFor(bytes);
        if (!hasTurn && !budget.isOpen()) {
            queuedFor = budget;
            budget.await(call);
            return false;
        }
        leftInTurn -= bytes;
        bytesSinceRest += bytes;
        budget.take(bytes);
        pending.budget = budget;
        pending.chargedBytes = bytes;
        return true;
    }

    private FairBudget budgetFor(long bytes) {
        if (bytesSinceRest >= TURN_BYTES || memory.commands().isOpen()) {
            return memory.commands();
        }
        return isPipelining || bytesSinceRest + bytes > MAX_SINGLE_BYTES
                ? memory.firstCommands()
                : memory.singleCommands();
    }

    private void scheduleTurn() {
        loop.execute(this::takeTurn);
    }

    private void takeTurn() {
        FairBudget budget = Objects.requireNonNull(queuedFor);
        queuedFor = null;
        turn = budget;
        leftInTurn = TURN_BYTES;
        try {
            resume.run();
        } finally {
            turn = null;
            budget.endTurn();
        }
    }

    /** Takes note that everything which the client has sent is answered. */
    void rest() {
        bytesSinceRest = 0;
        isPipelining = false;
    }

    boolean isQueued() {
        return queuedFor != null;
    }

    /** Gives up the connection's place in a queue, unless its turn is on its way. */
    void cancel() {
        if (queuedFor != null && queuedFor.cancel(call)) {
            queuedFor = null;
        }
    }
}
