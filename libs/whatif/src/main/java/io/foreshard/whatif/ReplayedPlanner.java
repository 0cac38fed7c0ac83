package io.foreshard.whatif;

import io.foreshard.analysis.AnalyzerObservations;
import io.foreshard.core.ControlGroup;
import io.foreshard.core.ItemId;
import io.foreshard.core.Topology;
import io.foreshard.core.capacity.PartitionBoard;
import io.foreshard.core.forecast.ExpectedDemand;
import io.foreshard.core.placement.CustomerDecider;
import io.foreshard.core.placement.CustomerDecider.Review;
import io.foreshard.core.placement.CustomerPlacement;
import io.foreshard.core.placement.ItemPlacement;
import io.foreshard.core.placement.NamedItems;
import io.foreshard.core.placement.PlacementConstraints;
import io.foreshard.core.placement.PlacementDecider;
import io.foreshard.core.placement.PlacementDecision;
import io.foreshard.core.placement.PlacementDecision.Move;
import io.foreshard.core.placement.PlacementSettings;
import io.foreshard.core.placement.Population;
import io.foreshard.core.placement.ledger.StayCosts;
import io.foreshard.core.placement.observations.MigrationOutcome;
import io.foreshard.core.placement.observations.RunObservation;
import io.foreshard.core.placement.observations.ScoreObservation;
import io.foreshard.core.placement.prices.RegionPrices;
import io.foreshard.core.policy.PolicySet;
import io.foreshard.schemas.AccessRun;
import io.foreshard.schemas.MobilityScore;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;

/**
 * The planner of a {@link Replay}. It gives the analyzer's records to the job's own deciders, and supplies what Flink would: state and timers. Like the job, it
 * forgets an item of which no run has come for the time to live. Not thread-safe.
 */
final class ReplayedPlanner {

    private static final long NEVER = Long.MAX_VALUE;

    private final PlacementConstraints constraints;
    private final PlacementDecider decider;
    private final CustomerDecider customerDecider;
    private final Population population = new Population();
    private final RegionPrices prices;
    private final long timeToLiveMillis;
    private final UnaryOperator<ExpectedDemand> forecast;
    private final BiConsumer<ReplayedItem, Review> executor;
    private final Map<ItemId, Plan> plans = new HashMap<>();
    private final PriorityQueue<Timer> timers =
            new PriorityQueue<>(Comparator.comparingLong(Timer::millis).thenComparingLong(Timer::sequence));
    private long sequence;

    /** What the planner remembers of one item. */
    private static final class Plan {
        private final ReplayedItem item;
        private final ItemPlacement placement;
        private final StayCosts book;
        private long lastRunMillis;
        private long tickMillis = NEVER;

        /** The time of the one timer that counts; the item's other timers are skipped. */
        private long timerMillis = NEVER;

        Plan(ReplayedItem item, Instant now) {
            this.item = item;
            this.placement = ItemPlacement.create(item.id, item.home, item.region, now);
            this.book = new StayCosts(item.region, now);
            this.lastRunMillis = now.toEpochMilli();
        }
    }

    private record Timer(long millis, long sequence, Plan plan) {}

    /**
     * @param forecast what the deciders get in place of each forecast
     * @param executor takes the decisions, and must not call the planner before it returns
     */
    ReplayedPlanner(
            Topology topology,
            PlacementSettings settings,
            Duration timeToLive,
            UnaryOperator<ExpectedDemand> forecast,
            BiConsumer<ReplayedItem, Review> executor) {
        this.constraints = new PlacementConstraints(
                topology, new ControlGroup("replay", 0), new PolicySet(), new PartitionBoard(1));
        this.decider = PlacementDecider.of(settings, constraints, population);
        this.customerDecider = new CustomerDecider(settings, constraints);
        this.prices = new RegionPrices(topology, settings.moveCostRoundTrips());
        this.timeToLiveMillis = timeToLive.toMillis();
        this.forecast = forecast;
        this.executor = executor;
    }

    void protect(NamedItems named) {
        constraints.protect(named);
    }

    void onRun(ReplayedItem item, AccessRun record, long nowMillis) {
        Instant now = Instant.ofEpochMilli(nowMillis);
        RunObservation run = AnalyzerObservations.of(record);
        ReplayedCustomer customer = item.customer;
        boolean mayMoveAsWhole = record.getCustomerHome() != null;
        if (mayMoveAsWhole
                && customer.placement == null
                && customerDecider.isWorthFollowing(customer.home, run.region())) {
            customer.placement = new CustomerPlacement(item.id.customerId(), customer.home, now);
        }
        Plan plan = planOf(item, now);
        plan.lastRunMillis = nowMillis;
        List<PlacementDecision> decisions = decider.onRun(plan.placement, run, now);
        RegionPrices own = pricesOf(plan);
        plan.book.observe(run, own, now).ifPresent(part -> population.learn(part, own));
        CustomerPlacement whole = customer.placement;
        if (mayMoveAsWhole && whole != null) {
            Review review = customerDecider.onRun(whole, plan.placement, run, decisions, customer, now);
            finish(plan, review, now);
            for (ItemId id : review.recalled()) {
                Plan other = Objects.requireNonNull(plans.get(id));
                finish(other, new Review(customerDecider.recall(other.placement, now), null), now);
            }
        } else {
            review(plan, decisions, now);
        }
    }

    void onScore(ReplayedItem item, MobilityScore record, long nowMillis) {
        Plan known = plans.get(item.id);
        if (known != null && confirmsResident(known.placement, record)) {
            return;
        }
        Instant now = Instant.ofEpochMilli(nowMillis);
        ScoreObservation published = AnalyzerObservations.of(record);
        ScoreObservation score = new ScoreObservation(
                published.windowEnd(),
                published.homeEpoch(),
                published.score(),
                forecast.apply(published.demand()),
                published.anomaly());
        Plan plan = planOf(item, now);
        review(plan, decider.onScore(plan.placement, score, now), now);
    }

    /** Returns whether a score only confirms that an item is used at its home. The job drops such scores too. */
    private static boolean confirmsResident(ItemPlacement placement, MobilityScore score) {
        return placement.isResident()
                && score.getForecasts().size() == 1
                && score.getForecasts()
                        .getFirst()
                        .getRegion()
                        .equals(placement.homeRegion().name());
    }

    /** Takes the end of a probation that no access has confirmed. */
    void onDropped(ReplayedItem item, Move move) {
        Plan plan = plans.get(item.id);
        if (plan != null) {
            MigrationOutcome dropped =
                    new MigrationOutcome(move.target(), MigrationOutcome.Kind.DROPPED, move.deadline());
            decider.onMigrationOutcome(plan.placement, dropped, move.deadline());
        }
    }

    /** @param benefitMillis what the move was expected to save */
    void onHomeChanged(ReplayedItem item, double benefitMillis, long nowMillis) {
        Plan plan = plans.get(item.id);
        if (plan != null) {
            Instant now = Instant.ofEpochMilli(nowMillis);
            RegionPrices own = pricesOf(plan);
            population.learn(plan.book.move(item.region, benefitMillis, plan.placement.demand(), own, now), own);
            decider.onHomeChanged(plan.placement, item.home, now);
        }
    }

    void onHomeChanged(ReplayedCustomer customer, long nowMillis) {
        CustomerPlacement whole = customer.placement;
        if (whole != null) {
            customerDecider.onHomeChanged(whole, customer.home, Instant.ofEpochMilli(nowMillis));
        }
    }

    /** Returns the time of the earliest timer, or {@code Long.MAX_VALUE} if there is none. */
    long nextTimerMillis() {
        return timers.isEmpty() ? NEVER : timers.element().millis();
    }

    /** Fires the earliest timer if it is due. */
    void fireTimerAt(long nowMillis) {
        if (nextTimerMillis() > nowMillis) {
            return;
        }
        Timer timer = timers.remove();
        Plan plan = timer.plan();
        if (plan.timerMillis != timer.millis()) {
            return;
        }
        plan.timerMillis = NEVER;
        if (plan.lastRunMillis + timeToLiveMillis <= nowMillis) {
            forget(plan.item);
        } else if (plan.tickMillis <= nowMillis) {
            Instant now = Instant.ofEpochMilli(nowMillis);
            review(plan, decider.onTick(plan.placement, now), now);
        } else {
            setTimer(plan);
        }
    }

    private Plan planOf(ReplayedItem item, Instant now) {
        return plans.computeIfAbsent(item.id, id -> {
            Plan plan = new Plan(item, now);
            item.customer.keys.put(id, plan.placement);
            return plan;
        });
    }

    private void forget(ReplayedItem item) {
        plans.remove(item.id);
        item.customer.keys.remove(item.id);
        if (item.customer.keys.isEmpty()) {
            item.customer.placement = null;
        }
    }

    /** A log does not show the size of an item, so that adds nothing to the price of a move. */
    private RegionPrices pricesOf(Plan plan) {
        return plan.placement.prices(prices, 0);
    }

    private void review(Plan plan, List<PlacementDecision> decisions, Instant now) {
        ReplayedCustomer customer = plan.item.customer;
        CustomerPlacement whole = customer.placement;
        finish(
                plan,
                whole == null || decisions.isEmpty()
                        ? new Review(decisions, null)
                        : customerDecider.review(whole, plan.placement, decisions, customer, now),
                now);
    }

    private void finish(Plan plan, Review review, Instant now) {
        executor.accept(plan.item, review);
        plan.tickMillis =
                decider.nextTick(plan.placement, now).map(Instant::toEpochMilli).orElse(NEVER);
        setTimer(plan);
    }

    private void setTimer(Plan plan) {
        long due = Math.min(plan.tickMillis, plan.lastRunMillis + timeToLiveMillis);
        if (due < plan.timerMillis) {
            plan.timerMillis = due;
            timers.add(new Timer(due, sequence++, plan));
        }
    }
}
