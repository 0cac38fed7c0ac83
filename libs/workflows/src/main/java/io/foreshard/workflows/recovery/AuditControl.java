package io.foreshard.workflows.recovery;

/** Lets a guard end its audit early, and close the store at the first finding. The auditing thread calls it; calls may block. */
interface AuditControl {

    /** Is asked between the steps of the audit. Once it has returned false, it always does. */
    boolean shouldContinue();

    /** Is called when the store is shown to have gone back, before that is recorded or corrected. */
    void onRollback();

    /** Returns whether clients wait for a store that may serve them once the changes since its stamp are audited. Those then come first. */
    default boolean mayOpenEarly() {
        return false;
    }

    /** Is called after those changes. An earlier move can lack only its last steps, without which the store refuses the item. */
    default void onAuditedSinceStamp() {}
}
