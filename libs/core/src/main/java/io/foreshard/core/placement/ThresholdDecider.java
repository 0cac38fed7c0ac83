package io.foreshard.core.placement;

import io.foreshard.core.Home;
import io.foreshard.core.Region;
import io.foreshard.core.placement.observations.MigrationOutcome;
import io.foreshard.core.placement.observations.RunObservation;
import io.foreshard.core.placement.observations.ScoreObservation;
import io.foreshard.core.placement.prices.HorizonPlan;
import io.foreshard.core.placement.prices.RegionPrices;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The placement that operators can predict: an item whose score reaches the threshold is shadowed in its {@link BestRegion}, and cut over
 * ({@link ThresholdProposer}). No move depends on anything learned. What the adaptive policy has learned is left as it is, for a later switch back.
 */
final class ThresholdDecider implements PlacementDecider {

    private static final long DAY_MILLIS = Duration.ofDays(1).toMillis();

    /** An item is looked at again until this long after its last run or its cooldown. By then a run no longer raises the score. */
    private static final long WAITING_MILLIS = 2 * DAY_MILLIS;

    /** With less demand from a region, none of its hours is worth a hint. */
    private static final double MIN_HINTED_DEMAND_PER_DAY = 0.5;

    private final DecisionGate gate;
    private final RunIntake adaptiveIntake;
    private final ThresholdProposer proposer;
    private final Prefetches prefetches;

    ThresholdDecider(DecisionGate gate, Population population) {
        RegionPrices prices =
                new RegionPrices(gate.constraints().topology(), gate.settings().moveCostRoundTrips());
        this.gate = gate;
        this.adaptiveIntake = new RunIntake(prices, gate.settings().moveCostPerMiB(), population);
        this.proposer = new ThresholdProposer(gate, prices);
        this.prefetches = new Prefetches(gate, population.hints);
    }

    @Override
    public List<PlacementDecision> onRun(ItemPlacement item, RunObservation run, Instant now) {
        long start = run.start().toEpochMilli();
        long last = run.lastAccess().toEpochMilli();
        item.hints.accessed(run.region(), start);
        if (item.run.hasPassed(start, last)) {
            return List.of();
        }
        item.need.observe(run.answers());
        item.price.measureAccess(run.roundTripsPerAccess());
        run.previous()
                .ifPresent(previous ->
                        noteUse(item, previous.region(), previous.end().toEpochMilli()));
        int region = noteUse(item, run.region(), last);
        long known = item.run.isSameRun(region, start) ? item.run.length() : 0;
        item.run.endWithSingleRead(/* isSingleRead= */ false);
        item.run.set(region, start, last, Math.max(known, run.length()));
        return consider(item, MoveTrigger.RUN, now);
    }

    /** Returns the region's index. */
    private static int noteUse(ItemPlacement item, Region region, long accessMillis) {
        return item.touch(region, Math.max(accessMillis, ThresholdProposer.lastUsedMillis(item, region)));
    }

    @Override
    public List<PlacementDecision> onScore(ItemPlacement item, ScoreObservation score, Instant now) {
        return item.take(score).map(trigger -> consider(item, trigger, now)).orElse(List.of());
    }

    @Override
    public void onHomeChanged(ItemPlacement item, Home home, Instant now) {
        boolean asked = item.pendingTarget(now).isPresent();
        if (gate.takeHome(item, home, now)) {
            if (asked) {
                item.need.moved(now.toEpochMilli());
            }
            // After a switch back, the adaptive rules have to know where the item is.
            item.virtual.moved(item.homeIndex(), now.toEpochMilli(), adaptiveIntake.prices(item));
        }
    }

    @Override
    public void onCopied(ItemPlacement item, long bytes) {
        item.price.measureSize(bytes);
    }

    @Override
    public void onMigrationOutcome(ItemPlacement item, MigrationOutcome outcome, Instant now) {
        switch (outcome.kind()) {
            case DONE -> item.moves.succeed(now.toEpochMilli());
            case ABORTED, REFUSED -> retryLater(item, now);
            case NO_DATA -> {
                retryLater(item, now);
                lapse(item, outcome.target(), now);
            }
            case DROPPED -> {
                if (item.moves.isOnProbation()) {
                    lapse(item, outcome.target(), now);
                } else {
                    retryLater(item, now);
                }
            }
        }
    }

    private void retryLater(ItemPlacement item, Instant now) {
        item.moves.fail(now.toEpochMilli(), gate.cooldown(item).toMillis());
        item.lookAgainAt(item.moves.coolUntil());
    }

    /** Leaves the request as one whose deadline has just passed, so that the next one waits for a new access. */
    private static void lapse(ItemPlacement item, Region target, Instant now) {
        item.moves.beginOnProbation(target, now.toEpochMilli());
    }

    @Override
    public List<PlacementDecision> onTick(ItemPlacement item, Instant now) {
        return consider(item, MoveTrigger.SCORE, now);
    }

    @Override
    public Optional<Instant> nextTick(ItemPlacement item, Instant now) {
        long nowMillis = now.toEpochMilli();
        boolean waits = nowMillis - Math.max(item.run.lastMillis(), item.moves.coolUntil()) < WAITING_MILLIS;
        long next = waits ? item.lookAgainMillis() : Obstacle.UNTIL_NEWS;
        if (mayNeedHint(item, nowMillis)) {
            next = Math.min(next, HorizonPlan.endOfHour(nowMillis));
        }
        return next == Obstacle.UNTIL_NEWS
                ? Optional.empty()
                : Optional.of(Instant.ofEpochMilli(Math.max(next, nowMillis + 1)));
    }

    private static boolean mayNeedHint(ItemPlacement item, long nowMillis) {
        return nowMillis - item.demand().startMillis() < WAITING_MILLIS
                && item.demand().regions().stream()
                        .filter(region -> !region.equals(item.homeRegion()))
                        .anyMatch(region -> item.demand().between(region, nowMillis, nowMillis + DAY_MILLIS)
                                >= MIN_HINTED_DEMAND_PER_DAY);
    }

    private List<PlacementDecision> consider(ItemPlacement item, MoveTrigger trigger, Instant now) {
        item.beginLook();
        if (item.isResident()) {
            return List.of();
        }
        List<PlacementDecision> decisions = new ArrayList<>(2);
        proposer.decide(item, trigger, now).ifPresent(decisions::add);
        // A shadow already serves its region.
        if (item.pendingTarget(now).isEmpty()) {
            prefetches.decide(item, now.toEpochMilli(), now.toEpochMilli()).ifPresent(decisions::add);
        }
        return List.copyOf(decisions);
    }
}
