package io.foreshard.runtime;

/** What a supervised task is doing. The names, in lower case, are the label {@code state} of {@code foreshard_task_state}. */
public enum TaskState {
    /** It has not begun, or its precondition does not hold. */
    WAITING,
    /** Another process is elected for it. */
    STANDBY,
    RUNNING,
    /** Its last round or attempt has failed, and it tries again. */
    FAILING,
    /** It has been working for ten minutes without any progress. */
    HANGING,
    /** It has completed, or was asked to stop. */
    STOPPED,
    /** Its thread has ended unexpectedly, which only a restart of the process repairs. */
    DEAD
}
