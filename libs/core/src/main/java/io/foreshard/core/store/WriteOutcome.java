package io.foreshard.core.store;

import java.util.OptionalLong;

/** What became of a write. */
public sealed interface WriteOutcome {

    /** Returns the outcome of a write that had to stay behind another one of its batch. */
    static WriteOutcome notTried() {
        return new Failed(new StoreException(
                StoreException.Code.OVERLOADED, "not tried, since the write before it was not accepted", null));
    }

    /**
     * It was judged by the home, and took effect unless the reply is a failure.
     *
     * @param version of the item afterwards; 0 if it has never existed
     * @param expiresAtMillis of the item afterwards; if repeated, of the item now
     * @param repeated whether it was remembered from before, and had its effect then, if any; see {@link RememberedReplies} for its reply
     */
    record Accepted(Mutation.Reply reply, long version, OptionalLong expiresAtMillis, boolean repeated)
            implements WriteOutcome {}

    record Refused(Refusal refusal) implements WriteOutcome {}

    /** One of a batch could not be done, or may have been done without an answer: see its code. Alone it would have thrown this. */
    record Failed(StoreException failure) implements WriteOutcome {}
}
