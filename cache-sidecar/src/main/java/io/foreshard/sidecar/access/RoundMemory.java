package io.foreshard.sidecar.access;

import io.foreshard.core.store.MutationRules;
import io.foreshard.sidecar.memory.ByteBudget;
import io.foreshard.sidecar.resp.Reply;
import io.foreshard.sidecar.resp.ReplySize;

/** What one round of {@link Updates} has taken from a budget: the largest state of its items, and its replies. Belongs to one thread at a time. */
final class RoundMemory {

    /** A budget lets a round that is alone take any amount, and a script can fill many keys. This suffices for a copy of the largest value. */
    private static final long MAX_VALUE_BYTES = 4 * MutationRules.MAX_VALUE_BYTES;

    private final ByteBudget.Holding holding;
    private long valueBytes;

    RoundMemory(ByteBudget.Holding holding) {
        this.holding = holding;
    }

    /** Takes room for drafts of this weight, and returns whether there was enough. */
    boolean holdValues(long weight) {
        long growth = Math.max(0, ByteBudget.counted(weight) - valueBytes);
        boolean fits = weight <= MAX_VALUE_BYTES && holding.add(growth);
        valueBytes += fits ? growth : 0;
        return fits;
    }

    /** Takes room for one more reply, and returns whether there was enough. */
    boolean holdReply(Reply reply) {
        return holding.add(ByteBudget.counted(ReplySize.onHeap(reply)));
    }

    void release() {
        holding.release();
    }
}
