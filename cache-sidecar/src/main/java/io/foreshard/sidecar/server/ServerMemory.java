package io.foreshard.sidecar.server;

import io.foreshard.configuration.SidecarSettings;
import io.foreshard.sidecar.memory.ByteBudget;
import io.foreshard.sidecar.memory.FairBudget;
import io.foreshard.sidecar.memory.HeapShare;
import java.util.function.IntSupplier;

/**
 * The budgets that all connections of a server share, in the order in which a command passes through them. {@link HeapShare} says what each holds.
 * Connections wait only for the three budgets of commands, which empty without any help from a client. The others refuse. Thread-safe.
 *
 * @param maxReplyBytes no single reply may be larger
 * @param buffersBytes one buffer of each connection, together
 * @param connections how many are open
 */
record ServerMemory(
        ByteBudget arriving,
        FairBudget commands,
        FairBudget firstCommands,
        FairBudget singleCommands,
        ByteBudget finished,
        ByteBudget replies,
        ByteBudget sending,
        long maxReplyBytes,
        long buffersBytes,
        IntSupplier connections) {

    static final int MIN_BUFFER_BYTES = 1 << 10;
    static final int MAX_BUFFER_BYTES = 64 << 10;

    private static final long MIN_ARRIVING_BYTES = 64 << 20;

    static ServerMemory of(SidecarSettings.RespLimits limits, long requestBytes, IntSupplier connections) {
        // However small the heap is, one request of the largest size can arrive.
        long wanted = Math.max(MIN_ARRIVING_BYTES, 2 * requestBytes);
        long arriving = Math.min(wanted, Math.max(HeapShare.ARRIVING.bytes(), requestBytes));
        return new ServerMemory(
                new ByteBudget(arriving),
                new FairBudget(HeapShare.COMMANDS.bytes()),
                new FairBudget(HeapShare.FIRST_COMMANDS.bytes()),
                new FairBudget(HeapShare.SINGLE_COMMANDS.bytes()),
                new ByteBudget(HeapShare.FINISHED_COMMANDS.bytes()),
                new ByteBudget(HeapShare.REPLIES.bytes()),
                new ByteBudget(HeapShare.SENDING.bytes()),
                Math.max(limits.outputBufferBytes(), HeapShare.SENDING.bytes()),
                HeapShare.BUFFERS.bytes(),
                connections);
    }

    /** Returns the size of a connection's buffers. It shrinks as connections are opened, so that all of them may fill their buffers. */
    int bufferBytes() {
        long share = Long.highestOneBit(buffersBytes / Math.max(1, connections.getAsInt()));
        return (int) Math.max(MIN_BUFFER_BYTES, Math.min(MAX_BUFFER_BYTES, share));
    }

    /** Returns how many connections wait for their turn. */
    int waiting() {
        return commands.waiting() + firstCommands.waiting() + singleCommands.waiting();
    }
}
