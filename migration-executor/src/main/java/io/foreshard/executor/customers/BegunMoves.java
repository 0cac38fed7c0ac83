package io.foreshard.executor.customers;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;

/**
 * The recorded moves that have a thread in this executor. A term can seem to have ended for a moment, while etcd is slow to renew its lease. A thread that sees
 * this stops, so its move must count as not begun even if nobody else has noticed. Thread-safe.
 */
final class BegunMoves {

    private final Map<String, Object> turns = new ConcurrentHashMap<>();
    private final BooleanSupplier leads;

    BegunMoves(BooleanSupplier leads) {
        this.leads = leads;
    }

    /** Returns what tells the move's thread whether to go on. Once that has said no, it never says yes again. */
    BooleanSupplier begin(String name) {
        Object turn = new Object();
        turns.put(name, turn);
        return () -> {
            if (!leads.getAsBoolean()) {
                turns.remove(name, turn);
            }
            return turn.equals(turns.get(name));
        };
    }

    /** Returns a view of their names. Removing one stops its thread. */
    Set<String> names() {
        return turns.keySet();
    }
}
