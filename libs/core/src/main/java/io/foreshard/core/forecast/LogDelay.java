package io.foreshard.core.forecast;

import io.foreshard.core.window.PackedInput;
import io.foreshard.core.window.PackedOutput;

/**
 * Learns for how many windows after their end the accesses of one series arrive, so that its windows stay open for that long.
 *
 * <p>A late access corrects the history, but not what the models have concluded from its window. If a log is always an hour late, every window would be empty when
 * it closes, and the model that expects the least would win. Not thread-safe.
 */
final class LogDelay {

    /** Later accesses are taken for old logs that are added once. Waiting for them would make every forecast stale. */
    private static final int MAX_WINDOWS = 3;

    /** The delay shrinks by one window when so many windows with accesses have closed, and none has needed it. */
    private static final int WINDOWS_UNTIL_SHRINKING = 7;

    private int windows;
    private int punctualWindows;

    /** Returns for how many windows after its end a window stays open. */
    int windows() {
        return windows;
    }

    /** @param lateWindows by how many windows event time has passed that of the access; 0 or less for a punctual one */
    void onAccess(long lateWindows) {
        if (lateWindows >= windows && lateWindows <= MAX_WINDOWS) {
            windows = (int) lateWindows;
            punctualWindows = 0;
        }
    }

    void onActiveWindowClosed() {
        if (windows > 0 && ++punctualWindows == WINDOWS_UNTIL_SHRINKING) {
            windows--;
            punctualWindows = 0;
        }
    }

    void copyFrom(LogDelay other) {
        windows = other.windows;
        punctualWindows = other.punctualWindows;
    }

    void writeTo(PackedOutput out) {
        out.flag(windows > 0);
        if (windows > 0) {
            out.bits(windows, 2);
            out.bits(punctualWindows, 3);
        }
    }

    void readFrom(PackedInput in) {
        if (in.flag()) {
            windows = (int) in.bits(2);
            punctualWindows = (int) in.bits(3);
        }
    }
}
