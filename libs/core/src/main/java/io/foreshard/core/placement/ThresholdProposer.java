package io.foreshard.core.placement;

import io.foreshard.core.Region;
import io.foreshard.core.migration.Verdict;
import io.foreshard.core.placement.BestRegion.Basis;
import io.foreshard.core.placement.PlacementExplanation.Cause;
import io.foreshard.core.placement.prices.RegionPrices;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * Turns an item's published score and its {@link BestRegion} into a move, or into the reason why the item stays.
 *
 * @param configured the prices for a move's benefit, which ranks the move but does not decide it
 */
record ThresholdProposer(DecisionGate gate, RegionPrices configured) {

    /** After a move for a visit, the forecast still favors the old home, and must not pull the item back at once. */
    private static final Duration FORECAST_PAUSE = Duration.ofHours(6);

    /** A shadow has this long to see the accesses itself, before the log confirms them. */
    private static final long SHADOW_MILLIS = Duration.ofMinutes(1).toMillis();

    private static final int BENEFIT_HOURS = 24;

    /** Returns a move, a reason for staying that has not been published yet, or nothing. */
    Optional<PlacementDecision> decide(ItemPlacement item, MoveTrigger trigger, Instant now) {
        BestRegion best = BestRegion.of(item, gate.constraints().topology());
        boolean isAtBest = best.region().equals(item.homeRegion());
        Optional<Region> pending = item.pendingTarget(now);
        if (pending.isPresent()) {
            item.lookAgainAt(item.moves.pendingUntil());
            return !isAtBest
                            && endsProbation(item, best, pending.get())
                            && obstacle(item, best, now).isEmpty()
                    ? Optional.of(move(item, best, Verdict.CONFIDENT, trigger, now))
                    : Optional.empty();
        }
        if (isAtBest) {
            return stayAtBest(item, best, now);
        }
        Optional<Obstacle> obstacle = obstacle(item, best, now);
        // The executors may have no room for another shadow, which must not keep the item from a visitor.
        boolean urgent = item.moves.hasFailed() && best.basis() == Basis.VISIT;
        Verdict verdict = gate.hasProbation(item.item()) && !urgent ? Verdict.PROBATION : Verdict.CONFIDENT;
        return obstacle.isPresent()
                ? MoveProposer.stay(item, best.region(), obstacle.get(), now)
                : Optional.of(move(item, best, verdict, trigger, now));
    }

    /** A shadow must not keep the item from a visitor elsewhere, or from clients whose accesses only the log shows. */
    private boolean endsProbation(ItemPlacement item, BestRegion best, Region shadowed) {
        if (!item.moves.isOnProbation()) {
            return false;
        }
        long requested =
                item.moves.pendingUntil() - gate.settings().requestDeadline().toMillis();
        return best.region().equals(shadowed)
                ? lastUsedMillis(item, shadowed) > requested + SHADOW_MILLIS
                : best.basis() == Basis.VISIT;
    }

    private Optional<PlacementDecision> stayAtBest(ItemPlacement item, BestRegion best, Instant now) {
        if (!item.run.known() || item.run.comesFrom(item.homeIndex())) {
            return Optional.empty();
        }
        Region remote = item.regions.region(item.run.region());
        String missing = item.run.length() < BestRegion.VISIT_ACCESSES
                ? BestRegion.VISIT_ACCESSES + " accesses"
                : BestRegion.VISIT_SILENCE.toMinutes() + " minutes without a move or an access from elsewhere";
        String text = best.evidence() + ", and a run of " + item.run.length() + " is no visit, which takes " + missing;
        Obstacle obstacle = gate.refusal(item, remote, Obstacle.UNTIL_NEWS)
                .orElseGet(() -> new Obstacle(Cause.PATIENCE, "best at home", text, Obstacle.UNTIL_NEWS));
        return MoveProposer.stay(item, remote, obstacle, now);
    }

    /** The score counts the reads that copies answer, so they count here too. */
    private Optional<Obstacle> obstacle(ItemPlacement item, BestRegion best, Instant now) {
        return gate.obstacle(item, best.region(), now)
                .filter(obstacle -> obstacle.cause() != Cause.COPIES)
                .or(() -> obstacleOfScore(item, now))
                .or(() -> obstacleOfLapsedRequest(item, best.region(), now))
                .or(() -> obstacleOfRecentMove(item, best, now))
                .or(() -> obstacleWithoutProbation(item, best.region()));
    }

    /** No record about the item announces that its threshold was lowered, so it is looked at again. */
    private Optional<Obstacle> obstacleOfScore(ItemPlacement item, Instant now) {
        long again = now.plus(gate.settings().tickInterval()).toEpochMilli();
        return gate.obstacleOfScore(item, item.score)
                .map(low -> new Obstacle(low.cause(), low.key(), low.text(), again));
    }

    /** The figures that have led to an unused shadow can last for days, and would bring one shadow after the other. */
    private static Optional<Obstacle> obstacleOfLapsedRequest(ItemPlacement item, Region target, Instant now) {
        long end = item.moves.pendingUntil();
        boolean lapsed =
                end <= now.toEpochMilli() && item.moves.pendingTarget(end - 1).isPresent();
        if (!lapsed || lastUsedMillis(item, target) > end) {
            return Optional.empty();
        }
        String text = "its last request has ended without a move, and no access from " + target + " was reported since";
        return Optional.of(new Obstacle(Cause.PATIENCE, "lapsed", text, Obstacle.UNTIL_NEWS));
    }

    private static Optional<Obstacle> obstacleOfRecentMove(ItemPlacement item, BestRegion best, Instant now) {
        long end = item.need.movedAtMillis() + FORECAST_PAUSE.toMillis();
        if (best.basis() == Basis.VISIT || now.toEpochMilli() >= end) {
            return Optional.empty();
        }
        String text = "it has moved within " + FORECAST_PAUSE.toHours() + " hours, so only a visit moves it before "
                + Instant.ofEpochMilli(end);
        return Optional.of(new Obstacle(Cause.PATIENCE, "moved recently", text, end));
    }

    /** Where no shadow can wait for an access, the second access of a run stands in for it. */
    private Optional<Obstacle> obstacleWithoutProbation(ItemPlacement item, Region target) {
        boolean inUse = item.run.length() > 1
                && item.regions.region(item.run.region()).equals(target)
                && item.run.lastMillis() >= lastUsedMillis(item, item.homeRegion());
        if (inUse || gate.hasProbation(item.item())) {
            return Optional.empty();
        }
        String text =
                "tables, groups and whole customers have no probation, so it waits for two accesses in a row from "
                        + target;
        return Optional.of(new Obstacle(Cause.PATIENCE, "no probation", text, Obstacle.UNTIL_NEWS));
    }

    /** Returns the event time of the latest reported access from a region, or of a later move to it. */
    static long lastUsedMillis(ItemPlacement item, Region region) {
        return item.regions.indexOf(region).stream()
                .mapToLong(item.regions::lastUsedMillis)
                .findAny()
                .orElse(PlacementTime.NEVER);
    }

    private PlacementDecision move(
            ItemPlacement item, BestRegion best, Verdict verdict, MoveTrigger trigger, Instant now) {
        Instant deadline = now.plus(gate.settings().requestDeadline());
        boolean confirms = verdict == Verdict.CONFIDENT && item.moves.awaitsConfirmation(best.region());
        if (verdict == Verdict.PROBATION) {
            item.moves.beginOnProbation(best.region(), deadline.toEpochMilli());
        } else {
            item.moves.begin(best.region(), now.toEpochMilli(), deadline.toEpochMilli());
        }
        item.lookAgainAt(deadline.toEpochMilli());
        double threshold = gate.scoreThreshold(item);
        String reason = "score " + Numbers.format(item.score) + " (threshold " + Numbers.format(threshold)
                + "); the best region is " + best.region() + ": " + best.evidence();
        return new PlacementDecision.Move(
                item.item(),
                item.home(),
                item.homeRegion(),
                best.region(),
                verdict,
                confirms,
                trigger,
                null,
                deadline,
                item.score,
                threshold,
                item.forecast(best.region(), now).orElse(null),
                benefit(item, best),
                reason);
    }

    /** Expects a day of the forecast, or a visit to go on for as long again. That demand may also end now, or be twice as high. */
    private ExpectedBenefit benefit(ItemPlacement item, BestRegion best) {
        RegionPrices prices = item.prices(configured, gate.settings().moveCostPerMiB());
        Region home = item.homeRegion();
        double perHour = item.demand().regions().stream()
                .mapToDouble(from ->
                        item.demand().perHour(from) * (prices.access(from, home) - prices.access(from, best.region())))
                .sum();
        double ofVisit = best.basis() == Basis.VISIT ? item.run.length() * prices.access(best.region(), home) : 0;
        double saved = Math.max(ofVisit, BENEFIT_HOURS * perHour) * prices.unitMillis();
        double price = prices.move() * prices.unitMillis();
        return new ExpectedBenefit(saved - price, -price, 2 * saved - price);
    }
}
