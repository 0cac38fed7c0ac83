package io.foreshard.sidecar.server;

import io.foreshard.sidecar.command.Plan;
import io.foreshard.sidecar.server.PendingCommand.Route;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Predicate;

/** Chooses which consecutive commands of one connection on one key share their round trips. A command that arrives ahead of the others takes its own. */
final class KeyRun {

    private static final int MAX_LENGTH = 128;

    private KeyRun() {}

    static boolean admits(PendingCommand pending) {
        return pending.keys.size() == 1
                && (pending.plan instanceof Plan.Read
                        || pending.plan instanceof Plan.Write
                        || pending.plan instanceof Plan.Update);
    }

    /** Returns whether both are writes, of which the later can follow the earlier one to the home without waiting for its answer. */
    static boolean travelTogether(PendingCommand earlier, PendingCommand later) {
        return earlier.plan instanceof Plan.Write && later.plan instanceof Plan.Write;
    }

    /** Returns the commands that start together with one whose turn has come, itself first. */
    static List<PendingCommand> from(PendingCommand first) {
        if (first.next == null || first.route != Route.OPEN || first.isHeldBack()) {
            return List.of(first);
        }
        List<PendingCommand> chain = new ArrayList<>(List.of(first));
        Predicate<PendingCommand> belongs = first.plan instanceof Plan.Read ? readsWith(first) : comesNext(first);
        for (PendingCommand pending = first.next;
                pending != null && chain.size() < MAX_LENGTH && belongs.test(pending);
                pending = pending.next) {
            chain.add(pending);
        }
        return first.plan instanceof Plan.Read || pays(chain) ? chain : List.of(first);
    }

    /** A cache may answer reads, so they do not wait for the writes behind them. One that waits for more than its key has a write of another key before it. */
    private static Predicate<PendingCommand> readsWith(PendingCommand first) {
        return pending -> pending.plan instanceof Plan.Read
                && pending.blockers == 1
                && pending.strict == first.strict
                && pending.isDemand == first.isDemand;
    }

    /** Returns a test for the successive commands on the key, which fails where one of the customer's other keys has its turn in between. */
    private static Predicate<PendingCommand> comesNext(PendingCommand first) {
        Iterator<PendingCommand> waiting = first.turns.get(0).waiting();
        return pending -> pending.isBoundedRead() || (waiting.hasNext() && waiting.next() == pending);
    }

    /**
     * A run with writes reads the item and writes it back. That gains nothing for writes that travel together and are followed only by reads. A batch reads
     * the clock once, so the key cannot expire between {@code SET NX EX} and {@code INCR} there either.
     */
    private static boolean pays(List<PendingCommand> chain) {
        int together = 1;
        while (together < chain.size() && travelTogether(chain.get(together - 1), chain.get(together))) {
            together++;
        }
        return chain.get(0).plan instanceof Plan.Update
                || chain.stream().skip(together).anyMatch(pending -> !(pending.plan instanceof Plan.Read));
    }
}
