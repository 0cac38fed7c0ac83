package io.foreshard.core.access;

import io.foreshard.core.store.StoreException;

/**
 * What the earlier attempts of one write mean for its next attempt and for its client's answer.
 *
 * <p>An attempt without an answer may have been applied, and may still be on its way. Only a home that judges the write ends that doubt: it answers from
 * its memory if the write was applied, and otherwise remembers it from now on, so that the late attempt has no effect. A refusal ends nothing. This holds only
 * if the caller sees every attempt, so no layer below it may repeat a write that has gone unanswered.
 */
public enum WriteAttempts {
    /** A store has refused every attempt so far, or it was never sent. The write has not happened, and will not. */
    ALL_ANSWERED,
    /** At least one attempt got no answer. */
    SOME_UNANSWERED;

    /** Returns the state after one more attempt has failed. */
    public WriteAttempts after(StoreException.Code failure) {
        return failure.mayHaveHappened() ? SOME_UNANSWERED : this;
    }

    /**
     * Returns whether the home has to remember the next attempt even if it has no effect. Otherwise a late {@code DEL} that was answered with 0 would delete
     * what its client has written since.
     */
    public boolean mustBeRemembered() {
        return this == SOME_UNANSWERED;
    }

    /** Returns what the client learns when the write is given up for this reason. Every reason but UNKNOWN promises that nothing has happened. */
    public Routing.Reason reported(Routing.Reason reason) {
        return this == SOME_UNANSWERED ? Routing.Reason.UNKNOWN : reason;
    }
}
