package io.foreshard.flink.analyzer;

import io.foreshard.analysis.AnalyzerSettings;
import io.foreshard.analysis.Due;
import io.foreshard.core.TimeScale;
import io.foreshard.core.window.WindowSize;
import io.foreshard.schemas.codec.TimeToLiveHeader;
import java.time.Duration;

/**
 * Decides what the time that an item has left to live means to the analyzer. Most locks, rate windows and tokens are gone before a move could pay, and there are
 * so many of them that the jobs cannot remember each for weeks. Immutable.
 *
 * @param stateTimeToLive for how long any item is remembered after its last access
 */
record Lifetimes(TimeScale timeScale, WindowSize windows, Duration stateTimeToLive) {

    /** Locks and rate windows last for seconds or a minute, and sessions for much longer. This is clock time. */
    private static final long MAX_SHORT_LIFE_MILLIS = 60_000;

    static Lifetimes of(AnalyzerSettings settings) {
        return new Lifetimes(
                settings.timeScale(), settings.windowSize(), settings.analyzer().stateTimeToLive());
    }

    /** Returns whether these accesses leave their item absent, deleted or about to expire. They are no demand then. */
    static boolean isDead(CustomerInput.Accesses accesses) {
        return accesses.timeToLiveMillis() <= MAX_SHORT_LIFE_MILLIS;
    }

    /**
     * Returns the end of the window at which the item is forgotten, unless it is used again. A cart or a cached page is deleted and created again, and should
     * keep its history. An item is therefore remembered after its end for one window per access that it has had.
     *
     * @param accessCount how many accesses of the item have been counted
     */
    long forgetAtMillis(CustomerInput.Accesses latest, long accessCount) {
        if (latest.timeToLiveMillis() == TimeToLiveHeader.UNLIMITED) {
            return Due.NO_END;
        }
        Duration life = timeScale.toEventDuration(Duration.ofMillis(latest.timeToLiveMillis()));
        long remembered = Math.min(accessCount, stateTimeToLive.toMillis() / windows.millis());
        return windows.endOf(windows.indexOf(latest.lastMillis() + life.toMillis()) + remembered);
    }
}
