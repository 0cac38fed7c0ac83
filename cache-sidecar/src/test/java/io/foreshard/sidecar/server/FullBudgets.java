package io.foreshard.sidecar.server;

import io.foreshard.sidecar.memory.FairBudget;
import java.util.List;

/** Fills a server's budgets, as a flood of other clients would. */
public final class FullBudgets {

    private static final long BYTES = 1L << 40;

    private FullBudgets() {}

    public static void ofArrivingRequests(RespServer server) {
        server.memory().arriving().force(BYTES);
    }

    /** Returns what empties them again. */
    public static Runnable ofCommands(RespServer server) {
        ServerMemory memory = server.memory();
        List<FairBudget> budgets = List.of(memory.commands(), memory.firstCommands(), memory.singleCommands());
        budgets.forEach(budget -> budget.take(BYTES));
        return () -> budgets.forEach(budget -> budget.giveBack(BYTES));
    }
}
