package io.foreshard.core.store;

import java.util.Deque;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.function.BiFunction;
import java.util.function.Supplier;

/**
 * The senders by which one process writes to one store. There are as many as it has ever had batches under way at once. A sender whose batch got no answer is
 * never used again, because its next batch would replace the receipt. Thread-safe.
 */
public final class Senders {
    private final Supplier<UUID> newIds;
    private final Deque<BatchId> answered = new ConcurrentLinkedDeque<>();

    public Senders(Supplier<UUID> newIds) {
        this.newIds = newIds;
    }

    /** @param begin is {@link PartitionStore#beginBatch} */
    public BatchId next(BiFunction<UUID, Long, BatchId> begin) {
        BatchId last = answered.poll();
        return last == null ? begin.apply(newIds.get(), 1L) : begin.apply(last.sender(), last.number() + 1);
    }

    /** Frees the sender of a batch that was answered, or was never sent. */
    public void release(BatchId batch) {
        answered.push(batch);
    }
}
