package io.foreshard.core.store;

import java.time.Duration;
import java.util.Collections;
import java.util.List;

/**
 * Decides what has become of a batch of writes that got no answer. All methods are pure functions.
 *
 * <p>A sender numbers its batches, and has one under way at a time. A store keeps a {@link Receipt} of each sender's latest batch that has had an effect, in
 * the same atomic step as the writes. A batch without an answer is never sent again. Its sender asks the same store instead, wherever the keys are by then.
 * That inquiry finds the receipt, or else cancels the batch, so that it cannot arrive later.
 *
 * @param maxDelay after this time on its way, a batch is ignored
 * @param retention how long a receipt is kept. It exceeds {@code maxDelay}, so that no batch arrives after its cancellation was forgotten
 */
public record ReceiptRules(Duration maxDelay, Duration retention) {
    public ReceiptRules(Duration retention) {
        this(PartitionStore.MAX_WRITE_DELAY, retention);
    }

    /** Returns whether a store that holds this receipt of the sender may apply the batch. */
    public static boolean admits(Receipt held, BatchId batch) {
        return batch.number() > held.number();
    }

    /** Returns what a store holds after an inquiry about the batch. */
    public static Receipt afterInquiry(Receipt held, BatchId batch) {
        return admits(held, batch) ? Receipt.cancelling(batch.number()) : held;
    }

    /**
     * Returns the time after which the store ignores a batch.
     *
     * @param decidedMillis the sender's best present estimate of {@link BatchId#storeMillis}
     */
    public long deadline(long decidedMillis) {
        return decidedMillis + maxDelay.toMillis();
    }

    /** Returns until when the store keeps a receipt. It covers the first estimate too, by which {@link #resolve} goes, in case a clock was set meanwhile. */
    public long keptUntil(BatchId batch, long decidedMillis) {
        return Math.max(batch.storeMillis(), decidedMillis) + retention.toMillis();
    }

    /** Returns the outcome of each of so many writes of the batch. */
    public List<WriteOutcome> resolve(BatchId batch, int writes, Receipt.Found found) {
        Receipt receipt = found.receipt();
        if (receipt.number() == batch.number() && receipt.outcomes().size() == writes) {
            return receipt.outcomes();
        }
        boolean mayBeForgotten = found.nowMillis() >= keptUntil(batch, batch.storeMillis());
        if (receipt.number() != batch.number() || !receipt.isCancelled() || mayBeForgotten) {
            return Collections.nCopies(writes, WriteOutcome.unknown("its store no longer has the receipt"));
        }
        boolean isSameServer = !batch.server().isEmpty() && batch.server().equals(found.server());
        return Collections.nCopies(writes, isSameServer ? WriteOutcome.notTried() : new WriteOutcome.Missing());
    }
}
