package io.foreshard.flink.planner;

import io.foreshard.core.Region;
import io.foreshard.core.placement.ItemPlacement;
import io.foreshard.core.placement.PlacementSettings;
import io.foreshard.core.placement.Standing;
import io.foreshard.core.placement.Standing.Cause;
import io.foreshard.core.placement.Standings;
import io.foreshard.schemas.ItemStanding;
import java.time.Instant;

/** Turns what the planner would do with an item into a part of a report. */
record Explanations(Standings standings, PlacementSettings.Rules rules) {

    /** @param mode whether the planner's decisions take effect at present */
    ItemStanding of(PlannedItem item, Dispatch.Mode mode, long eventMillis) {
        ItemPlacement placement = item.placement();
        Standing standing = inEffect(standingOf(item, mode, eventMillis), mode);
        Region wanted = standing.wanted();
        Instant until = standing.until();
        return ItemStanding.newBuilder()
                .setItemId(placement.item().itemId())
                .setHomePartition(placement.home().partition().name())
                .setHomeRegion(placement.homeRegion().name())
                .setMovedAt(item.movedAtMillis().orElse(null))
                .setScore(standing.score())
                .setScoreThreshold(standing.threshold())
                .setCause(standing.cause().name())
                .setWantedRegion(wanted == null ? null : wanted.name())
                .setReason(standing.reason())
                .setOutlook(standing.cause().outlook())
                .setUntil(until == null ? null : until.toEpochMilli())
                .build();
    }

    /** The rule that follows the last access decides only when a run comes, so asking it again does not show what it has advised. */
    private Standing standingOf(PlannedItem item, Dispatch.Mode mode, long eventMillis) {
        Standing standing = standings.of(item.placement(), item.timeAt(eventMillis));
        if (rules != PlacementSettings.Rules.FOLLOW_LAST
                || mode != Dispatch.Mode.ADVISE
                || standing.cause() != Cause.NO_DEMAND) {
            return standing;
        }
        String reason = "the planner would have moved it, but it only advises";
        return item.advisedTarget()
                .map(target ->
                        new Standing(Cause.ADVISING, target, reason, null, standing.score(), standing.threshold()))
                .orElse(standing);
    }

    private static Standing inEffect(Standing standing, Dispatch.Mode mode) {
        if (mode == Dispatch.Mode.ADVISE && standing.cause() == Cause.DUE) {
            return standing.overruledBy(Cause.ADVISING, "the planner would move it, but it only advises");
        }
        if (mode == Dispatch.Mode.LEARN && standing.cause() == Cause.DUE) {
            return standing.overruledBy(
                    Cause.CATCHING_UP, "the planner is still working off old records, and moves nothing meanwhile");
        }
        return standing;
    }
}
