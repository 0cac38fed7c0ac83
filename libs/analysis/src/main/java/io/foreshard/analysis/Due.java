package io.foreshard.analysis;

/**
 * When an item is looked at next. Immutable.
 *
 * @param millis a window's end, or when the item is forgotten
 * @param lastAccessMillis event time
 * @param forgetAtMillis the end of the window at which an item that expires or was deleted is forgotten, or {@link #NO_END}
 */
public record Due(long millis, long lastAccessMillis, long forgetAtMillis) {

    public static final long NO_END = Long.MAX_VALUE;

    public Due {
        millis = Math.min(millis, forgetAtMillis);
    }

    public Due(long millis, long lastAccessMillis) {
        this(millis, lastAccessMillis, NO_END);
    }

    public Due forgottenAt(long otherMillis) {
        return new Due(millis, lastAccessMillis, otherMillis);
    }

    public Due at(long otherMillis) {
        return new Due(otherMillis, lastAccessMillis, forgetAtMillis);
    }
}
