package io.foreshard.core.placement;

import io.foreshard.core.Home;
import io.foreshard.core.placement.observations.MigrationOutcome;
import io.foreshard.core.placement.observations.RunObservation;
import io.foreshard.core.placement.observations.ScoreObservation;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Decides where one item should live. Each call takes what has become known, changes the item's state (and what the
 * population has shown), and returns what to do; {@code now} is event time and never goes back for one item. Not
 * thread-safe. Deterministic: no clock, no randomness.
 *
 * <p>A {@link PlacementDecision.Stay} is returned when the reason for staying changes, at most once per minute for each item.
 */
public interface PlacementDecider {

    /** A decider by the rules of the settings. */
    static PlacementDecider of(PlacementSettings settings, PlacementConstraints constraints, Population population) {
        DecisionGate gate = new DecisionGate(settings, constraints);
        return switch (settings.rules()) {
            case ADAPTIVE -> new AdaptiveDecider(gate, population);
            case FOLLOW_LAST -> new FollowLastDecider(gate);
            case THRESHOLD -> new ThresholdDecider(gate, population);
        };
    }

    /** A score arrived; one for another epoch than the item's is ignored. */
    List<PlacementDecision> onScore(ItemPlacement item, ScoreObservation score, Instant now);

    /** A run began or has grown. */
    List<PlacementDecision> onRun(ItemPlacement item, RunObservation run, Instant now);

    /** The shard map names a new home, whatever moved the item; an older epoch than the item's is ignored. */
    void onHomeChanged(ItemPlacement item, Home home, Instant now);

    /** A migration of the item has copied this many bytes, which shows what the next one costs. */
    void onCopied(ItemPlacement item, long bytes);

    /** A migration of the item ended. */
    void onMigrationOutcome(ItemPlacement item, MigrationOutcome outcome, Instant now);

    /** The time came that {@link #nextTick} named. */
    List<PlacementDecision> onTick(ItemPlacement item, Instant now);

    /** When to look at the item again without a new record; empty if only a record can change a decision. */
    Optional<Instant> nextTick(ItemPlacement item, Instant now);
}
