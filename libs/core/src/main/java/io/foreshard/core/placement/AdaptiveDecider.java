package io.foreshard.core.placement;

import io.foreshard.core.Home;
import io.foreshard.core.mobility.RunChange;
import io.foreshard.core.placement.habits.Timetable;
import io.foreshard.core.placement.observations.MigrationOutcome;
import io.foreshard.core.placement.observations.RunObservation;
import io.foreshard.core.placement.observations.ScoreObservation;
import io.foreshard.core.placement.prices.AccessCosts;
import io.foreshard.core.placement.prices.HorizonPlan;
import io.foreshard.core.placement.prices.RegionPrices;
import io.foreshard.core.placement.rules.Rule;
import io.foreshard.core.placement.rules.RuleStatistics;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.IntPredicate;

/**
 * The learned placement. Every {@link Rule} runs virtually for the item ({@code VirtualPlacements}), and the item goes where the cheapest rule has it, as far
 * as its figures and the operators' demands allow ({@link MoveProposer}). A region that is expected but not worth a move gets a prefetch hint.
 */
final class AdaptiveDecider implements PlacementDecider {

    /** The forecast is consulted while two regions have used the item within this time. It ends a day before the analyzer stops reporting every window. */
    private static final long ACTIVE_MILLIS =
            RunChange.SHARED_MILLIS - Duration.ofDays(1).toMillis();

    /** An item that is held back is looked at again until this long after its last run. */
    private static final long WAITING_MILLIS = Duration.ofDays(1).toMillis();

    /** A move ahead of demand starts its usual duration and this much before the hour. To come early costs the accesses that the old region still makes. */
    private static final long LEAD_MARGIN_MILLIS = 5_000;

    private final PlacementSettings settings;
    private final DecisionGate gate;
    private final RunIntake intake;
    private final MoveProposer proposer;
    private final Prefetches prefetches;

    AdaptiveDecider(DecisionGate gate, Population population) {
        this.settings = gate.settings();
        this.gate = gate;
        RegionPrices prices = new RegionPrices(gate.constraints().topology(), settings.moveCostRoundTrips());
        this.intake = new RunIntake(prices, settings.moveCostPerMiB(), population);
        this.proposer =
                new MoveProposer(gate, new BenefitEstimator(settings.benefitConfidence(), population), population);
        this.prefetches = new Prefetches(gate, population.hints);
    }

    @Override
    public List<PlacementDecision> onRun(ItemPlacement item, RunObservation run, Instant now) {
        item.hints.accessed(run.region(), run.start().toEpochMilli());
        boolean begins = run.start().toEpochMilli() > item.run.lastMillis();
        if (RunIntake.isOld(run.lastAccess().toEpochMilli(), now.toEpochMilli())
                && item.regions.size() > 1
                && item.run.known()) {
            // A tick of the present has overtaken this run, so the next tick is set again from where the log stands.
            var unused = anticipate(item, item.run.lastMillis());
        }
        makeUpTicks(item, (begins ? run.start() : run.lastAccess()).toEpochMilli());
        return intake.take(item, run, now.toEpochMilli()) ? consider(item, MoveTrigger.RUN, now) : List.of();
    }

    @Override
    public List<PlacementDecision> onScore(ItemPlacement item, ScoreObservation score, Instant now) {
        return item.take(score).map(trigger -> consider(item, trigger, now)).orElse(List.of());
    }

    @Override
    public void onHomeChanged(ItemPlacement item, Home home, Instant now) {
        OptionalLong took = gate.constraints()
                .topology()
                .regionOf(home.partition())
                .map(region -> item.moves.millisUnderWay(region, now.toEpochMilli()))
                .orElse(OptionalLong.empty());
        boolean asked = item.pendingTarget(now).isPresent();
        int former = item.homeIndex();
        if (gate.takeHome(item, home, now)) {
            // The entry of a new customer's first home may come after its first access, and is no move.
            if (item.homeIndex() != former && (asked || item.virtual.visits(former) > 0)) {
                item.damping.moved(now.toEpochMilli() - took.orElse(0), now.toEpochMilli());
            }
            if (asked) {
                item.need.moved(now.toEpochMilli());
            }
            took.ifPresent(intake.statistics(item)::bookMove);
            item.virtual.moved(item.homeIndex(), now.toEpochMilli(), intake.prices(item));
        }
    }

    @Override
    public void onCopied(ItemPlacement item, long bytes) {
        item.price.measureSize(bytes);
        intake.reclassify(item);
    }

    @Override
    public void onMigrationOutcome(ItemPlacement item, MigrationOutcome outcome, Instant now) {
        if (outcome.kind() == MigrationOutcome.Kind.DONE) {
            item.moves.succeed(now.toEpochMilli());
        } else if (endsShadowOfSingleRead(item, outcome)) {
            // Only a new access asks for this shadow again, and that access should not wait.
            item.moves.withdraw();
        } else {
            item.moves.fail(now.toEpochMilli(), gate.cooldown(item).toMillis());
            if (outcome.kind() != MigrationOutcome.Kind.NO_DATA) { // that changes only with a write, which brings a run
                item.lookAgainAt(item.moves.coolUntil());
            }
        }
    }

    private static boolean endsShadowOfSingleRead(ItemPlacement item, MigrationOutcome outcome) {
        boolean harmless =
                outcome.kind() == MigrationOutcome.Kind.DROPPED || outcome.kind() == MigrationOutcome.Kind.REFUSED;
        return harmless
                && item.moves.isOnProbation()
                && !item.virtual.track(item.virtual.leader()).isAhead();
    }

    @Override
    public List<PlacementDecision> onTick(ItemPlacement item, Instant now) {
        return consider(item, MoveTrigger.FORECAST, now);
    }

    @Override
    public Optional<Instant> nextTick(ItemPlacement item, Instant now) {
        long nowMillis = now.toEpochMilli();
        long next = isShared(item, nowMillis) ? item.quietUntil : nextStartByHabit(item, nowMillis);
        if (nowMillis - item.run.lastMillis() < WAITING_MILLIS) {
            next = Math.min(next, item.lookAgainMillis());
        }
        return next == Long.MAX_VALUE
                ? Optional.empty()
                : Optional.of(Instant.ofEpochMilli(Math.max(next, nowMillis + 1)));
    }

    /**
     * Returns when the move for the next weekly habit has to begin. After a cancelled weekly trip, only one region has used the item for too long to consult
     * the forecast. The next trip is still expected.
     */
    private long nextStartByHabit(ItemPlacement item, long nowMillis) {
        return item.timetable
                .nextInWeek(item.homeIndex(), item.run.lastMillis(), nowMillis)
                .map(pause -> pause.departureMillis() - leadMillis(intake.prices(item)))
                .filter(start -> start > nowMillis)
                .orElse(Long.MAX_VALUE);
    }

    private long leadMillis(AccessCosts prices) {
        return Math.min(settings.leadTime().toMillis(), prices.moveMillis() + LEAD_MARGIN_MILLIS);
    }

    private static boolean isShared(ItemPlacement item, long nowMillis) {
        return item.regions.usedSince(nowMillis - ACTIVE_MILLIS) >= 2;
    }

    /** Records can overtake ticks, for example after an outage. The rules with foresight must not be judged by moves that they had no chance to make. */
    private void makeUpTicks(ItemPlacement item, long untilMillis) {
        if (!item.hasPlan()) {
            // An item can change its home before its first run, and would then make up every tick since 1970.
            return;
        }
        while (item.quietUntil > item.run.lastMillis()
                && item.quietUntil < untilMillis
                && isShared(item, item.quietUntil)) {
            var unused = anticipate(item, item.quietUntil);
        }
    }

    /** Brings the virtual placements up to date, and lets the item follow the leading one. */
    private List<PlacementDecision> consider(ItemPlacement item, MoveTrigger trigger, Instant now) {
        item.beginLook();
        if (item.regions.size() < 2) {
            return List.of();
        }
        AccessCosts prices = intake.prices(item);
        HorizonPlan plan = anticipate(item, now.toEpochMilli());
        if (trigger == MoveTrigger.RUN && !item.run.endsWithSingleRead()) {
            RuleStatistics shared = intake.statistics(item);
            int learned = item.learned.decide(item.virtual, item.run, plan, prices, shared);
            long known = item.run.lastMillis() + RunIntake.delayMillis(item.run.lastMillis(), now.toEpochMilli());
            item.virtual.move(Rule.LEARNED, learned, known, prices, shared);
        }
        List<PlacementDecision> decisions = new ArrayList<>(2);
        proposer.decide(item, plan, prices, trigger, now).ifPresent(decisions::add);
        prefetches.decide(item, plan.slotStart(0), now.toEpochMilli()).ifPresent(decisions::add);
        return List.copyOf(decisions);
    }

    /** Plans from the time at which a move that starts now would be over, lets the rules with foresight act on the plan, and sets the next tick. */
    private HorizonPlan anticipate(ItemPlacement item, long nowMillis) {
        AccessCosts prices = intake.prices(item);
        long lead = leadMillis(prices);
        HorizonPlan plan = new HorizonPlan(item.demand(), item.regions, prices, nowMillis + lead);
        boolean runIsRecent = item.run.known() && HorizonPlan.endOfHour(item.run.lastMillis()) > nowMillis + lead;
        IntPredicate inUse = region -> runIsRecent && region == item.run.region();
        item.virtual.anticipate(plan, inUse, settings.benefitConfidence(), nowMillis, prices);
        item.quietUntil = plan.slotStart(plan.quietSlots(item.virtual.placesByForecast())) - lead;
        followTimetable(item, nowMillis, lead, prices);
        return plan;
    }

    private static void followTimetable(ItemPlacement item, long nowMillis, long lead, AccessCosts prices) {
        nextChange(item, nowMillis, prices).ifPresent(pause -> {
            long start = pause.departureMillis() - lead;
            if (start > nowMillis) {
                item.quietUntil = Math.min(item.quietUntil, start);
            } else {
                item.virtual.moveAhead(Rule.AHEAD_BY_HABIT, pause.to(), nowMillis, prices);
            }
        });
    }

    /**
     * Returns the next change of region that a habit expects. The latest run may be a stray one, such as that of a nightly job. If no habit leads on from
     * its region, one from the region before it counts.
     */
    private static Optional<Timetable.Pause> nextChange(ItemPlacement item, long nowMillis, AccessCosts prices) {
        RunProgress run = item.run;
        int place = item.virtual.track(Rule.AHEAD_BY_HABIT).place();
        Optional<Timetable.Pause> own =
                run.comesFrom(place) ? item.timetable.next(place, run.lastMillis(), nowMillis) : Optional.empty();
        if (own.isPresent() || !run.isShort(prices)) {
            return own;
        }
        return item.timetable
                .changeSince(run.startMillis())
                .filter(stray -> place == (run.endsWithSingleRead() ? stray.from() : stray.to()))
                .flatMap(stray -> item.timetable.next(stray.from(), run.lastMillis(), nowMillis))
                .filter(change -> change.to() != place);
    }
}
