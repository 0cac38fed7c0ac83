package io.foreshard.core.placement;

import io.foreshard.core.Region;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * What the planner would do with one item now, in words for an operator. Immutable.
 *
 * @param wanted the region that asks for the item or that it moves to; null if there is none
 * @param reason the cause in words, as a clause
 * @param until the event time at which the cause ends by itself; null if it does not
 * @param score the mobility score that the planner goes by
 */
public record PlacementExplanation(
        Cause cause,
        @Nullable Region wanted,
        String reason,
        @Nullable Instant until,
        double score,
        double threshold) {

    /** Why an item does not move, or that it does. The names are published, so they must not change. */
    public enum Cause {
        NO_DEMAND("That changes when accesses come from another region, or are expected from there."),
        PATIENCE("That may change with further accesses from there."),
        SCORE("That changes when more of its demand comes from afar, or when the threshold is lowered."),
        BENEFIT("That changes when more accesses are expected from there."),
        COPIES("That changes with a write or a strict read from there."),
        COOLDOWN("It may move again when that time has come."),
        RETRY("It may move when that time has come."),
        CONTROL_GROUP("That changes when controlGroup.share is set to 0."),
        POLICY("That changes when the policy is changed or removed."),
        NO_ROOM("That changes when a partition of that region accepts items again."),
        NAMED_ITEMS("That changes when those items have moved there by their own accesses."),
        SINGLE_ITEMS("That changes when the planner is restarted with planner.policy set to adaptive."),
        ADVISING("That changes when the planner is restarted with planner.mode set to act."),
        UNFOLLOWED("That changes when a data source or a proxy asks a sidecar for a home in that group."),
        CATCHING_UP("That changes when the planner has caught up with the clock."),
        DUE("The planner asks for the move when it next looks at the item."),
        MOVING("The request is given up if it has not been carried out by its deadline."),
        PROBATION("The move is completed with the first access from there, or given up at its deadline.");

        private final String outlook;

        Cause(String outlook) {
            this.outlook = outlook;
        }

        /** Returns a sentence on when the cause may end. */
        public String outlook() {
            return outlook;
        }
    }

    /** Returns this standing with another cause, which does not end by itself. */
    public PlacementExplanation overruledBy(Cause other, String why) {
        return new PlacementExplanation(other, wanted, why, null, score, threshold);
    }
}
