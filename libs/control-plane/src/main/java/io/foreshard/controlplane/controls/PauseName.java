package io.foreshard.controlplane.controls;

import java.util.regex.Pattern;

/** The name of a pause, which only a resume with the same name ends. It is part of a key, and needs no quotes in a shell. Immutable. */
public record PauseName(String text) {

    /** So many pauses may have a name at a time. */
    public static final int MAX_IN_FORCE = 32;

    private static final Pattern VALID = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,63}");

    /** @throws IllegalArgumentException if the text is no such name */
    public PauseName {
        if (!VALID.matcher(text).matches()) {
            throw new IllegalArgumentException("the name of a pause must have 1 to 64 letters, digits, dots, hyphens or"
                    + " underscores, and begin with a letter or a digit");
        }
    }

    @Override
    public String toString() {
        return text;
    }
}
