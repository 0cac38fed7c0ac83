package io.foreshard.partitions.redis;

import io.foreshard.core.ItemId;
import io.foreshard.core.store.Mutation;
import io.foreshard.core.store.PartitionStore.Write;
import io.foreshard.partitions.codec.FlatMutation;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Divides a batch of writes into calls of a script. Items share calls, because a call costs a third of what a write does. All writes of one item are in the
 * same call, so that nothing comes between them, and so is a write with the one that it follows.
 */
final class WriteCalls {

    /** A call takes no further item once it has this many writes, because Redis serves no other client meanwhile. */
    private static final int FULL = 32;

    private WriteCalls() {}

    /** Returns for each call the positions of its writes in the batch. Those of one item keep their order. */
    static List<List<Integer>> of(List<Write> batch) {
        List<List<Integer>> calls = new ArrayList<>();
        boolean lastIsOpen = false;
        for (List<Integer> group : groups(batch)) {
            boolean shares = group.stream()
                    .noneMatch(position -> mayDelete(batch.get(position).mutation()));
            if (!shares || !lastIsOpen) {
                calls.add(new ArrayList<>());
            }
            List<Integer> last = calls.getLast();
            last.addAll(group);
            lastIsOpen = shares && last.size() < FULL;
        }
        return calls;
    }

    /** Returns the positions that must stay together, each group in the order of the batch. */
    private static Collection<List<Integer>> groups(List<Write> batch) {
        int[] joinedTo = new int[batch.size()];
        Map<ItemId, Integer> firstOfItem = new HashMap<>();
        for (int i = 0; i < batch.size(); i++) {
            joinedTo[i] = Objects.requireNonNullElse(
                    firstOfItem.putIfAbsent(batch.get(i).item(), i), i);
            if (i > 0 && batch.get(i).follows()) {
                int own = firstOfGroup(joinedTo, i);
                int before = firstOfGroup(joinedTo, i - 1);
                joinedTo[Math.max(own, before)] = Math.min(own, before);
            }
        }
        Map<Integer, List<Integer>> groups = new LinkedHashMap<>();
        for (int i = 0; i < batch.size(); i++) {
            groups.computeIfAbsent(firstOfGroup(joinedTo, i), first -> new ArrayList<>(1))
                    .add(i);
        }
        return groups.values();
    }

    private static int firstOfGroup(int[] joinedTo, int position) {
        int first = position;
        while (joinedTo[first] != first) {
            first = joinedTo[first];
        }
        return first;
    }

    /** A full Redis refuses nothing more to a script that has deleted something, so such a write shares its call only with its own group. */
    private static boolean mayDelete(Mutation mutation) {
        FlatMutation flat = FlatMutation.of(mutation);
        return switch (flat.kind()) {
            case PUT -> flat.expiry().equals("AT") || (flat.expiry().equals("AFTER") && flat.expiryMillis() <= 0);
            case ADD, APPEND, HASH_PUT, HASH_ADD -> false;
            case DELETE, EXPIRE, HASH_REMOVE, IF_VERSION -> true;
        };
    }
}
