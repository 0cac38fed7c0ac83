package io.foreshard.core.placement.observations;

import io.foreshard.core.Region;
import io.foreshard.core.mobility.AnswerTally;
import io.foreshard.core.mobility.Run;
import io.foreshard.core.mobility.RunChange;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A record of {@code access-runs}: a run of one item began or has grown. Immutable.
 *
 * @param region where the run is
 * @param start event time of its first access
 * @param lastAccess event time of its latest access
 * @param length accesses so far, at least 1
 * @param previousOrNull the run before, if there was one
 * @param roundTripsPerAccess how many round trips a remote access of the item was measured to take, at least 1
 * @param answers what has answered the item's accesses so far
 */
public record RunObservation(
        Region region,
        Instant start,
        Instant lastAccess,
        long length,
        @Nullable PreviousRun previousOrNull,
        double roundTripsPerAccess,
        AnswerTally answers) {

    private static final int MAX_ROUND_TRIPS_PER_ACCESS = 1000;

    /** The run before this one, complete. */
    public record PreviousRun(Region region, Instant start, Instant end, long length) {}

    public RunObservation {
        if (length < 1 || lastAccess.isBefore(start)) {
            throw new IllegalArgumentException(
                    "run of " + length + " accesses from " + start + " to " + lastAccess + ": expected at least one");
        }
        if (!(roundTripsPerAccess >= 1 && roundTripsPerAccess <= MAX_ROUND_TRIPS_PER_ACCESS)) {
            throw new IllegalArgumentException(
                    "roundTripsPerAccess " + roundTripsPerAccess + ": expected 1 to " + MAX_ROUND_TRIPS_PER_ACCESS);
        }
    }

    /** A run of which nothing is known to have come from a copy. */
    public RunObservation(
            Region region,
            Instant start,
            Instant lastAccess,
            long length,
            @Nullable PreviousRun previousOrNull,
            double roundTripsPerAccess) {
        this(region, start, lastAccess, length, previousOrNull, roundTripsPerAccess, AnswerTally.EMPTY);
    }

    /** A run of an item whose accesses take one round trip. */
    public RunObservation(
            Region region, Instant start, Instant lastAccess, long length, @Nullable PreviousRun previousOrNull) {
        this(region, start, lastAccess, length, previousOrNull, 1);
    }

    /** Returns what the analyzer publishes of a run. */
    public static RunObservation of(RunChange change, double roundTripsPerAccess) {
        Run run = change.run();
        PreviousRun previous = change.previous()
                .map(before -> new PreviousRun(
                        before.region(),
                        Instant.ofEpochMilli(before.startMillis()),
                        Instant.ofEpochMilli(before.lastMillis()),
                        before.length()))
                .orElse(null);
        return new RunObservation(
                run.region(),
                Instant.ofEpochMilli(run.startMillis()),
                Instant.ofEpochMilli(run.lastMillis()),
                run.length(),
                previous,
                roundTripsPerAccess);
    }

    public Optional<PreviousRun> previous() {
        return Optional.ofNullable(previousOrNull);
    }

    public RunObservation with(AnswerTally known) {
        return new RunObservation(region, start, lastAccess, length, previousOrNull, roundTripsPerAccess, known);
    }
}
