package io.foreshard.sidecar.server;

import io.foreshard.sidecar.command.ClientSession;
import io.foreshard.sidecar.command.GetAmongWrites;
import io.foreshard.sidecar.command.Plan;
import io.foreshard.sidecar.command.Replies;
import io.foreshard.sidecar.items.Key;
import io.foreshard.sidecar.memory.ByteBudget;
import io.foreshard.sidecar.resp.Reply;
import io.foreshard.sidecar.resp.ReplySize;
import io.foreshard.sidecar.server.PendingCommand.Route;
import java.util.Collection;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Accounts for the commands of one {@link Pipeline}, from their {@link CommandAdmission} until their replies are written. A command that is done leaves the
 * budget for which others wait, so a client that takes no replies holds nobody up. Belongs to the event loop.
 */
final class PipelineMemory {

    /** What writes in work may hold in memory, and one command. */
    private static final long MAX_WRITE_BYTES = 1 << 20;

    /** Changes in work, and one command: others use the same homes. */
    private static final int MAX_CHANGES = 512;

    /** The depth of every pipeline while too many finished commands wait for their clients. */
    private static final int MIN_DEPTH = 2;

    /** A command and its plan. */
    private static final int COMMAND_BYTES = 256;

    /** The array of an argument, and what a plan wraps it in. */
    private static final int ARGUMENT_BYTES = 48;

    /** The requests, futures and map entries of one key on its way to the home, and a tiny value. A write has twice as many. */
    private static final int KEY_IN_WORK_BYTES = 768;

    /** The places of one command or key in the queues and maps of its connection. */
    private static final int ENTRY_BYTES = 32;

    /** A finished command above this weight stays in its budget until its reply is written, because the number of connections does not bound such commands. */
    private static final int MAX_FINISHED_BYTES = 2 << 10;

    /** A reply up to this size is never replaced if it is an error, or if its command may have changed an item or the session. */
    private static final int MAX_CERTAIN_BYTES = 2 << 10;

    private static final Reply DROPPED_RESULT = new Reply.Failure(
            "UNKNOWN what the command has answered, because its reply was dropped: " + ByteBudget.ADVICE);

    private final ServerMemory memory;
    private boolean closed;
    private int depth;
    private int maxEntries;
    private int largeFinished;
    private int changes;
    private long writeBytes;

    /** The command that has taken bytes for its reply most recently, until that is written. */
    private @Nullable PendingCommand latestCharged;

    PipelineMemory(ServerMemory memory) {
        this.memory = memory;
    }

    /** Returns what a command takes on the heap before it starts, and after it is done. */
    static long weight(PendingCommand pending) {
        long bytes = COMMAND_BYTES + contentBytes(pending) + (long) ARGUMENT_BYTES * pending.request.length;
        for (Key key : pending.keys) {
            bytes += key.weight();
        }
        return bytes;
    }

    static long weightInWork(PendingCommand pending) {
        return weight(pending) + (pending.isWrite() ? 2L : 1L) * KEY_IN_WORK_BYTES * pending.keys.size();
    }

    private static long contentBytes(PendingCommand pending) {
        long bytes = pending.plan.heldBytes();
        for (byte[] argument : pending.request) {
            bytes += argument.length;
        }
        return bytes;
    }

    /** Returns what is sent in place of a reply for which there is no room. */
    static Reply substituteFor(PendingCommand pending) {
        boolean mayHaveChanged = pending.isWrite() && !pending.isNotDone() && !GetAmongWrites.isOne(pending.plan);
        return mayHaveChanged ? DROPPED_RESULT : Replies.NO_ROOM;
    }

    /** Returns a command that takes almost no memory, to stand in for one that has not started. It is refused unless its short answer is known. */
    static PendingCommand lightened(PendingCommand pending, ClientSession session) {
        boolean keepsPlan = pending.plan instanceof Plan.Disconnect
                || (pending.plan instanceof Plan.Answer answer && isCertain(pending, ReplySize.onHeap(answer.reply())));
        return pending.replacedBy(keepsPlan ? pending.plan : new Plan.Answer(Replies.NO_ROOM), session);
    }

    /** Returns whether the reply must be sent as it is. */
    static boolean isCertain(PendingCommand pending, long replyBytes) {
        return (!(pending.plan instanceof Plan.Read) || pending.reply instanceof Reply.Failure)
                && replyBytes <= MAX_CERTAIN_BYTES;
    }

    /** Returns whether a command has to be admitted before it enters the pipeline. A small answer is finished from the start. */
    static boolean needsAdmission(PendingCommand pending) {
        return !(pending.plan instanceof Plan.Answer) || weight(pending) > MAX_FINISHED_BYTES;
    }

    /** Returns whether the queues and maps of the pipeline have grown beyond this size since it last returned true. */
    boolean takeGrowthAbove(int bytes) {
        boolean hasGrown = (long) ENTRY_BYTES * maxEntries > bytes;
        maxEntries = hasGrown ? 0 : maxEntries;
        return hasGrown;
    }

    /** Returns whether a finished command is still in its budget. Its reply then must not wait for the client, since other connections may wait for it. */
    boolean holdsOthersUp() {
        return largeFinished > 0;
    }

    boolean isFull() {
        return changes >= MAX_CHANGES
                || writeBytes >= MAX_WRITE_BYTES
                || (depth >= MIN_DEPTH && memory.finished().isExceeded());
    }

    /** Takes note of a command that enters the pipeline. */
    void added(PendingCommand pending) {
        depth++;
        maxEntries = Math.max(maxEntries, depth + pending.keys.size());
        if (pending.reply != null) {
            finish(pending);
        } else if (pending.isWrite()) {
            changes += pending.keys.size();
            writeBytes += contentBytes(pending);
        }
    }

    /** Charges the reply of a command, or replaces it if there is no room. */
    void completed(PendingCommand pending) {
        if (pending.isWrite()) {
            changes -= pending.keys.size();
            writeBytes -= contentBytes(pending);
        }
        if (closed) {
            release(pending);
        } else {
            finish(pending);
        }
    }

    private void finish(PendingCommand pending) {
        Reply reply = Objects.requireNonNull(pending.reply);
        long replyBytes = ReplySize.onHeap(reply);
        if (pending.hit != null) {
            replyBytes = Math.max(replyBytes, pending.hit.copy().valueWeight());
        }
        // The reply of a repeated read is written immediately.
        boolean isRepeated = pending.route == Route.REPEATED;
        boolean needsRoom = ByteBudget.counted(replyBytes) > 0 && !isCertain(pending, replyBytes) && !isRepeated;
        if (needsRoom && !chargeReply(pending, reply, replyBytes)) {
            pending.reply = substituteFor(pending);
            pending.hit = null;
        }
        long weight = weight(pending);
        if (weight <= MAX_FINISHED_BYTES) {
            leaveBudget(pending);
            memory.finished().giveBack(pending.finishedBytes);
            pending.finishedBytes = weight + (needsRoom || isRepeated ? 0 : replyBytes);
            memory.finished().force(pending.finishedBytes);
        } else if (pending.budget != null && !isRepeated) {
            largeFinished++;
        }
    }

    /** Consecutive reads of one key share their value, which stays in memory until the last of them is written. */
    private boolean chargeReply(PendingCommand pending, Reply reply, long bytes) {
        PendingCommand before = latestCharged;
        if (pending.route == Route.IN_RUN
                && before != null
                && before.route == Route.IN_RUN
                && before.reply != null
                && ReplySize.shareTheirValue(before.reply, reply)) {
            pending.replyBytes = before.replyBytes;
            before.replyBytes = 0;
        } else if (memory.replies().take(bytes)) {
            pending.replyBytes = bytes;
        } else {
            return false;
        }
        latestCharged = pending;
        return true;
    }

    /** Releases a command whose reply is being written. */
    void removed(PendingCommand pending) {
        depth--;
        largeFinished -= pending.budget == null ? 0 : 1;
        release(pending);
    }

    private void release(PendingCommand pending) {
        leaveBudget(pending);
        memory.finished().giveBack(pending.finishedBytes);
        memory.replies().giveBack(pending.replyBytes);
        pending.finishedBytes = 0;
        pending.replyBytes = 0;
        if (pending == latestCharged) {
            latestCharged = null;
        }
    }

    private static void leaveBudget(PendingCommand pending) {
        if (pending.budget != null) {
            pending.budget.giveBack(pending.chargedBytes);
            pending.budget = null;
        }
    }

    /** Releases the commands of a client that has gone. Those in work, and those that wait for them, are released when they end. */
    void close(Collection<PendingCommand> commands) {
        closed = true;
        commands.stream().filter(pending -> !pending.isInWork()).forEach(this::release);
    }
}
