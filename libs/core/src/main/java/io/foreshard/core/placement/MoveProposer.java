package io.foreshard.core.placement;

import io.foreshard.core.Region;
import io.foreshard.core.migration.Verdict;
import io.foreshard.core.mobility.MobilityScore;
import io.foreshard.core.mobility.Run;
import io.foreshard.core.placement.BenefitEstimator.Estimate;
import io.foreshard.core.placement.habits.FirstVisits;
import io.foreshard.core.placement.habits.Timetable;
import io.foreshard.core.placement.prices.AccessCosts;
import io.foreshard.core.placement.prices.HorizonPlan;
import io.foreshard.core.placement.rules.PlacementTrack;
import io.foreshard.core.placement.rules.Rule;
import java.time.Instant;
import java.util.Optional;

/**
 * Turns the place at which an item's leading rule has it into a move, or into the reason why the item stays. A move is only proposed if its own figures support
 * it: its score is at least the threshold, and its benefit is positive.
 */
record MoveProposer(DecisionGate gate, BenefitEstimator benefits, Population population) {

    /**
     * Single reads get shadows while at least this share of the latest ones was followed by further use. A report therefore gets about a dozen per instance of
     * the planner, and as many real visits bring the shadows back.
     */
    private static final double MIN_CONFIRMED_SHARE = 0.5;

    /** Returns a move, a reason for staying that has not been published yet, or nothing. */
    Optional<PlacementDecision> decide(
            ItemPlacement item, HorizonPlan plan, AccessCosts prices, MoveTrigger trigger, Instant now) {
        PlacementTrack track = item.virtual.track(item.virtual.leader());
        int place = track.place();
        boolean asking = isAskedFor(item, track, prices);
        // A move on probation only waits for demand, so it gives way to demand that is there.
        if (item.pendingTarget(now).isPresent() && !(asking && item.moves.isOnProbation())) {
            item.lookAgainAt(item.moves.pendingUntil());
            return Optional.empty();
        }
        item.virtual.endHoldBack();
        if (place != item.homeIndex() && (asking || track.isAhead())) {
            return propose(
                    item, new Wish(place, asking ? Occasion.RUN : Occasion.FORESIGHT, trigger), plan, prices, now);
        }
        if (!item.run.known() || item.virtual.missedAt(item.run.region()) == 0) {
            return Optional.empty();
        }
        if (trigger == MoveTrigger.RUN && isWorthShadow(item, prices)) {
            return propose(item, new Wish(item.run.region(), Occasion.SINGLE_READ, trigger), plan, prices, now);
        }
        Region remote = item.regions.region(item.run.region());
        Obstacle obstacle = gate.obstacle(item, remote, now).orElseGet(() -> patience(item, prices));
        return stay(item, remote, obstacle, now);
    }

    /** A newly elected rule may have been elsewhere for long. The item goes there only when accesses give it a cause. */
    private static boolean isAskedFor(ItemPlacement item, PlacementTrack track, AccessCosts prices) {
        double missed = item.virtual.missedAt(track.place());
        return item.run.comesFrom(track.place())
                ? missed > 0 && !item.run.endsWithSingleRead()
                : item.run.known() && !track.isAhead() && missed > prices.move();
    }

    /** Returns whether the present run is a single read that the leading rule might follow if it were a write. */
    private boolean isWorthShadow(ItemPlacement item, AccessCosts prices) {
        Rule leader = item.virtual.leader();
        boolean mayFollow = leader == Rule.LEARNED
                || item.run.comesFrom(item.virtual.track(leader).place())
                || leader.patience(item.run.comesFrom(item.virtual.mainRegion()), prices.move()) == 1;
        return item.run.endsWithSingleRead()
                && item.run.length() == 1
                && mayFollow
                && gate.hasProbation(item.item())
                && population.singleReads.probabilityOfSecondAccess() >= MIN_CONFIRMED_SHARE;
    }

    /** What a move rests on. */
    private enum Occasion {
        RUN,
        SINGLE_READ,

        /** The accesses that the move is for have not begun yet. */
        FORESIGHT
    }

    private record Wish(int target, Occasion occasion, MoveTrigger trigger) {

        boolean ahead() {
            return occasion == Occasion.FORESIGHT;
        }
    }

    private Optional<PlacementDecision> propose(
            ItemPlacement item, Wish wish, HorizonPlan plan, AccessCosts prices, Instant now) {
        Region target = item.regions.region(wish.target());
        Optional<Obstacle> obstacle = gate.obstacle(item, target, now)
                .or(() -> item.damping.obstacle(target, now.toEpochMilli()))
                .or(() -> gate.obstacleOfScore(item, score(item, wish)))
                .or(() -> obstacleOfSingleReads(item, wish))
                .or(() -> obstacleOfShortVisits(item, wish.target(), prices))
                .or(() -> obstacleOfNewItem(item, wish.target(), prices));
        if (obstacle.isPresent()) {
            item.virtual.holdBack();
            return stay(item, target, obstacle.get(), now);
        }
        Estimate estimate = benefits.of(item, plan, wish.target(), wish.ahead(), prices);
        if (estimate.benefit().meanMillis() <= 0) {
            String text = "a move would cost " + Numbers.format(prices.move() * prices.unitMillis())
                    + " ms and is not expected to save that much: " + describe(estimate);
            return stay(
                    item,
                    target,
                    new Obstacle(PlacementExplanation.Cause.BENEFIT, "benefit", text, Obstacle.UNTIL_NEWS),
                    now);
        }
        return Optional.of(move(item, wish, plan, estimate, prices, now));
    }

    private static Optional<Obstacle> obstacleOfSingleReads(ItemPlacement item, Wish wish) {
        boolean inUse = !wish.ahead() && item.run.comesFrom(wish.target());
        return !inUse && SingleReads.areAllFrom(item, wish.target())
                ? Optional.of(SingleReads.obstacle(item.regions.region(wish.target())))
                : Optional.empty();
    }

    /** A patient rule may be cheaper because of stray accesses, or because the habit's own visits are not worth the way there and back. */
    private static Optional<Obstacle> obstacleOfShortVisits(ItemPlacement item, int target, AccessCosts prices) {
        if (!item.virtual.isLedByCostlierHabit() || target == item.virtual.mainRegion()) {
            return Optional.empty();
        }
        double accesses = item.learned.moveInputs.finishedRuns(target).typicalLength();
        String text = "its visits have about " + Numbers.format(accesses)
                + " accesses, which do not pay for a move there and back";
        return accesses * prices.access(item.homeIndex(), target) < 2 * prices.move()
                ? Optional.of(new Obstacle(PlacementExplanation.Cause.BENEFIT, "benefit", text, Obstacle.UNTIL_NEWS))
                : Optional.empty();
    }

    private Optional<Obstacle> obstacleOfNewItem(ItemPlacement item, int target, AccessCosts prices) {
        // One slow answer makes a move look nearly free, but says little about an item that has had no other.
        double movePrice = Math.max(prices.move(), gate.settings().moveCostRoundTrips());
        boolean waits = item.run.comesFrom(target)
                && item.isFirstVisit(target)
                && population.firstVisits.isTooShort(
                        item.run.length(), prices.access(item.homeIndex(), target), movePrice);
        if (!waits) {
            return Optional.empty();
        }
        String text = "a run of " + item.run.length()
                + " is not enough: the item is new, and many other new items have not been used again after such a run; that no longer counts at a run of "
                + FirstVisits.MAX_LENGTH;
        return Optional.of(new Obstacle(PlacementExplanation.Cause.PATIENCE, "patience", text, Obstacle.UNTIL_NEWS));
    }

    /** Runs and scores travel in different topics, so the run may be newer than the score. The planner then raises the score as the analyzer is about to. */
    private double score(ItemPlacement item, Wish wish) {
        if (wish.ahead()) {
            return item.score;
        }
        Region region = item.regions.region(item.run.region());
        double remoteness = gate.constraints().topology().remoteness(item.homeRegion(), region);
        return Math.max(item.score, MobilityScore.ofRun(remoteness, item.run.length()));
    }

    private PlacementDecision move(
            ItemPlacement item, Wish wish, HorizonPlan plan, Estimate estimate, AccessCosts prices, Instant now) {
        Region target = item.regions.region(wish.target());
        Instant arrival = wish.ahead() ? arrival(item, wish.target(), plan, now) : null;
        Instant deadline = (arrival == null ? now : arrival).plusMillis(validMillis(wish, prices));
        Verdict verdict = isCertain(item, wish, estimate) ? Verdict.CONFIDENT : Verdict.PROBATION;
        boolean confirms = verdict == Verdict.CONFIDENT && item.moves.awaitsConfirmation(target);
        if (verdict == Verdict.CONFIDENT) {
            item.moves.begin(target, now.toEpochMilli(), deadline.toEpochMilli());
        } else {
            item.moves.beginOnProbation(target, deadline.toEpochMilli());
        }
        item.virtual.holdBack();
        item.lookAgainAt(deadline.toEpochMilli());
        double score = score(item, wish);
        double threshold = gate.scoreThreshold(item);
        String occasion = switch (wish.occasion()) {
            case RUN -> "a run of " + item.run.length() + " from " + item.regions.region(item.run.region());
            case SINGLE_READ -> "a single read from " + target + ", so the shadow waits for further use";
            case FORESIGHT -> "accesses from " + target + " are expected at " + arrival;
        };
        return new PlacementDecision.Move(
                item.item(),
                item.home(),
                item.homeRegion(),
                target,
                verdict,
                confirms,
                wish.ahead() && wish.trigger() == MoveTrigger.RUN ? MoveTrigger.FORECAST : wish.trigger(),
                arrival,
                deadline,
                score,
                threshold,
                item.forecast(target, now).orElse(null),
                estimate.benefit(),
                occasion + "; " + describeLeader(item, wish, prices) + "; score " + Numbers.format(score)
                        + " (threshold " + Numbers.format(threshold) + "); " + describe(estimate));
    }

    private long validMillis(Wish wish, AccessCosts prices) {
        long configured = gate.settings().requestDeadline().toMillis();
        return wish.occasion() == Occasion.SINGLE_READ
                ? Math.min(configured, SingleReads.probationMillis(prices))
                : configured;
    }

    private static boolean isCertain(ItemPlacement item, Wish wish, Estimate estimate) {
        return switch (wish.occasion()) {
            case RUN -> true;
            case SINGLE_READ -> false;
            case FORESIGHT ->
                item.virtual.leader().foresight() != Rule.Foresight.BY_PLAN
                        || estimate.benefit().lowerMillis() > 0;
        };
    }

    private static Instant arrival(ItemPlacement item, int target, HorizonPlan plan, Instant now) {
        return Instant.ofEpochMilli(item.timetable
                .next(item.homeIndex(), item.run.lastMillis(), now.toEpochMilli())
                .filter(pause -> pause.to() == target && item.virtual.leader() == Rule.AHEAD_BY_HABIT)
                .map(Timetable.Pause::endMillis)
                .orElse(plan.slotStart(plan.arrivalSlot(target))));
    }

    private static Obstacle patience(ItemPlacement item, AccessCosts prices) {
        if (item.run.endsWithSingleRead()) {
            return SingleReads.obstacle(item.regions.region(item.run.region()));
        }
        String text = "a run of " + item.run.length() + " is not enough: " + describeLeader(item, prices);
        if (item.virtual.leader().patience(false, prices.move()) == Rule.ENDLESS) {
            text += "; that takes no fixed number of accesses, and the rule decides again by a run of "
                    + Run.milestoneAfter(item.run.length());
        }
        return new Obstacle(PlacementExplanation.Cause.PATIENCE, "patience", text, Obstacle.UNTIL_NEWS);
    }

    /** A rule that has just been elected may have followed earlier runs that the item has not. The present run is then too short to explain the move. */
    private static String describeLeader(ItemPlacement item, Wish wish, AccessCosts prices) {
        long patience = item.virtual.leader().patience(wish.target() == item.virtual.mainRegion(), prices.move());
        boolean earlier = !wish.ahead()
                && (!item.run.comesFrom(wish.target()) || (patience != Rule.ENDLESS && item.run.length() < patience));
        return describeLeader(item, prices)
                + (earlier ? ", and earlier runs have brought that rule to " + item.regions.region(wish.target()) : "");
    }

    private static String describeLeader(ItemPlacement item, AccessCosts prices) {
        return "the leading rule is to " + item.virtual.leader().describe(prices.move());
    }

    private static String describe(Estimate estimate) {
        ExpectedBenefit benefit = estimate.benefit();
        return "benefit " + Numbers.interval(benefit.meanMillis(), benefit.lowerMillis(), benefit.upperMillis())
                + " ms, " + estimate.basis();
    }

    /** Returns the reason for staying if it is news and may be published now. */
    static Optional<PlacementDecision> stay(ItemPlacement item, Region region, Obstacle obstacle, Instant now) {
        item.lookAgainAt(obstacle.endMillis());
        if (!item.reasons.isNews(obstacle.key())) {
            return Optional.empty();
        }
        if (now.toEpochMilli() < item.reasons.nextMillis()) {
            item.lookAgainAt(item.reasons.nextMillis());
            return Optional.empty();
        }
        item.reasons.publish(obstacle.key(), now.toEpochMilli());
        return Optional.of(
                new PlacementDecision.Stay(item.item(), item.homeRegion(), region, obstacle.cause(), obstacle.text()));
    }
}
