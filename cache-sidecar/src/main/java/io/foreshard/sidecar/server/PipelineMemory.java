package io.foreshard.sidecar.server;

import io.foreshard.sidecar.command.Plan;
import io.foreshard.sidecar.command.Replies;
import io.foreshard.sidecar.memory.ByteBudget;
import io.foreshard.sidecar.resp.Reply;
import io.foreshard.sidecar.routing.HomeException;
import java.util.Collection;
import org.jspecify.annotations.Nullable;

/** Charges the commands of one {@link Pipeline} to the budgets that all connections share. Belongs to the event loop. */
final class PipelineMemory {

    /** What writes in work may hold in memory, and one command. */
    private static final long MAX_WRITE_BYTES = 1 << 20;

    /** Changes in work, and one command: others use the same homes. */
    private static final int MAX_CHANGES = 512;

    static final Reply OUT_OF_MEMORY = Replies.failed(HomeException.noRoom());

    private final ByteBudget requests;
    private final ByteBudget replies;
    private boolean closed;
    private int changes;
    private long writeBytes;

    /** A request that no budget covers. Nothing more is read until it is answered. */
    private @Nullable PendingCommand refused;

    PipelineMemory(ByteBudget requests, ByteBudget replies) {
        this.requests = requests;
        this.replies = replies;
    }

    boolean isFull() {
        return refused != null || changes >= MAX_CHANGES || writeBytes >= MAX_WRITE_BYTES;
    }

    /** Charges a command that enters the pipeline, or gives it a refusal as its reply. */
    void added(PendingCommand pending) {
        if (pending.plan instanceof Plan.Answer) {
            return;
        }
        long bytes = pending.plan instanceof Plan.Read ? 0 : ByteBudget.counted(bytesOf(pending));
        if (!requests.take(bytes)) {
            pending.reply = OUT_OF_MEMORY;
            refused = pending;
            return;
        }
        pending.chargedBytes = bytes;
        if (pending.isWrite()) {
            changes += pending.keys.size();
            writeBytes += bytesOf(pending);
        }
    }

    private static long bytesOf(PendingCommand pending) {
        long bytes = 0;
        if (pending.plan instanceof Plan.Update update) {
            bytes = update.heldBytes();
        } else if (pending.plan instanceof Plan.Steps steps) {
            bytes = steps.heldBytes();
        }
        for (byte[] argument : pending.request) {
            bytes += argument.length;
        }
        return bytes;
    }

    /** Charges the reply of a command in place of its request, or replaces it with a refusal. */
    void completed(PendingCommand pending) {
        if (pending.isWrite()) {
            changes -= pending.keys.size();
            writeBytes -= bytesOf(pending);
        }
        requests.giveBack(pending.chargedBytes);
        pending.chargedBytes = closed || pending.isRepeated ? 0 : ByteBudget.counted(pending.loadedBytes);
        if (closed || !replies.take(pending.chargedBytes)) {
            pending.chargedBytes = 0;
            pending.isTooLarge = pending.loadedBytes > 0;
        }
        if (pending.isTooLarge) {
            pending.reply = OUT_OF_MEMORY;
            pending.hit = null;
        }
    }

    /** Takes note that a completed read has lost its reply, and will run again. */
    void postponed(PendingCommand pending) {
        pending.loadedBytes = 0;
        pending.isTooLarge = false;
    }

    /** Releases a command whose reply is being written. */
    void removed(PendingCommand pending) {
        replies.giveBack(pending.chargedBytes);
        if (pending == refused) {
            refused = null;
        }
    }

    /** Releases the replies of a client that has gone. Commands that are in work are released when they end. */
    void close(Collection<PendingCommand> commands) {
        closed = true;
        commands.stream().filter(pending -> pending.reply != null).forEach(this::removed);
    }
}
