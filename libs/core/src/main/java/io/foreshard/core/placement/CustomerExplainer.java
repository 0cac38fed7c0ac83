package io.foreshard.core.placement;

import io.foreshard.core.ItemId;
import io.foreshard.core.Region;
import io.foreshard.core.placement.PlacementExplanation.Cause;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Explains why a customer does not follow its demand as a whole. It checks the conditions of {@link CustomerDecider} with that class's figures, and names first
 * what more accesses cannot overcome. It changes nothing. Not thread-safe.
 */
public final class CustomerExplainer {

    private static final String NO_DEMAND = "no other region is waiting for the keys at its home";

    private final PlacementSettings settings;
    private final PlacementConstraints constraints;
    private final DecisionGate gate;
    private final CustomerDecider decider;

    public CustomerExplainer(PlacementSettings settings, PlacementConstraints constraints) {
        this.settings = settings;
        this.constraints = constraints;
        this.gate = new DecisionGate(settings, constraints);
        this.decider = new CustomerDecider(settings, constraints);
    }

    public double scoreThreshold(ItemId whole) {
        return gate.scoreThreshold(whole);
    }

    /**
     * @param whole the customer's item {@link ItemId#WHOLE_CUSTOMER}
     * @param customer null until one of its keys is used from afar
     * @param now event time
     */
    public CustomerExplanation of(ItemId whole, @Nullable CustomerPlacement customer, CustomerKeys keys, Instant now) {
        if (settings.rules() != PlacementSettings.Rules.ADAPTIVE) {
            return CustomerExplanation.of(Cause.SINGLE_ITEMS, null, "the planner's rules move only single items");
        }
        Optional<String> refusal = constraints.refusalOf(whole);
        if (refusal.isPresent()) {
            Cause cause = constraints.isInControlGroup(whole) ? Cause.CONTROL_GROUP : Cause.POLICY;
            return CustomerExplanation.of(cause, null, refusal.get());
        }
        if (customer == null
                || constraints.topology().regionOf(customer.home.partition()).isEmpty()) {
            return withoutDemand(NO_DEMAND);
        }
        long nowMillis = customer.timeAt(now);
        Optional<Region> pending = customer.moves.pendingTarget(nowMillis);
        if (pending.isPresent()) {
            return ending(
                    Cause.MOVING, pending.get(), "the planner has asked for the move", customer.moves.pendingUntil());
        }
        return customer.shift
                .leader(nowMillis)
                .map(target -> towards(customer, target, keys, nowMillis))
                .orElseGet(() -> withoutLeader(customer));
    }

    /** The accesses from a region that a policy forbids are not counted, so such a region may well be waiting. */
    private CustomerExplanation withoutLeader(CustomerPlacement customer) {
        Region home = constraints.topology().regionOf(customer.home.partition()).orElseThrow();
        List<Region> others = constraints.topology().regions().stream()
                .filter(region -> !region.equals(home))
                .toList();
        List<String> refusals = others.stream()
                .flatMap(region -> constraints.refusalOfHome(customer.id, region).stream())
                .toList();
        if (refusals.isEmpty()) {
            return withoutDemand(NO_DEMAND);
        }
        String refused = refusals.stream().distinct().collect(Collectors.joining(", and "));
        return refusals.size() == others.size()
                ? CustomerExplanation.of(Cause.POLICY, null, refused)
                : withoutDemand(refused + ", and " + NO_DEMAND);
    }

    private static CustomerExplanation withoutDemand(String reason) {
        String outlook = "That changes when another region uses at least " + DemandShift.MIN_KEYS
                + " of them within " + Duration.ofMillis(DemandShift.MAX_MILLIS).toMinutes()
                + " minutes, or is expected to use most of them.";
        return new CustomerExplanation(Cause.NO_DEMAND, null, reason, outlook, null);
    }

    private CustomerExplanation towards(CustomerPlacement customer, Region target, CustomerKeys keys, long nowMillis) {
        return refusal(customer, target)
                .or(() -> cooldown(customer, target, nowMillis))
                .or(() -> busyElsewhere(customer.shift, target, keys))
                .or(() -> tooFewKeys(customer.shift, target))
                .or(() -> tooExpensive(customer, target, keys))
                .or(() -> customer.damping
                        .obstacle(target, nowMillis)
                        .map(damped -> CustomerExplanation.of(damped.cause(), target, damped.text())))
                .or(() -> lowScore(customer, target))
                .or(() -> census(customer, target, new KeyCensus(keys.sample()), nowMillis))
                .orElseGet(() -> new CustomerExplanation(
                        Cause.DUE,
                        target,
                        "its demand has changed its region",
                        "The planner asks for the move when " + target + " next waits for one of its keys.",
                        null));
    }

    private Optional<CustomerExplanation> refusal(CustomerPlacement customer, Region target) {
        Cause cause = constraints.refusalOfHome(customer.id, target).isPresent() ? Cause.POLICY : Cause.NO_ROOM;
        return constraints.refusalOfMove(customer.id, target).map(why -> CustomerExplanation.of(cause, target, why));
    }

    private static Optional<CustomerExplanation> cooldown(CustomerPlacement customer, Region target, long nowMillis) {
        long until = customer.moves.coolUntil();
        if (nowMillis >= until) {
            return Optional.empty();
        }
        boolean failed = customer.moves.hasFailed();
        String why = failed
                ? "its last move was refused or aborted, and the next attempt waits"
                : "it cools down after its last move";
        return Optional.of(ending(
                failed ? Cause.RETRY : Cause.COOLDOWN, target, why + " until " + Instant.ofEpochMilli(until), until));
    }

    private static CustomerExplanation ending(Cause cause, Region target, String reason, long untilMillis) {
        return new CustomerExplanation(cause, target, reason, cause.outlook(), Instant.ofEpochMilli(untilMillis));
    }

    /** More accesses from the target cannot help if it would have to wait for more keys than there are. */
    private static Optional<CustomerExplanation> busyElsewhere(DemandShift shift, Region target, CustomerKeys keys) {
        if (shift.keysOfOthers(target) == 0 || shift.neededKeys(target) <= keys.count()) {
            return Optional.empty();
        }
        String reason = "other regions are using about " + shift.keysOfOthers(target) + " of its " + keys.count()
                + " keys too, so each key moves alone, to where it is used";
        return Optional.of(new CustomerExplanation(
                Cause.SINGLE_ITEMS, target, reason, "That changes when the other regions fall silent.", null));
    }

    private static Optional<CustomerExplanation> tooFewKeys(DemandShift shift, Region target) {
        if (shift.hasWon(target)) {
            return Optional.empty();
        }
        String reason = target + " has waited for " + shift.awaitedKeys(target)
                + " of its keys, while other regions have used " + shift.keysOfOthers(target);
        String outlook = shift.awaitedKeys(target) < shift.neededKeys(target)
                ? "That changes at " + shift.neededKeys(target)
                        + " keys, and each further key of the other regions adds " + DemandShift.ODDS + " to that."
                : "That changes when its accesses have lasted "
                        + Duration.ofMillis(DemandShift.MIN_MILLIS).toSeconds() + " seconds.";
        return Optional.of(new CustomerExplanation(Cause.PATIENCE, target, reason, outlook, null));
    }

    private Optional<CustomerExplanation> tooExpensive(CustomerPlacement customer, Region target, CustomerKeys keys) {
        double waited = customer.shift.waitedRoundTrips(target);
        double price = decider.price(customer, keys);
        if (waited > price) {
            return Optional.empty();
        }
        String reason = "a move of its size costs " + Math.round(price) + " round trips, and " + target
                + " has waited for " + Math.round(waited);
        String outlook = "That changes when the waiting exceeds that price, which grows with planner.moveCostPerMiB.";
        return Optional.of(new CustomerExplanation(Cause.BENEFIT, target, reason, outlook, null));
    }

    private Optional<CustomerExplanation> lowScore(CustomerPlacement customer, Region target) {
        double score = decider.score(customer, target, customer.shift.awaitedKeys(target));
        double threshold = gate.scoreThreshold(customer.id);
        String reason =
                "the mobility score " + Numbers.format(score) + " is below the threshold " + Numbers.format(threshold);
        return score < threshold ? Optional.of(CustomerExplanation.of(Cause.SCORE, target, reason)) : Optional.empty();
    }

    private Optional<CustomerExplanation> census(
            CustomerPlacement customer, Region target, KeyCensus census, long nowMillis) {
        Region home = constraints.topology().regionOf(customer.home.partition()).orElseThrow();
        if (census.isSplit(home, target, customer.shift.startMillis())) {
            String reason = home + " and " + target + " each use keys of their own, so those move alone";
            String outlook = "That changes when " + target + " has over " + DemandShift.ODDS + " times as many keys as "
                    + home + ".";
            return Optional.of(new CustomerExplanation(Cause.SINGLE_ITEMS, target, reason, outlook, null));
        }
        String reason = "regions take short turns at its keys, so those move alone";
        String outlook = "That changes when less than an eighth of its keys have had such turns within a day.";
        return census.isShared(nowMillis)
                ? Optional.of(new CustomerExplanation(Cause.SINGLE_ITEMS, target, reason, outlook, null))
                : Optional.empty();
    }
}
