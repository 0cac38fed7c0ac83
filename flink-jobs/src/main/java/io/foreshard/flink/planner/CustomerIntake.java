package io.foreshard.flink.planner;

import io.foreshard.analysis.AnalyzerObservations;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.Region;
import io.foreshard.core.Topology;
import io.foreshard.core.placement.CustomerDecider;
import io.foreshard.core.placement.CustomerDecider.Review;
import io.foreshard.core.placement.CustomerKeys;
import io.foreshard.core.placement.CustomerPlacement;
import io.foreshard.core.placement.ItemPlacement;
import io.foreshard.core.placement.PlacementDecision;
import io.foreshard.schemas.AccessRun;
import io.foreshard.schemas.MigrationEvent;
import io.foreshard.schemas.MigrationState;
import io.foreshard.schemas.moves.OutcomeRules;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.apache.flink.util.FlinkRuntimeException;

/** Applies records to the customer at hand as a whole, and lets it review the decisions about its keys. Its state is in {@link CustomerItems}. */
record CustomerIntake(Topology topology, CustomerDecider decider, CustomerItems items) implements CustomerKeys {

    /** Takes the customer's home from a run, and the progress of its move from an event. Call it before the record's item takes it. */
    void take(PlannerRecord record, Instant now) throws Exception {
        if (record.value() instanceof AccessRun run) {
            Optional<Home> home = Observations.customerHome(run);
            if (home.isPresent()) {
                takeHome(run, home.get(), now);
            }
        } else if (record.value() instanceof MigrationEvent event
                && event.getItemId().equals(ItemId.WHOLE_CUSTOMER)) {
            Optional<CustomerPlacement> customer = items.customer();
            if (customer.isPresent()) {
                takeEvent(customer.get(), event, record.home(), now);
            }
        }
    }

    private void takeHome(AccessRun run, Home home, Instant now) throws Exception {
        Optional<CustomerPlacement> known = items.customer();
        if (known.isPresent() && !known.get().home().equals(home)) {
            decider.onHomeChanged(known.get(), home, now);
            items.put(known.get());
        } else if (known.isEmpty() && items.size() > 0 && decider.isWorthFollowing(home, new Region(run.getRegion()))) {
            items.put(new CustomerPlacement(run.getCustomerId(), home, now));
        }
    }

    private void takeEvent(CustomerPlacement customer, MigrationEvent event, Optional<Home> home, Instant now)
            throws Exception {
        if (event.getState() == MigrationState.COMMITTED && event.getBytes() > 0) {
            decider.onCopied(customer, event.getBytes());
        }
        // An event may be repeated long after its home was replaced.
        home.filter(named -> named.epoch() > customer.home().epoch())
                .ifPresent(named -> decider.onHomeChanged(customer, named, now));
        if (OutcomeRules.endsWithoutMove(event) && customer.waitsFor(event.getMigrationId())) {
            decider.onFailure(customer, now);
        }
        items.put(customer);
    }

    /** Returns the region of the home that a record names, if the customer's planned move brings the item there. */
    Optional<Region> carriedTo(PlannedItem item, PlannerRecord record) throws Exception {
        Home known = item.placement().home();
        Optional<Home> named = record.home().filter(home -> home.epoch() > known.epoch());
        boolean carried = named.isPresent()
                && items.customer()
                        .filter(customer ->
                                customer.carries(known.partition(), named.get().partition()))
                        .isPresent();
        return carried ? topology.regionOf(named.get().partition()) : Optional.empty();
    }

    /** Returns whether an item that has lost its entry in the shard map may live on at the customer's home. If it has ended instead, the analyzer reports that. */
    boolean gathers(PlannedItem item) throws Exception {
        Home home = item.placement().home();
        return items.customer()
                .filter(customer -> customer.gathers(home.partition()))
                .isPresent();
    }

    /** Reviews the decisions that a run has caused for an item, and requests the customer's move if it is due. */
    Review reviewRun(
            PlannedItem item, AccessRun run, List<PlacementDecision> decisions, Instant now, DecisionEmitter emitter)
            throws Exception {
        Optional<CustomerPlacement> customer = movable(item, emitter);
        if (customer.isEmpty() || run.getCustomerHome() == null) {
            return review(item, decisions, now, emitter);
        }
        Review review =
                decider.onRun(customer.get(), item.placement(), AnalyzerObservations.of(run), decisions, this, now);
        return finish(customer.get(), review, emitter);
    }

    /** Does the same for the decisions that a score or a tick has caused. */
    Review review(PlannedItem item, List<PlacementDecision> decisions, Instant now, DecisionEmitter emitter)
            throws Exception {
        Optional<CustomerPlacement> customer = decisions.isEmpty() ? Optional.empty() : movable(item, emitter);
        return customer.isEmpty()
                ? new Review(decisions, null)
                : finish(
                        customer.get(),
                        decider.review(customer.get(), item.placement(), decisions, this, now),
                        emitter);
    }

    private Optional<CustomerPlacement> movable(PlannedItem item, DecisionEmitter emitter) throws Exception {
        ItemId whole = new ItemId(item.placement().item().customerId(), ItemId.WHOLE_CUSTOMER);
        return emitter.mayRequest(whole) ? items.customer() : Optional.empty();
    }

    private Review finish(CustomerPlacement customer, Review review, DecisionEmitter emitter) throws Exception {
        review.ofCustomer().ifPresent(move -> emitter.request(customer, move));
        items.put(customer);
        return review;
    }

    @Override
    public int count() {
        try {
            return items.size();
        } catch (Exception e) {
            throw new FlinkRuntimeException("the number of a customer's items cannot be read", e);
        }
    }

    @Override
    public List<ItemPlacement> sample() {
        try {
            return items.any(MAX_SAMPLE).stream().map(PlannedItem::placement).toList();
        } catch (Exception e) {
            throw new FlinkRuntimeException("a customer's items cannot be read", e);
        }
    }
}
