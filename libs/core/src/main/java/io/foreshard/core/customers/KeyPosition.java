package io.foreshard.core.customers;

/**
 * How far the keys of a customer have been copied. Immutable.
 *
 * @param after the last key that was looked at in this pass, in the order of their bytes; empty at its start
 */
public record KeyPosition(long pass, String after) {
    public static final KeyPosition START = new KeyPosition(0, "");

    /** The target has the final state of every key. */
    public static final KeyPosition END = new KeyPosition(Long.MAX_VALUE, "");

    public boolean beginsPass() {
        return after.isEmpty();
    }
}
