package io.foreshard.core.placement;

import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.Region;
import io.foreshard.core.placement.PlacementExplanation.Cause;
import io.foreshard.core.policy.OperatorPolicy;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/** Checks what operators demand before an item moves: policies, the control group, capacity, the cooldown and the threshold of the mobility score. */
record DecisionGate(PlacementSettings settings, PlacementConstraints constraints) {

    /** Returns whether a shadow can decide the item's move. Those of tables and whole customers answer no reads. */
    boolean hasProbation(ItemId item) {
        return !item.itemId().equals(ItemId.WHOLE_CUSTOMER)
                && !constraints.topology().isTableGroup(item);
    }

    /** Returns why the item may not move there now, whatever it would save, or empty if it may. */
    Optional<Obstacle> obstacle(ItemPlacement item, Region target, Instant now) {
        Optional<Obstacle> refusal =
                refusal(item, target, now.plus(settings.tickInterval()).toEpochMilli());
        if (refusal.isPresent()) {
            return refusal;
        }
        long coolUntil = item.moves.coolUntil();
        if (now.toEpochMilli() >= coolUntil) {
            return item.need.obstacle(target);
        }
        String why = item.moves.hasFailed()
                ? "the last move was refused or aborted, and the next attempt waits"
                : "the item cools down after its last move";
        Cause cause = item.moves.hasFailed() ? Cause.RETRY : Cause.COOLDOWN;
        return Optional.of(new Obstacle(cause, why, why + " until " + Instant.ofEpochMilli(coolUntil), coolUntil));
    }

    /**
     * Returns what the constraints have against the move.
     *
     * @param againMillis the event time at which to ask them again
     */
    Optional<Obstacle> refusal(ItemPlacement item, Region target, long againMillis) {
        return constraints
                .refusalOfMove(item.item(), target)
                .map(text -> new Obstacle(causeOfRefusal(item, target), text, text, againMillis))
                .or(() -> constraints
                        .namedItems()
                        .refusalOfMove(item.item(), target)
                        .map(text -> new Obstacle(Cause.NAMED_ITEMS, text, text, againMillis)));
    }

    private Cause causeOfRefusal(ItemPlacement item, Region target) {
        if (constraints.isInControlGroup(item.item())) {
            return Cause.CONTROL_GROUP;
        }
        return constraints.refusalOfHome(item.item(), target).isPresent() ? Cause.POLICY : Cause.NO_ROOM;
    }

    /** Returns why this score is too low for a move, or empty if it is high enough. */
    Optional<Obstacle> obstacleOfScore(ItemPlacement item, double score) {
        double threshold = scoreThreshold(item);
        if (score >= threshold) {
            return Optional.empty();
        }
        String text =
                "the mobility score " + Numbers.format(score) + " is below the threshold " + Numbers.format(threshold);
        return Optional.of(new Obstacle(Cause.SCORE, "score", text, Obstacle.UNTIL_NEWS));
    }

    boolean allowsPrefetch(ItemPlacement item, Region region) {
        return constraints.refusalOfPrefetch(item.item(), region).isEmpty();
    }

    /** Returns the mobility score from which this item may move. */
    double scoreThreshold(ItemPlacement item) {
        return scoreThreshold(item.item());
    }

    double scoreThreshold(ItemId item) {
        return policyOf(item).map(OperatorPolicy::scoreThresholdOrNull).orElse(settings.scoreHigh());
    }

    Duration cooldown(ItemPlacement item) {
        return cooldown(item.item());
    }

    Duration cooldown(ItemId item) {
        return policyOf(item).map(OperatorPolicy::cooldownOrNull).orElse(settings.cooldown());
    }

    /**
     * Accepts a home if it has a newer epoch and lies in a partition that the topology knows. Nothing is under way then, and the item cools down.
     *
     * @return whether the home was accepted
     */
    boolean takeHome(ItemPlacement item, Home home, Instant now) {
        Optional<Region> region = constraints.topology().regionOf(home.partition());
        if (home.epoch() <= item.home().epoch() || region.isEmpty()) {
            return false;
        }
        item.moveHome(home, region.get(), now.toEpochMilli());
        item.moves.succeed(now.plus(cooldown(item)).toEpochMilli());
        return true;
    }

    private Optional<OperatorPolicy> policyOf(ItemId item) {
        return constraints.policies().of(item);
    }
}
