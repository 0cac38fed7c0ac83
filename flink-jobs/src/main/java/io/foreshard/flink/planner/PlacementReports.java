package io.foreshard.flink.planner;

import io.foreshard.core.Region;
import io.foreshard.core.placement.ItemPlacement;
import io.foreshard.core.placement.PlacementExplainer;
import io.foreshard.core.placement.PlacementExplanation;
import io.foreshard.core.placement.PlacementExplanation.Cause;
import io.foreshard.core.placement.PlacementSettings;
import io.foreshard.schemas.ItemStanding;
import java.time.Instant;

/** Turns what the planner would do with an item into a part of a report. */
record PlacementReports(PlacementExplainer explainer, PlacementSettings.Rules rules) {

    /** @param mode whether the planner's decisions take effect at present */
    ItemStanding of(PlannedItem item, DecisionEmitter.Mode mode, long eventMillis) {
        ItemPlacement placement = item.placement();
        PlacementExplanation explanation = inEffect(explanationOf(item, mode, eventMillis), mode);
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

    /** The rule that follows the last access decides only when a run comes, so asking it again does not show what it has advised. */
    private PlacementExplanation explanationOf(PlannedItem item, DecisionEmitter.Mode mode, long eventMillis) {
        PlacementExplanation explanation = explainer.of(item.placement(), item.timeAt(eventMillis));
        if (rules != PlacementSettings.Rules.FOLLOW_LAST
                || mode != DecisionEmitter.Mode.ADVISE
                || explanation.cause() != Cause.NO_DEMAND) {
            return explanation;
        }
        String reason = "the planner would have moved it, but it only advises";
        return item.advisedTarget()
                .map(target -> new PlacementExplanation(
                        Cause.ADVISING, target, reason, null, explanation.score(), explanation.threshold()))
                .orElse(explanation);
    }

    private static PlacementExplanation inEffect(PlacementExplanation explanation, DecisionEmitter.Mode mode) {
        if (mode == DecisionEmitter.Mode.ADVISE && explanation.cause() == Cause.DUE) {
            return explanation.overruledBy(Cause.ADVISING, "the planner would move it, but it only advises");
        }
        if (mode == DecisionEmitter.Mode.LEARN && explanation.cause() == Cause.DUE) {
            return explanation.overruledBy(
                    Cause.CATCHING_UP, "the planner is still working off old records, and moves nothing meanwhile");
        }
        return explanation;
    }
}
