package io.foreshard.flink.savepoint;

import io.foreshard.flink.state.CustomerQueue;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.flink.api.common.state.ListState;
import org.apache.flink.api.common.state.ListStateDescriptor;
import org.apache.flink.api.common.state.ValueStateDescriptor;
import org.apache.flink.api.common.typeinfo.Types;
import org.apache.flink.runtime.state.FunctionInitializationContext;
import org.apache.flink.streaming.api.functions.co.KeyedBroadcastProcessFunction;
import org.apache.flink.util.function.ThrowingConsumer;

/**
 * Fills a {@link CustomerQueue} from the state of release 0.5 or earlier, which had no such queues. That takes one pass over the
 * customers. It reads no item, but grows with the state, so no restart may repeat it. Not thread-safe.
 */
public final class UpgradePass {

    private final ListState<Boolean> done;
    private boolean due;

    public UpgradePass(FunctionInitializationContext context, String stateName) throws Exception {
        done = context.getOperatorStateStore().getUnionListState(new ListStateDescriptor<>(stateName, Types.BOOLEAN));
        Set<Boolean> ofAllInstances = new HashSet<>();
        done.get().forEach(ofAllInstances::add);
        due = context.isRestored() && !ofAllInstances.equals(Set.of(true));
        done.update(List.of(!due));
    }

    /** Offers each customer that has the given state to the queue, as Flink's current key, unless the queue is complete already. */
    public void runIfDue(
            KeyedBroadcastProcessFunction<String, ?, ?, ?>.Context context,
            ValueStateDescriptor<?> state,
            ThrowingConsumer<String, Exception> offer)
            throws Exception {
        if (due) {
            context.applyToKeyedState(state, (customerId, unused) -> offer.accept(customerId));
            due = false;
            done.update(List.of(true));
        }
    }
}
