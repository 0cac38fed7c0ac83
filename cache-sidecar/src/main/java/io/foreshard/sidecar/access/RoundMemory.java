package io.foreshard.sidecar.access;

import io.foreshard.sidecar.items.ItemCopy;
import io.foreshard.sidecar.memory.ByteBudget;
import io.foreshard.sidecar.resp.Reply;
import io.foreshard.sidecar.resp.ReplySize;

/** What one round of {@link Updates} has taken from a budget: the largest state of its item, and its replies. Belongs to one thread at a time. */
final class RoundMemory {

    private final ByteBudget.Holding holding;
    private long valueBytes;

    RoundMemory(ByteBudget.Holding holding) {
        this.holding = holding;
    }

    /** Takes room for a state of the item and one more reply, and returns whether there was enough. */
    boolean add(ItemCopy state, Reply reply) {
        long growth = Math.max(0, ByteBudget.counted(state.valueWeight()) - valueBytes);
        boolean fits = holding.add(growth + ByteBudget.counted(ReplySize.onHeap(reply)));
        valueBytes += fits ? growth : 0;
        return fits;
    }

    void release() {
        holding.release();
    }
}
