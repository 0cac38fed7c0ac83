package io.foreshard.operations;

/** How well something works, from best to worst. */
public enum Health {
    OK,
    /** It works, but an operator should look at it. */
    WARNING,
    FAILED
}
