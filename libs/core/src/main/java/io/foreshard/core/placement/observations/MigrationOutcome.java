package io.foreshard.core.placement.observations;

import io.foreshard.core.Region;
import java.time.Instant;

/**
 * How a migration of one item ended. A commit is learned from the shard map ({@code PlacementDecider.onHomeChanged}).
 * Immutable.
 *
 * @param target the region it was to move to
 * @param kind how it ended
 * @param eventTime when
 */
public record MigrationOutcome(Region target, Kind kind, Instant eventTime) {

    /** The ends of a migration. */
    public enum Kind {
        DONE,
        ABORTED,
        REFUSED,
        /** It was aborted because the item has no data, as when a client has asked for a key that does not exist. */
        NO_DATA,

        /** It was on probation, and no access came to its shadow. */
        DROPPED
    }
}
