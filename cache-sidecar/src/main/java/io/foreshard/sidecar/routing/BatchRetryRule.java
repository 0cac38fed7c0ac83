package io.foreshard.sidecar.routing;

import io.foreshard.core.store.Mutation;
import io.foreshard.core.store.Mutation.Add;
import io.foreshard.core.store.Mutation.Expiry;
import io.foreshard.core.store.Mutation.HashAdd;
import io.foreshard.core.store.Mutation.HashPut;
import io.foreshard.core.store.Mutation.Put;
import io.foreshard.sidecar.items.Key;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Which writes of a batch the home has to remember even without an effect. A batch without an answer is repeated, and of a first attempt a home remembers only the writes that had an effect:
 * one that had none is judged again, after the later ones of its batch. {@code SETNX k a}, {@code DEL k} would then leave k behind.
 */
public final class BatchRetryRule {

    /** Longer than a write may wait in its store: the end of its time to live is reckoned before. */
    private static final long LONG_MILLIS = 60_000;

    private BatchRetryRule() {}

    /** Returns for each write of one customer's batch whether a repetition could otherwise give it an effect after the later ones. Different keys of one command have no order. */
    static boolean[] needMemory(List<WriteStep> batch) {
        boolean[] needed = new boolean[batch.size()];
        if (batch.size() < 2) {
            return needed;
        }
        Delivery last = batch.getLast().delivery();
        Map<Key, Integer> nextOfKey = new HashMap<>();
        for (int i = batch.size() - 1; i >= 0; i--) {
            Mutation mutation = batch.get(i).mutation();
            Integer next = nextOfKey.put(batch.get(i).key(), i);
            needed[i] = (next != null
                            && (needed[next]
                                    || !isSafe(mutation, batch.get(next).mutation())))
                    || (nextOfKey.size() > 1
                            && !batch.get(i).delivery().isOfSameCommand(last)
                            && hasCondition(mutation));
        }
        return needed;
    }

    /** Whether another client's write can decide if it has an effect, other than by making it an error. */
    private static boolean hasCondition(Mutation mutation) {
        return mutation instanceof Put put ? put.condition() != Mutation.Condition.ALWAYS : !isSafe(mutation, mutation);
    }

    /** Whether a write that had no effect before another one of these has none after it either. */
    public static boolean isSafe(Mutation earlier, Mutation later) {
        if (earlier.kind() != later.kind()) {
            return false;
        }
        return switch (earlier.kind()) {
            case PUT -> alwaysTakesEffect((Put) earlier) && alwaysTakesEffect((Put) later);
            case ADD -> haveOneSign(((Add) earlier).delta(), ((Add) later).delta());
            case HASH_ADD -> haveOneSign(((HashAdd) earlier).delta(), ((HashAdd) later).delta());
            case APPEND -> true;
            case HASH_PUT -> !((HashPut) earlier).onlyIfAbsent() && !((HashPut) later).onlyIfAbsent();
            case DELETE, EXPIRE, HASH_REMOVE, IF_VERSION -> false;
        };
    }

    private static boolean alwaysTakesEffect(Put put) {
        return put.condition() == Mutation.Condition.ALWAYS
                && !put.returnPrevious()
                && !(put.expiry() instanceof Expiry.At)
                && !(put.expiry() instanceof Expiry.After after && after.millis() < LONG_MILLIS);
    }

    /** An overflow stays one. */
    private static boolean haveOneSign(long one, long other) {
        return (one < 0) == (other < 0);
    }
}
