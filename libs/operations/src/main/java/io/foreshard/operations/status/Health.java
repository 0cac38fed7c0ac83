package io.foreshard.operations.status;

/** How well something works, from best to worst. */
public enum Health {
    OK,
    /** It works, but an operator should look at it. */
    WARNING,
    /** It could not be looked at, and may be working or not. */
    UNKNOWN,
    FAILED
}
