package io.foreshard.workflows.recovery;

/** Lets a guard end its audit early, and close the store at the first finding. The auditing thread calls it; calls may block. */
interface AuditControl {

    /** Is asked between the steps of the audit. Once it has returned false, it always does. */
    boolean shouldContinue();

    /** Is called when the store is shown to have gone back, before that is recorded or corrected. */
    void onSetback();
}
