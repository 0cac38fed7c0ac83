package io.foreshard.operations.actions;

/**
 * Who takes an action, and why. Both are shown to other operators. Immutable.
 *
 * @param name not empty
 */
public record Author(String name, String reason) {

    public static final int MAX_NAME_LENGTH = 200;
    public static final int MAX_REASON_LENGTH = 1_000;

    /** @throws IllegalArgumentException if the name is empty, or either is too long */
    public Author {
        if (name.isBlank() || name.length() > MAX_NAME_LENGTH) {
            throw new IllegalArgumentException("the operator's name must have 1 to " + MAX_NAME_LENGTH + " characters");
        }
        if (reason.length() > MAX_REASON_LENGTH) {
            throw new IllegalArgumentException("the reason must have at most " + MAX_REASON_LENGTH + " characters");
        }
    }
}
