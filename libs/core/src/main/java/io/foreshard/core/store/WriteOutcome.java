package io.foreshard.core.store;

import java.util.OptionalLong;

/** What became of a write. */
public sealed interface WriteOutcome {
    /** Returns the outcome of a write that has had no effect, and may be sent again. */
    static WriteOutcome notTried() {
        return new Failed(new StoreException(
                StoreException.Code.OVERLOADED, "not done, since its batch or the write before it was not", null));
    }

    static WriteOutcome unknown(String why) {
        return new Failed(new StoreException(StoreException.Code.OUTCOME_UNKNOWN, why, null));
    }

    /**
     * It was judged by the home, and took effect unless the reply is a failure.
     *
     * @param version of the item afterwards; 0 if it has never existed
     * @param expiresAtMillis of the item afterwards
     * @param isTracked whether this write has made a version whose successor will be in the change log, see {@link Tracking}
     */
    record Accepted(Mutation.Reply reply, long version, OptionalLong expiresAtMillis, boolean isTracked)
            implements WriteOutcome {}

    record Refused(Refusal refusal) implements WriteOutcome {}

    /** It could not be done, or may have been done without an answer: see its code. */
    record Failed(StoreException failure) implements WriteOutcome {}

    /**
     * The store has no receipt of it, but has restarted, failed over or been restored since it was sent. The write is not in this store. It may have left with
     * its item before the store went back in time.
     */
    record Missing() implements WriteOutcome {}
}
