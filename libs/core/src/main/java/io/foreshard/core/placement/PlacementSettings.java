package io.foreshard.core.placement;

import io.foreshard.core.Setting;
import java.io.Serializable;
import java.time.Duration;

/** What placement decisions depend on; durations are event time. Immutable. */
public record PlacementSettings(
        @Setting(
                key = "policy",
                value = "adaptive",
                text =
                        "Rules that decide: adaptive, threshold (moves an item whose score reaches scoreHigh to its best region),"
                                + " or follow-last (moves after every remote access; for comparison)")
        Rules rules,

        @Setting(value = "0.02", range = "0..1", text = "Mobility score that an item needs for a move")
        double scoreHigh,

        @Setting(
                value = "0.8",
                range = "0.5..0.999",
                text =
                        "Probability with which a move ahead of demand must pay off; otherwise it waits for the first access")
        double benefitConfidence,

        @Setting(
                value = "3",
                range = "0..10000",
                effectiveRange = "0.001..10000",
                text = "Cost of a move, in mean round trips between two regions")
        double moveCostRoundTrips,

        @Setting(
                value = "4",
                range = "0..10000",
                text = "Round trips that a move costs in addition for each MiB that the item's last move has copied")
        double moveCostPerMiB,

        @Setting(value = "0s", range = "0s..30d", text = "Minimum time between two moves of one item")
        Duration cooldown,

        @Setting(
                value = "45m",
                range = "0s..7d",
                text =
                        "How long before a predicted arrival a move starts at most; it usually starts its measured duration before")
        Duration leadTime,

        @Setting(
                value = "3h",
                range = "1s..30d",
                text = "How long a migration request stays valid, including the wait for the predicted demand")
        Duration requestDeadline,

        @Setting(value = "2h", range = "1s..30d", text = "How long after the expected access a prefetch hint expires")
        Duration prefetchTimeToLive,

        @Setting(
                value = "15m",
                range = "1s..7d",
                text = "How often an item that a policy or a full partition holds back is reevaluated")
        Duration tickInterval)
        implements Serializable {

    /** If moves cost nothing, every item would move for any difference. */
    private static final double MIN_MOVE_COST = 0.001;

    /** Which rules decide. */
    public enum Rules {
        /** Learned from the item and the population. */
        ADAPTIVE,
        /** After every remote access; for comparison. */
        FOLLOW_LAST,
        /** An item whose score reaches the threshold is shadowed in its best region, and cut over. */
        THRESHOLD
    }

    public PlacementSettings {
        moveCostRoundTrips = Math.max(MIN_MOVE_COST, moveCostRoundTrips);
    }

    /** Returns these settings with another price of a move, in mean round trips. */
    public PlacementSettings withMoveCost(double roundTrips) {
        return with(rules, roundTrips);
    }

    /** Returns these settings with other rules. */
    public PlacementSettings withRules(Rules other) {
        return with(other, moveCostRoundTrips);
    }

    private PlacementSettings with(Rules deciding, double roundTrips) {
        return new PlacementSettings(
                deciding,
                scoreHigh,
                benefitConfidence,
                roundTrips,
                moveCostPerMiB,
                cooldown,
                leadTime,
                requestDeadline,
                prefetchTimeToLive,
                tickInterval);
    }
}
