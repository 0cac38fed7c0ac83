package io.foreshard.core.placement;

import io.foreshard.core.Home;
import io.foreshard.core.Region;
import io.foreshard.core.migration.Verdict;
import io.foreshard.core.placement.observations.MigrationOutcome;
import io.foreshard.core.placement.observations.RunObservation;
import io.foreshard.core.placement.observations.ScoreObservation;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Moves after every remote access, within the constraints alone: what others do, to compare with. */
record FollowLastDecider(DecisionGate gate) implements PlacementDecider {

    @Override
    public List<PlacementDecision> onRun(ItemPlacement item, RunObservation run, Instant now) {
        item.price.measureAccess(run.roundTripsPerAccess());
        item.touch(run.region(), now.toEpochMilli());
        Region target = run.region();
        if (target.equals(item.homeRegion())) {
            return List.of();
        }
        Optional<Obstacle> refusal = gate.refusal(item, target, Obstacle.UNTIL_NEWS);
        if (refusal.isPresent()) {
            return MoveProposer.stay(item, target, refusal.get(), now).stream().toList();
        }
        if (item.pendingTarget(now).isPresent()) {
            return List.of();
        }
        Instant deadline = now.plus(gate.settings().requestDeadline());
        item.moves.begin(target, now.toEpochMilli(), deadline.toEpochMilli());
        return List.of(new PlacementDecision.Move(
                item.item(),
                item.home(),
                item.homeRegion(),
                target,
                Verdict.CONFIDENT,
                /* confirms= */ false,
                MoveTrigger.RUN,
                null,
                deadline,
                item.score,
                0,
                null,
                ExpectedBenefit.NONE,
                "follows the last access, from " + target));
    }

    @Override
    public List<PlacementDecision> onScore(ItemPlacement item, ScoreObservation score, Instant now) {
        if (score.homeEpoch() == item.home().epoch()) {
            item.score = score.score();
        }
        return List.of();
    }

    @Override
    public void onCopied(ItemPlacement item, long bytes) {
        item.price.measureSize(bytes);
    }

    @Override
    public void onHomeChanged(ItemPlacement item, Home home, Instant now) {
        gate.takeHome(item, home, now);
    }

    @Override
    public void onMigrationOutcome(ItemPlacement item, MigrationOutcome outcome, Instant now) {
        item.moves.succeed(now.toEpochMilli());
    }

    @Override
    public List<PlacementDecision> onTick(ItemPlacement item, Instant now) {
        return List.of();
    }

    @Override
    public Optional<Instant> nextTick(ItemPlacement item, Instant now) {
        return Optional.empty();
    }
}
