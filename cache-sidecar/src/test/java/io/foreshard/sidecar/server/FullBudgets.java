package io.foreshard.sidecar.server;

import io.foreshard.sidecar.memory.FairBudget;
import io.foreshard.sidecar.memory.HeapShare;
import java.util.List;

/** Fills a server's budgets, as a flood of other clients would. */
public final class FullBudgets {

    private static final long BYTES = 1L << 40;

    private FullBudgets() {}

    public static void ofArrivingRequests(RespServer server) {
        server.memory().arriving().force(BYTES);
    }

    /** Leaves room for one command in each, so that a pipeline has to take turns. */
    public static void almostOfCommands(RespServer server) {
        server.memory().commands().take(HeapShare.COMMANDS.bytes() - 1);
        server.memory().firstCommands().take(HeapShare.FIRST_COMMANDS.bytes() - 1);
    }

    /** Returns what empties them again. */
    public static Runnable ofCommands(RespServer server) {
        ServerMemory memory = server.memory();
        List<FairBudget> budgets = List.of(memory.commands(), memory.firstCommands(), memory.singleCommands());
        budgets.forEach(budget -> budget.take(BYTES));
        return () -> budgets.forEach(budget -> budget.giveBack(BYTES));
    }
}
