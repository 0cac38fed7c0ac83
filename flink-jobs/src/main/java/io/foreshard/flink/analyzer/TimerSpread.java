package io.foreshard.flink.analyzer;

import io.foreshard.analysis.AnalyzerSettings;
import io.foreshard.analysis.OperatorTime;
import java.time.Duration;

/**
 * Spreads the timers of a window's end. Flink handles no record while timers fire, so the customers that were active in one hour would otherwise hold up all
 * anomalies for many seconds. The first thousand customers are not delayed, and each further thousand by one more second of the clock, within a quarter of a
 * window.
 *
 * <p>A delay changes only when a score is published. A customer's windows are closed before its next access is counted, whether its timer has fired or not.
 * Not thread-safe.
 */
final class TimerSpread {
    static final int TIMERS_PER_SECOND = 1000;

    /** Timers are counted for so many successive windows, which covers the default time to live. */
    private static final int WINDOWS = 2048;

    private final AnalyzerSettings settings;
    private final long windowMillis;
    private final long stepMillis;
    private final long spreadMillis;
    private final long[] windowEnds = new long[WINDOWS];
    private final long[] timers = new long[WINDOWS];

    TimerSpread(AnalyzerSettings settings) {
        this.settings = settings;
        this.windowMillis = settings.windowSize().millis();
        this.stepMillis =
                settings.timeScale().toEventDuration(Duration.ofSeconds(1)).toMillis();
        // Scores that are later than the bound would not be published.
        this.spreadMillis =
                Math.min(windowMillis, settings.analyzer().catchUpBound().toMillis()) / 4;
    }

    /** Returns by how much event time the next timer for this window's end is delayed. Nothing waits behind a backlog's timers, so they are not delayed. */
    int nextDelayMillis(long windowEndMillis, OperatorTime operatorTime) {
        if (settings.isBacklog(windowEndMillis, operatorTime.now())) {
            return 0;
        }
        int slot = Math.floorMod(Math.floorDiv(windowEndMillis, windowMillis), WINDOWS);
        if (windowEnds[slot] != windowEndMillis) {
            windowEnds[slot] = windowEndMillis;
            timers[slot] = 0;
        }
        long before = timers[slot]++;
        return (int) (before / TIMERS_PER_SECOND * stepMillis % spreadMillis);
    }
}
