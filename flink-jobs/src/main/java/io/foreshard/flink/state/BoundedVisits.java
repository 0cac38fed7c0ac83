package io.foreshard.flink.state;

import org.apache.flink.api.common.state.ValueStateDescriptor;
import org.apache.flink.streaming.api.functions.co.KeyedBroadcastProcessFunction;

/** Visits customers from a broadcast record in steps of a bounded size, because an operator handles no record and no checkpoint during a visit. */
public final class BoundedVisits {

    /** A step ends with the customer at which it has visited this many items. */
    public static final int ITEMS_PER_STEP = 1000;

    private BoundedVisits() {}

    /** The work for one customer, which is Flink's current key. Flink allows no timers to be set during it. */
    @FunctionalInterface
    public interface CustomerWork {

        /** Returns how many items it has visited. */
        int visit(String customerId) throws Exception;
    }

    /** Flink's public interface has no other way to end an iteration over the keys. */
    private static final class StepFullException extends Exception {
        StepFullException() {
            super(null, null, false, false);
        }
    }

    /** Visits the first customers that have a state, and returns whether those were all. Flink cannot resume an iteration; {@link CustomerQueue} makes up for that. */
    public static boolean visitFirst(
            KeyedBroadcastProcessFunction<String, ?, ?, ?>.Context context,
            ValueStateDescriptor<?> state,
            CustomerWork work)
            throws Exception {
        int[] visited = {0};
        try {
            context.applyToKeyedState(state, (customerId, unused) -> {
                if (visited[0] >= ITEMS_PER_STEP) {
                    throw new StepFullException();
                }
                visited[0] += Math.max(1, work.visit(customerId));
            });
            return true;
        } catch (Exception e) {
            // The heap backend passes an exception on as it is, and RocksDB's wraps it.
            if (e instanceof StepFullException || e.getCause() instanceof StepFullException) {
                return false;
            }
            throw e;
        }
    }
}
