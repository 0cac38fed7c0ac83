package io.foreshard.core.placement;

import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.Region;
import io.foreshard.core.Topology;
import io.foreshard.core.migration.Verdict;
import io.foreshard.core.mobility.MobilityScore;
import io.foreshard.core.placement.PlacementDecision.Move;
import io.foreshard.core.placement.observations.RunObservation;
import io.foreshard.core.placement.prices.RegionPrices;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a customer moves as a whole. It reviews what the {@link PlacementDecider} has decided for one of the customer's keys, and drops a move of that
 * key which the customer's move makes needless.
 *
 * <p>A customer moves if its demand has changed its region ({@link DemandShift}), or if most of its keys are forecast there ({@link KeyCensus}). Only the
 * adaptive policy moves customers. Times are event time. Deterministic, and not thread-safe.
 */
public final class CustomerDecider {

    /** The size of a key that no move has measured. */
    private static final long ASSUMED_KEY_BYTES = 1024;

    private static final double BYTES_PER_MIB = 1 << 20;
    private static final long HOUR_MILLIS = Duration.ofHours(1).toMillis();
    private static final long CENSUS_INTERVAL_MILLIS = 30_000;

    /** The keys learn their new home from the analyzer, a little after the customer. A key whose move was dropped is also looked at again after this time. */
    private static final long HANDOVER_MILLIS = 10_000;

    private final DecisionGate gate;
    private final PlacementSettings settings;
    private final Topology topology;
    private final RegionPrices prices;

    /**
     * @param ofKey the decisions about the key that still stand
     * @param ofCustomerOrNull the move of the item {@link ItemId#WHOLE_CUSTOMER}
     * @param recalled other keys, each of which the caller passes to {@link #recall}
     */
    public record Review(
            List<PlacementDecision> ofKey, @Nullable Move ofCustomerOrNull, List<ItemId> recalled) {

        public Review(List<PlacementDecision> ofKey, @Nullable Move ofCustomerOrNull) {
            this(ofKey, ofCustomerOrNull, List.of());
        }

        public Optional<Move> ofCustomer() {
            return Optional.ofNullable(ofCustomerOrNull);
        }
    }

    /** @param roundTrips the mean round trips that the move is expected to save */
    private record Evidence(
            Region target,
            long keys,
            double roundTrips,
            @Nullable Instant arrivalOrNull,
            String text) {}

    public CustomerDecider(PlacementSettings settings, PlacementConstraints constraints) {
        this.gate = new DecisionGate(settings, constraints);
        this.settings = settings;
        this.topology = constraints.topology();
        this.prices = new RegionPrices(topology, settings.moveCostRoundTrips());
    }

    /** Returns whether a run from this region is a reason to begin a {@link CustomerPlacement} for a customer with this home. */
    public boolean isWorthFollowing(Home home, Region from) {
        return settings.rules() == PlacementSettings.Rules.ADAPTIVE
                && topology.regionOf(home.partition())
                        .filter(region -> !region.equals(from))
                        .isPresent();
    }

    /** Takes a run that the key has taken in already, with the decisions that it has caused there. */
    public Review onRun(
            CustomerPlacement customer,
            ItemPlacement key,
            RunObservation run,
            List<PlacementDecision> decisions,
            CustomerKeys keys,
            Instant now) {
        long nowMillis = customer.advance(now);
        Region target = run.region();
        boolean waits = book(customer, key, run, nowMillis);
        boolean hasWon = waits && hasWaitedEnough(customer, target, keys, nowMillis);
        if (!hasWon && !(waits && isBackWhileHomeWorks(customer, target, nowMillis))) {
            return review(customer, key, decisions, keys, now);
        }
        KeyCensus census = census(customer, keys, nowMillis);
        Region home = homeRegion(customer);
        long sinceMillis = customer.shift.startMillis();
        boolean hasOffices = hasWon ? census.isSplit(home, target, sinceMillis) : census.isOtherOffice(home, target);
        boolean isShared = census.isShared(nowMillis);
        Move move = hasWon && !hasOffices && !isShared
                ? followDemand(customer, target, keys, nowMillis).orElse(null)
                : null;
        List<ItemId> recalled = census.lastUsedBy(target, sinceMillis).stream()
                .filter(other -> hasOffices && !isShared && isAtHome(customer, other))
                .map(ItemPlacement::item)
                .filter(other -> !other.equals(key.item()))
                .toList();
        return new Review(withoutCarried(customer, key, decisions, nowMillis), move, recalled);
    }

    /** Returns whether the region that the planner took the customer from is waiting again, and cannot win because the new home is busy too. */
    private boolean isBackWhileHomeWorks(CustomerPlacement customer, Region target, long nowMillis) {
        CustomerPlacement.Route route = customer.route;
        return route != null
                && route.target().equals(customer.home.partition())
                && topology.regionOf(route.source()).equals(Optional.of(target))
                && topology.regionOf(route.target()).isPresent()
                && nowMillis >= customer.nextCensusMillis
                && customer.shift.awaitedKeys(target) >= DemandShift.MIN_KEYS
                && customer.shift.keysOfOthers(target) >= KeyCensus.FEW_KEYS;
    }

    /**
     * Brings a key back to the region that has last worked with it. That office was silent while the customer followed another one, and is now waiting for its
     * other keys. If the key's leading rule has it there, it would move at its next access anyway, so moving now saves that wait.
     */
    public List<PlacementDecision> recall(ItemPlacement key, Instant now) {
        long nowMillis = now.toEpochMilli();
        Region target = key.regions.region(key.run.region());
        RegionPrices own = key.prices(prices, settings.moveCostPerMiB());

        double score = MobilityScore.ofRun(topology.remoteness(key.homeRegion(), target), key.run.length());
        boolean isHeldBack = key.pendingTarget(now).isPresent()
                || gate.obstacle(key, target, now).isPresent()
                || key.damping.obstacle(target, nowMillis).isPresent()
                || gate.obstacleOfScore(key, score).isPresent();
        if (isHeldBack
                || !key.run.comesFrom(key.virtual.track(key.virtual.leader()).place())) {
            return List.of();
        }
        Instant deadline = now.plus(settings.requestDeadline());
        key.moves.begin(target, nowMillis, deadline.toEpochMilli());
        key.virtual.holdBack();
        double benefitMillis = own.access(target, key.homeRegion()) * own.unitMillis();
        return List.of(new Move(
                key.item(),
                key.home(),
                key.homeRegion(),
                target,
                Verdict.CONFIDENT,
                /* confirms= */ false,
                MoveTrigger.RUN,
                null,
                deadline,
                score,
                gate.scoreThreshold(key),
                null,
                new ExpectedBenefit(benefitMillis, benefitMillis, benefitMillis),
                target + " has used it last, and is waiting for the customer's other keys that it has used; benefit "
                        + Numbers.format(benefitMillis) + " ms"));
    }

    /** Takes the decisions that a score or a tick has caused for a key. */
    public Review review(
            CustomerPlacement customer,
            ItemPlacement key,
            List<PlacementDecision> decisions,
            CustomerKeys keys,
            Instant now) {
        long nowMillis = customer.advance(now);
        Move ofCustomer = null;
        for (PlacementDecision decision : decisions) {
            if (decision instanceof Move move && move.verdict() == Verdict.CONFIDENT && isAtHome(customer, key)) {
                ofCustomer = move.predictedArrival()
                        .flatMap(arrival -> followForecast(customer, move.target(), arrival, keys, nowMillis))
                        .orElse(null);
            }
        }
        return new Review(withoutCarried(customer, key, decisions, nowMillis), ofCustomer);
    }

    /**
     * Takes the customer's home from a run or from the end of a migration. An older epoch is ignored for an hour. If runs still name it then, the customer has
     * been forgotten and created again.
     */
    public void onHomeChanged(CustomerPlacement customer, Home home, Instant now) {
        long nowMillis = customer.advance(now);
        boolean isNews = home.epoch() > customer.home.epoch()
                || (!home.equals(customer.home) && nowMillis - customer.homeMillis > HOUR_MILLIS);
        Optional<Region> region = topology.regionOf(home.partition());
        if (!isNews || region.isEmpty()) {
            return;
        }
        if (!region.equals(topology.regionOf(customer.home.partition()))) {
            long tookMillis =
                    customer.moves.millisUnderWay(region.get(), nowMillis).orElse(0);
            customer.damping.moved(nowMillis - tookMillis, nowMillis);
        }
        if (!customer.carries(customer.home.partition(), home.partition())) {
            customer.route = null;
        }
        customer.home = home;
        customer.homeMillis = nowMillis;
        customer.nextCensusMillis = PlacementTime.NEVER;
        customer.shift.clear();
        customer.moves.succeed(nowMillis + gate.cooldown(customer.id).toMillis());
    }

    /** A move of the customer has copied this many bytes, which shows what the next one costs. */
    public void onCopied(CustomerPlacement customer, long bytes) {
        customer.copiedBytes = bytes;
    }

    /** The move that was requested has ended, and has left the customer at its home. Its keys move alone until the next attempt. */
    public void onFailure(CustomerPlacement customer, Instant now) {
        customer.route = null;
        customer.moves.fail(customer.advance(now), gate.cooldown(customer.id).toMillis());
    }

    /** Returns whether the run has waited for the customer's home. Reads that a copy answers are no demand, here as for a key. */
    private boolean book(CustomerPlacement customer, ItemPlacement key, RunObservation run, long nowMillis) {
        Region region = run.region();
        long accessMillis = run.lastAccess().toEpochMilli();
        if (key.run.lastMillis() != accessMillis || key.run.endsWithSingleRead() || key.need.onlyReads(region)) {
            return false;
        }
        customer.damping.book(region, 1, accessMillis, accessMillis, nowMillis);
        boolean waits = isAtHome(customer, key)
                && !region.equals(key.homeRegion())
                && key.need.obstacle(region).isEmpty()
                && gate.constraints().refusalOfHome(key.item(), region).isEmpty();
        if (waits) {
            double roundTrips = prices.access(region, key.homeRegion()) * run.roundTripsPerAccess();
            customer.shift.bookRemote(key.item().itemId(), region, roundTrips, accessMillis);
        } else {
            customer.shift.bookOther(key.item().itemId(), region, accessMillis);
        }
        return waits;
    }

    /** Records without an item, and the rows of a table group, have decisions of their own, and say nothing about the keys. */
    private boolean isAtHome(CustomerPlacement customer, ItemPlacement key) {
        return key.home().partition().equals(customer.home.partition())
                && !key.item().equals(customer.id)
                && !topology.isTableGroup(key.item());
    }

    /** The customer moves once staying has cost more than the move would have, which is at most twice as expensive as knowing the future. */
    private boolean hasWaitedEnough(CustomerPlacement customer, Region target, CustomerKeys keys, long nowMillis) {
        DemandShift shift = customer.shift;
        return shift.hasWon(target)
                && shift.waitedRoundTrips(target) > price(customer, keys)
                && mayMove(customer, target, shift.awaitedKeys(target), nowMillis);
    }

    private Optional<Move> followDemand(CustomerPlacement customer, Region target, CustomerKeys keys, long nowMillis) {
        DemandShift shift = customer.shift;
        String text = "the customer's demand has changed its region: " + target + " has waited for "
                + shift.awaitedKeys(target) + " of its keys, while other regions have used "
                + shift.keysOfOthers(target);
        double saved =
                Math.max(shift.waitedRoundTrips(target), keys.count() * prices.access(target, homeRegion(customer)));
        return move(customer, new Evidence(target, shift.awaitedKeys(target), saved, null, text), keys, nowMillis);
    }

    private Optional<Move> followForecast(
            CustomerPlacement customer, Region target, Instant arrival, CustomerKeys keys, long nowMillis) {
        if (!mayMove(customer, target, keys.count(), nowMillis)) {
            return Optional.empty();
        }
        KeyCensus census = census(customer, keys, nowMillis);
        long expected = census.expectedAt(target, nowMillis, arrival.toEpochMilli() + HOUR_MILLIS);
        if (expected < CustomerKeys.MIN_COUNT) {
            return Optional.empty();
        }
        long ofAll = expected * keys.count() / census.keys().size();
        double saved = ofAll * prices.access(target, homeRegion(customer));
        String text = "accesses from " + target + " to " + ofAll + " of the customer's keys are expected at " + arrival;
        return move(customer, new Evidence(target, ofAll, saved, arrival, text), keys, nowMillis);
    }

    private boolean mayMove(CustomerPlacement customer, Region target, long keys, long nowMillis) {
        return settings.rules() == PlacementSettings.Rules.ADAPTIVE
                && !customer.isMoving()
                && nowMillis >= Math.max(customer.moves.coolUntil(), customer.nextCensusMillis)
                && topology.regionOf(customer.home.partition()).isPresent()
                && gate.constraints().refusalOfMove(customer.id, target).isEmpty()
                && customer.damping.obstacle(target, nowMillis).isEmpty()
                && score(customer, target, keys) >= gate.scoreThreshold(customer.id);
    }

    private static KeyCensus census(CustomerPlacement customer, CustomerKeys keys, long nowMillis) {
        customer.nextCensusMillis = nowMillis + CENSUS_INTERVAL_MILLIS;
        return new KeyCensus(keys.sample());
    }

    private Optional<Move> move(CustomerPlacement customer, Evidence evidence, CustomerKeys keys, long nowMillis) {
        Region target = evidence.target();
        double benefitMillis = (evidence.roundTrips() - price(customer, keys)) * prices.meanRoundTripMillis();
        if (benefitMillis <= 0) {
            return Optional.empty();
        }
        Instant arrival = evidence.arrivalOrNull();
        Instant deadline =
                (arrival == null ? Instant.ofEpochMilli(nowMillis) : arrival).plus(settings.requestDeadline());
        PartitionId partition =
                gate.constraints().partitionFor(customer.id, target).orElseThrow();
        customer.route = new CustomerPlacement.Route(customer.home.partition(), partition);
        customer.moves.begin(target, nowMillis, deadline.toEpochMilli());
        return Optional.of(new Move(
                customer.id,
                customer.home,
                homeRegion(customer),
                target,
                Verdict.CONFIDENT,
                /* confirms= */ false,
                arrival == null ? MoveTrigger.RUN : MoveTrigger.FORECAST,
                arrival,
                deadline,
                score(customer, target, evidence.keys()),
                gate.scoreThreshold(customer.id),
                null,
                new ExpectedBenefit(benefitMillis, benefitMillis, benefitMillis),
                evidence.text() + "; benefit " + Numbers.format(benefitMillis) + " ms"));
    }

    private List<PlacementDecision> withoutCarried(
            CustomerPlacement customer, ItemPlacement key, List<PlacementDecision> decisions, long nowMillis) {
        CustomerPlacement.Route route = customer.route;
        if (route == null || !(customer.isMoving() || nowMillis - customer.homeMillis < HANDOVER_MILLIS)) {
            return decisions;
        }
        List<PlacementDecision> standing = new ArrayList<>();
        for (PlacementDecision decision : decisions) {
            if (decision instanceof Move move
                    && move.source().partition().equals(route.source())
                    && topology.regionOf(route.target()).equals(Optional.of(move.target()))) {
                key.withdrawMove();
                key.lookAgainAt(nowMillis + HANDOVER_MILLIS);
            } else {
                standing.add(decision);
            }
        }
        return standing;
    }

    /** Returns what the move costs, in mean round trips. */
    double price(CustomerPlacement customer, CustomerKeys keys) {
        long bytes = customer.copiedBytes > 0 ? customer.copiedBytes : keys.count() * ASSUMED_KEY_BYTES;
        return settings.moveCostRoundTrips() + settings.moveCostPerMiB() * bytes / BYTES_PER_MIB;
    }

    /** A customer has no published score. For the threshold, it gets that of a run with one access per key. */
    double score(CustomerPlacement customer, Region target, long keys) {
        return MobilityScore.ofRun(topology.remoteness(homeRegion(customer), target), keys);
    }

    private Region homeRegion(CustomerPlacement customer) {
        return topology.regionOf(customer.home.partition()).orElseThrow();
    }
}
