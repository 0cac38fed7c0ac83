package io.foreshard.core.store;

import java.util.List;

/**
 * What a store keeps of a sender's latest batch.
 *
 * @param isCancelled whether an inquiry came first, so that the batch has had no effect and never will
 * @param outcomes of the batch's writes, within the bounds of {@link RememberedReplies}. There are none after a cancellation or an erasure
 */
public record Receipt(long number, boolean isCancelled, List<WriteOutcome> outcomes) {
    /** Stands for a sender of which a store keeps nothing. */
    public static final Receipt NONE = cancelling(0);

    public Receipt {
        outcomes = List.copyOf(outcomes);
    }

    public static Receipt cancelling(long number) {
        return new Receipt(number, true, List.of());
    }

    /**
     * A store's answer to an inquiry.
     *
     * @param receipt that the store holds afterwards
     * @param server names the running server, as in {@link BatchId#server}
     */
    public record Found(Receipt receipt, long nowMillis, String server) {}
}
