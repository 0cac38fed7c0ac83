package io.foreshard.core.placement;

import io.foreshard.core.Region;
import io.foreshard.core.placement.PlacementExplanation.Cause;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Explains why items stay. It lets the real decider look at a copy of the item, so the answer cannot differ from the decision, and nothing is changed. */
public final class PlacementExplainer {

    private final DecisionGate gate;
    private final PlacementDecider decider;

    public PlacementExplainer(PlacementSettings settings, PlacementConstraints constraints, PlacementDecider decider) {
        this.gate = new DecisionGate(settings, constraints);
        this.decider = decider;
    }

    /** @param now event time, not before the item's latest record */
    public PlacementExplanation of(ItemPlacement item, Instant now) {
        Optional<Region> pending = item.pendingTarget(now);
        if (pending.isPresent()) {
            Instant deadline = Instant.ofEpochMilli(item.moves.pendingUntil());
            return item.moves.isOnProbation()
                    ? explanation(item, Cause.PROBATION, pending.get(), "a copy waits there to be used", deadline)
                    : explanation(item, Cause.MOVING, pending.get(), "the planner has asked for the move", deadline);
        }
        ItemPlacement copy = ItemPlacement.fromBytes(item.toBytes());
        copy.reasons.reset();
        for (PlacementDecision decision : decider.onTick(copy, now)) {
            if (decision instanceof PlacementDecision.Move move) {
                return explanation(item, Cause.DUE, move.target(), move.reason(), null);
            }
            if (decision instanceof PlacementDecision.Stay stay) {
                boolean ends = stay.cause() == Cause.COOLDOWN || stay.cause() == Cause.RETRY;
                Instant until = ends ? Instant.ofEpochMilli(item.moves.coolUntil()) : null;
                return explanation(item, stay.cause(), stay.wanted(), stay.reason(), until);
            }
        }
        return withoutWish(item, now);
    }

    /** No region asks for the item just now. Whatever would keep it in any case is still the better answer. */
    private PlacementExplanation withoutWish(ItemPlacement item, Instant now) {
        Optional<String> refusal = gate.constraints().refusalOf(item.item());
        if (refusal.isPresent()) {
            Cause cause = gate.constraints().isInControlGroup(item.item()) ? Cause.CONTROL_GROUP : Cause.POLICY;
            return explanation(item, cause, null, refusal.get(), null);
        }
        Region latest = item.run.known() ? item.regions.region(item.run.region()) : item.homeRegion();
        if (latest.equals(item.homeRegion())) {
            return explanation(item, Cause.NO_DEMAND, null, "its latest accesses came from its own region", null);
        }
        return gate.obstacle(item, latest, now)
                .filter(obstacle -> obstacle.cause() == Cause.POLICY
                        || obstacle.cause() == Cause.NO_ROOM
                        || obstacle.cause() == Cause.NAMED_ITEMS
                        || obstacle.cause() == Cause.COPIES)
                .map(obstacle -> explanation(item, obstacle.cause(), latest, obstacle.text(), null))
                .orElseGet(() -> explanation(
                        item,
                        Cause.NO_DEMAND,
                        null,
                        "no access has come from another region since it has been here",
                        null));
    }

    private PlacementExplanation explanation(
            ItemPlacement item, Cause cause, @Nullable Region wanted, String reason, @Nullable Instant until) {
        return new PlacementExplanation(cause, wanted, reason, until, item.score, gate.scoreThreshold(item));
    }
}
