package io.foreshard.flink.state;

import java.io.IOException;
import org.apache.flink.api.common.functions.RuntimeContext;
import org.apache.flink.api.common.state.ValueState;
import org.apache.flink.api.common.state.ValueStateDescriptor;
import org.apache.flink.api.common.typeinfo.Types;
import org.apache.flink.streaming.api.functions.co.KeyedBroadcastProcessFunction;

/**
 * The customers that wait for a visit from a broadcast record, in no particular order. Each has a mark in keyed state, so the queue follows a rescale. A step
 * removes the marks that it has visited, and the next one therefore continues with the rest. Not thread-safe.
 */
public final class CustomerQueue {

    private final ValueStateDescriptor<Boolean> descriptor;
    private final ValueState<Boolean> mark;
    private boolean drained;

    public CustomerQueue(RuntimeContext context, String stateName) {
        descriptor = new ValueStateDescriptor<>(stateName, Types.BOOLEAN);
        mark = context.getState(descriptor);
    }

    /** Adds the customer of Flink's current key. */
    public void add() throws IOException {
        mark.update(true);
        drained = false;
    }

    /** Removes the customer of Flink's current key. */
    public void remove() {
        mark.clear();
    }

    /** Moves all customers into another queue. That is no bounded step, but it reads only their marks. */
    public void moveAllTo(CustomerQueue other, KeyedBroadcastProcessFunction<String, ?, ?, ?>.Context context)
            throws Exception {
        context.applyToKeyedState(descriptor, (customerId, unused) -> {
            remove();
            other.add();
        });
    }

    /** Returns whether a step has left the queue empty, and nothing was added since. */
    public boolean isDrained() {
        return drained;
    }

    /** Removes and visits the customers of one {@linkplain BoundedVisits step}. The work must not add to this queue. */
    public void step(KeyedBroadcastProcessFunction<String, ?, ?, ?>.Context context, BoundedVisits.CustomerWork work)
            throws Exception {
        if (!drained) {
            drained = BoundedVisits.visitFirst(context, descriptor, customerId -> {
                remove();
                return work.visit(customerId);
            });
        }
    }
}
