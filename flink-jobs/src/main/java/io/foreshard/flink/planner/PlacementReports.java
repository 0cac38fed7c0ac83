package io.foreshard.flink.planner;

import io.foreshard.core.Region;
import io.foreshard.core.placement.ItemPlacement;
import io.foreshard.core.placement.PlacementExplainer;
import io.foreshard.core.placement.PlacementExplanation;
import io.foreshard.core.placement.PlacementExplanation.Cause;
import io.foreshard.core.placement.PlacementSettings;
import io.foreshard.schemas.ItemStanding;
import java.time.Instant;
import java.util.List;

/** Turns what the planner would do with an item into a part of a report. */
record PlacementReports(
        PlacementExplainer explainer, PlacementSettings.Rules rules, PlacementConstraintsState demands) {

    /** @param mode whether the planner's decisions take effect at present */
    ItemStanding of(PlannedItem item, DecisionEmitter.Mode mode, long eventMillis) {
        ItemPlacement placement = item.placement();
        PlacementExplanation explanation = explanationOf(item, mode, eventMillis);
        Region wanted = explanation.wanted();
        Instant until = explanation.until();
        return ItemStanding.newBuilder()
                .setItemId(placement.item().itemId())
                .setHomePartition(placement.home().partition().name())
                .setHomeRegion(placement.homeRegion().name())
                .setMovedAt(item.movedAtMillis().orElse(null))
                .setScore(explanation.score())
                .setScoreThreshold(explanation.threshold())
                .setCause(explanation.cause().name())
                .setWantedRegion(wanted == null ? null : wanted.name())
                .setReason(explanation.reason())
                .setOutlook(explanation.cause().outlook())
                .setUntil(until == null ? null : until.toEpochMilli())
                .build();
    }

    private PlacementExplanation explanationOf(PlannedItem item, DecisionEmitter.Mode mode, long eventMillis) {
        PlacementExplanation explanation = explainer.of(item.placement(), item.timeAt(eventMillis));
        boolean isDue = explanation.cause() == Cause.DUE;
        if (mode == DecisionEmitter.Mode.LEARN) {
            return isDue
                    ? explanation.overruledBy(
                            Cause.CATCHING_UP,
                            "the planner is still working off old records, and moves nothing meanwhile")
                    : explanation;
        }
        List<String> unfollowed = demands.unfollowedGroupsOf(item.placement().item());
        if (mode == DecisionEmitter.Mode.ACT && unfollowed.isEmpty()) {
            return explanation;
        }
        Cause cause = mode == DecisionEmitter.Mode.ADVISE ? Cause.ADVISING : Cause.UNFOLLOWED;
        String why = cause == Cause.ADVISING
                ? "it only advises"
                : "no application follows the table group " + String.join(" or ", unfollowed) + " yet";
        if (isDue) {
            return explanation.overruledBy(cause, "the planner would move it, but " + why);
        }
        // The rule that follows the last access decides only when a run comes, so asking it again does not show what it
        // has advised.
        if (rules != PlacementSettings.Rules.FOLLOW_LAST || explanation.cause() != Cause.NO_DEMAND) {
            return explanation;
        }
        String reason = "the planner would have moved it, but " + why;
        return item.advisedTarget()
                .map(target -> new PlacementExplanation(
                        cause, target, reason, null, explanation.score(), explanation.threshold()))
                .orElse(explanation);
    }
}
