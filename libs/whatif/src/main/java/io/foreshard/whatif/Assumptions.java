package io.foreshard.whatif;

import io.foreshard.configuration.AnalyzerConfiguration;
import io.foreshard.configuration.document.SettingRecords;
import io.foreshard.core.Region;
import io.foreshard.core.forecast.series.SeriesFamily;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * What a replay assumes for the planner and for every fixed rule alike. Immutable.
 *
 * @param home the region in which all items start; null if each starts in the region of its first access
 * @param moveDuration how long an item is still served by its old home after a move was decided
 * @param logDelay how long after an access the planner and the rules learn of it
 * @param forecastFamily the models that the analyzer fits; the fixed rules need none
 * @param roundTripsPerAccess how many round trips a remote access waits for
 */
public record Assumptions(
        @Nullable Region home,
        Duration moveDuration,
        Duration logDelay,
        SeriesFamily forecastFamily,
        double roundTripsPerAccess) {

    /** Each item starts in the region of its first access, and moves take no time. */
    public static final Assumptions DEFAULT = new Assumptions(null, Duration.ZERO);

    public Assumptions {
        if (moveDuration.isNegative()) {
            throw new IllegalArgumentException("a move cannot take a negative time: " + moveDuration);
        }
        if (logDelay.isNegative()) {
            throw new IllegalArgumentException("a log cannot have a negative delay: " + logDelay);
        }
    }

    /** Assumes one round trip per access. */
    public Assumptions(@Nullable Region home, Duration moveDuration, Duration logDelay, SeriesFamily forecastFamily) {
        this(home, moveDuration, logDelay, forecastFamily, 1);
    }

    /** Assumes a punctual log and the default forecasts. */
    public Assumptions(@Nullable Region home, Duration moveDuration) {
        this(
                home,
                moveDuration,
                Duration.ZERO,
                SettingRecords.defaults(AnalyzerConfiguration.class).forecastFamily());
    }

    /** Returns the region in which an item is when its first access comes. */
    public Region startOf(Access first) {
        return home != null ? home : first.region();
    }
}
