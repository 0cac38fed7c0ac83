package io.foreshard.core.placement;

import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.Region;
import io.foreshard.core.forecast.AccessForecast;
import io.foreshard.core.migration.Verdict;
import java.io.Serializable;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** What to do about one item. All times are event time. Immutable. */
public sealed interface PlacementDecision extends Serializable {

    ItemId item();

    /** The decision in words, with the numbers behind it. */
    String reason();

    /**
     * Change the item's home.
     *
     * @param source the home it was decided for
     * @param target the region of the home to be; the source's own only to leave a partition that drains
     * @param confirms whether it is confident, and follows a move on probation to the same target that has had no outcome
     * @param predictedArrivalOrNull first predicted access from there, if the move is ahead of it
     * @param forecastOrNull accesses expected from there in the next 24 hours; absent before there is a forecast
     * @param scoreThreshold mobility score from which on the item may move
     * @param deadline after which the request is refused or its probation aborted
     */
    record Move(
            ItemId item,
            Home source,
            Region sourceRegion,
            Region target,
            Verdict verdict,
            boolean confirms,
            MoveTrigger trigger,
            @Nullable Instant predictedArrivalOrNull,
            Instant deadline,
            double score,
            double scoreThreshold,
            @Nullable AccessForecast forecastOrNull,
            ExpectedBenefit benefit,
            String reason)
            implements PlacementDecision {

        public Move {
            if (sourceRegion.equals(target)) {
                throw new IllegalArgumentException("a move of " + item + " from " + target + " to itself");
            }
        }

        /** First predicted access from the target's region; empty if it is there already. */
        public Optional<Instant> predictedArrival() {
            return Optional.ofNullable(predictedArrivalOrNull);
        }

        /** Accesses expected from the target's region. */
        public Optional<AccessForecast> forecast() {
            return Optional.ofNullable(forecastOrNull);
        }
    }

    /**
     * Fill a region's cache ahead of a predicted access.
     *
     * @param expectedTime of the first predicted access
     * @param probability that it comes, in [0, 1]
     * @param timeToLive how long after {@code expectedTime} the hint is worth anything
     */
    record Prefetch(
            ItemId item, Region region, Instant expectedTime, double probability, Duration timeToLive, String reason)
            implements PlacementDecision {}

    /**
     * The item stays although another region asks for it, or is expected to.
     *
     * @param home the region in which it stays
     * @param wanted the region that it does not move to
     */
    record Stay(ItemId item, Region home, Region wanted, PlacementExplanation.Cause cause, String reason)
            implements PlacementDecision {}
}
