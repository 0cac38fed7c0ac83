package io.foreshard.core.placement;

import io.foreshard.core.Region;
import io.foreshard.core.placement.prices.AccessCosts;
import io.foreshard.core.placement.rules.FinishedRuns;
import io.foreshard.core.placement.rules.RunIncrement;
import java.time.Duration;

/**
 * Recognizes a single bounded read of a settled key from afar. It may begin a visit, but it may as well be a glance or a report, and a copy answers those. No
 * rule follows such a read. The key gets a shadow on probation instead, and further use decides.
 */
final class SingleReads {

    /** A session's next request comes within this time. */
    private static final long MIN_PROBATION_MILLIS = Duration.ofMinutes(10).toMillis();

    /** Where moves are slow, a probation lasts as long as this many of them. */
    private static final int MIN_PROBATION_MOVES = 5;

    /** This covers a weekly habit. */
    private static final long REGULAR_MILLIS = Duration.ofDays(8).toMillis();

    private static final int REGULAR_VISITS = 2;

    /** A region whose runs are typically shorter than this only looks at the item. */
    private static final double VISIT_ACCESSES = 1.5;

    private SingleReads() {}

    /** Returns how long a shadow waits for further use, in event time. */
    static long probationMillis(AccessCosts prices) {
        return Math.max(MIN_PROBATION_MILLIS, MIN_PROBATION_MOVES * prices.moveMillis());
    }

    /**
     * Returns whether these accesses, which are not booked yet, are a single read. A read that comes long after another single one is single too, so a daily
     * report does not add up to a visit of a key that nobody else uses.
     */
    static boolean isSingle(ItemPlacement item, RunIncrement increment, AccessCosts prices) {
        int region = increment.region();
        if (increment.count() != 1
                || region == item.homeIndex()
                || !item.need.hasLastRead(item.regions.region(region))) {
            return false;
        }
        if (increment.before() > 0) {
            return item.run.endsWithSingleRead()
                    && increment.untilMillis() - item.run.lastMillis() > probationMillis(prices);
        }
        FinishedRuns earlier = item.learned.moveInputs.finishedRuns(region);
        long absence = increment.untilMillis() - earlier.lastEndMillis();
        boolean regular = earlier.count() >= REGULAR_VISITS
                && earlier.typicalLength() >= VISIT_ACCESSES
                && absence < REGULAR_MILLIS;
        return !regular && absence > probationMillis(prices);
    }

    /** Returns whether a region comes only for single reads. It then gains nothing from a move ahead of them, however regular they are. */
    static boolean areAllFrom(ItemPlacement item, int region) {
        return item.need.hasLastRead(item.regions.region(region))
                && item.learned.moveInputs.finishedRuns(region).typicalLength() < VISIT_ACCESSES;
    }

    static Obstacle obstacle(Region region) {
        String text = "only single reads have come from " + region + ", and a copy there answers those";
        return new Obstacle(PlacementExplanation.Cause.PATIENCE, "single read", text, Obstacle.UNTIL_NEWS);
    }
}
