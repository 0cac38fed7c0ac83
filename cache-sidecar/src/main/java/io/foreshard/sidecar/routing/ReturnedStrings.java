package io.foreshard.sidecar.routing;

import io.foreshard.core.store.PartitionStore.Located;
import io.foreshard.core.store.RememberedReplies;
import io.foreshard.sidecar.items.Key;
import io.foreshard.sidecar.memory.HeapShare;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToIntFunction;

/**
 * Limits the writes of one call that answer with a stored string, such as GETDEL. Their requests are small and their replies may fill the heap, when it is
 * too late to refuse them. Several of them are therefore read first, and only those go whose values fit into that read. For one thread.
 */
final class ReturnedStrings {

    private int allowed;

    private ReturnedStrings(int allowed) {
        this.allowed = allowed;
    }

    /** @param fitting returns how many of the first items fit into one call, and at least 1 */
    static ReturnedStrings of(List<HomeRequest.Write> writes, ToIntFunction<List<Located>> fitting) {
        if (writes.stream().noneMatch(write -> write.remaining().stream().anyMatch(ReturnedStrings::returnsString))) {
            return new ReturnedStrings(1);
        }
        List<Located> items = new ArrayList<>();
        // The read cannot see what earlier writes of the same call bring.
        Map<Key, Long> brought = new HashMap<>();
        long unseenBytes = 0;
        for (HomeRequest.Write write : writes) {
            for (WriteStep step : write.sendable()) {
                if (returnsString(step)) {
                    unseenBytes += brought.getOrDefault(step.key(), 0L);
                    if (unseenBytes <= HeapShare.ONE_READ.bytes()) {
                        items.add(new Located(
                                step.key().item(), write.homeOf(step).epoch()));
                    }
                }
                brought.merge(step.key(), step.valueBytes(), Long::sum);
            }
        }
        return new ReturnedStrings(items.size() <= 1 ? 1 : fitting.applyAsInt(items));
    }

    /** Returns the first of these steps, as far as they may go. The writes must be offered in the order in which they were given. */
    List<WriteStep> admit(List<WriteStep> steps) {
        for (int i = 0; i < steps.size(); i++) {
            if (returnsString(steps.get(i)) && --allowed < 0) {
                return steps.subList(0, i);
            }
        }
        return steps;
    }

    private static boolean returnsString(WriteStep step) {
        return RememberedReplies.maxTextBytes(step.mutation()) > 0;
    }
}
