package io.foreshard.sidecar.server;

import io.foreshard.sidecar.command.Plan;
import io.foreshard.sidecar.routing.BatchRetryRule;
import java.util.ArrayList;
import java.util.List;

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
        return earlier.plan instanceof Plan.Write first
                && later.plan instanceof Plan.Write second
                && (!admits(earlier)
                        || !admits(later)
                        || BatchRetryRule.isSafe(
                                first.changes().get(0).mutation(),
                                second.changes().get(0).mutation()));
    }

    /** Returns the commands that start together with one whose turn has come, itself first. */
    static List<PendingCommand> from(PendingCommand first) {
        if (first.next == null
                || first.overlaps
                || first.abandoned
                || first.inheritedRefusal != null
                || first.startsAlone) {
            return List.of(first);
        }
        List<PendingCommand> chain = new ArrayList<>();
        for (PendingCommand pending = first; pending != null && chain.size() < MAX_LENGTH; pending = pending.next) {
            chain.add(pending);
        }
        if (first.plan instanceof Plan.Read) {
            // A cache may answer these, so they do not wait for the writes behind them.
            return chain.stream()
                    .takeWhile(pending -> pending.plan instanceof Plan.Read
                            && pending.strict == first.strict
                            && pending.isDemand == first.isDemand)
                    .toList();
        }
        return pays(chain) ? chain : List.of(first);
    }

    /**
     * A run with writes reads the item and writes it back. That gains nothing for writes that travel together and are followed only by reads. Two different
     * writes gain no round trip either, but the key cannot expire between them, which would leave {@code SET NX EX} and {@code INCR} without an expiry.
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
