package io.foreshard.flink.planner;

import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.Region;
import io.foreshard.core.placement.CustomerExplainer;
import io.foreshard.core.placement.CustomerExplanation;
import io.foreshard.core.placement.CustomerPlacement;
import io.foreshard.core.placement.ItemPlacement;
import io.foreshard.core.placement.PlacementExplainer;
import io.foreshard.core.placement.PlacementExplanation;
import io.foreshard.core.placement.PlacementExplanation.Cause;
import io.foreshard.core.placement.PlacementSettings;
import io.foreshard.schemas.ItemStanding;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Turns what the planner would do with an item into a part of a report. */
record PlacementReports(
        PlacementExplainer explainer,
        CustomerExplainer customerExplainer,
        PlacementSettings.Rules rules,
        PlacementConstraintsState demands) {

    private static final String CATCHING_UP =
            "the planner is still working off old records, and moves nothing meanwhile";

    /** @param mode whether the planner's decisions take effect at present */
    ItemStanding of(PlannedItem item, DecisionEmitter.Mode mode, long eventMillis) {
        ItemPlacement placement = item.placement();
        PlacementExplanation explanation = explanationOf(item, mode, eventMillis);
        Region wanted = explanation.wanted();
        Instant until = explanation.until();
        return ItemStanding.newBuilder()
                .setItemId(placement.item().itemId())
                .setHomePartition(placement.home().partition().name())
                .setHomeRegion(placement.homeRegion().name())
                .setMovedAt(item.movedAtMillis().orElse(null))
                .setScore(explanation.score())
                .setScoreThreshold(explanation.threshold())
                .setCause(explanation.cause().name())
                .setWantedRegion(wanted == null ? null : wanted.name())
                .setReason(explanation.reason())
                .setOutlook(explanation.cause().outlook())
                .setUntil(until == null ? null : until.toEpochMilli())
                .build();
    }

    /**
     * Reports the customer as a whole, which has no published score.
     *
     * @param latest the item that was used last; its home is reported until the planner follows that of the customer
     */
    ItemStanding ofCustomer(CustomerIntake customers, PlannedItem latest, DecisionEmitter.Mode mode, long eventMillis)
            throws Exception {
        ItemId whole = new ItemId(latest.placement().item().customerId(), ItemId.WHOLE_CUSTOMER);
        Optional<CustomerPlacement> customer = customers.items().customer();
        CustomerExplanation explanation = restriction(whole, mode)
                .orElseGet(() ->
                        customerExplainer.of(whole, customer.orElse(null), customers, latest.timeAt(eventMillis)));
        Home home =
                customer.map(CustomerPlacement::home).orElse(latest.placement().home());
        Region wanted = explanation.wanted();
        Instant until = explanation.until();
        return ItemStanding.newBuilder()
                .setItemId(whole.itemId())
                .setHomePartition(home.partition().name())
                .setHomeRegion(customers
                        .topology()
                        .regionOf(home.partition())
                        .map(Region::name)
                        .orElse(""))
                .setScore(0)
                .setScoreThreshold(customerExplainer.scoreThreshold(whole))
                .setCause(explanation.cause().name())
                .setWantedRegion(wanted == null ? null : wanted.name())
                .setReason(explanation.reason())
                .setOutlook(explanation.outlook())
                .setUntil(until == null ? null : until.toEpochMilli())
                .build();
    }

    /** The planner does not count the demand of a customer whose move it may not request, so it has no figures then. */
    private Optional<CustomerExplanation> restriction(ItemId whole, DecisionEmitter.Mode mode) {
        return switch (mode) {
            case LEARN -> Optional.of(CustomerExplanation.of(Cause.CATCHING_UP, null, CATCHING_UP));
            case ADVISE ->
                Optional.of(CustomerExplanation.of(
                        Cause.ADVISING, null, "the planner only advises, and does that for single items"));
            case ACT ->
                Optional.of(demands.unfollowedGroupsOf(whole))
                        .filter(groups -> !groups.isEmpty())
                        .map(groups -> CustomerExplanation.of(Cause.UNFOLLOWED, null, unfollowed(groups)));
        };
    }

    private static String unfollowed(List<String> groups) {
        return "no application follows the table group " + String.join(" or ", groups) + " yet";
    }

    private PlacementExplanation explanationOf(PlannedItem item, DecisionEmitter.Mode mode, long eventMillis) {
        PlacementExplanation explanation = explainer.of(item.placement(), item.timeAt(eventMillis));
        boolean isDue = explanation.cause() == Cause.DUE;
        if (mode == DecisionEmitter.Mode.LEARN) {
            return isDue ? explanation.overruledBy(Cause.CATCHING_UP, CATCHING_UP) : explanation;
        }
        List<String> unfollowed = demands.unfollowedGroupsOf(item.placement().item());
        if (mode == DecisionEmitter.Mode.ACT && unfollowed.isEmpty()) {
            return explanation;
        }
        Cause cause = mode == DecisionEmitter.Mode.ADVISE ? Cause.ADVISING : Cause.UNFOLLOWED;
        String why = cause == Cause.ADVISING ? "it only advises" : unfollowed(unfollowed);
        if (isDue) {
            return explanation.overruledBy(cause, "the planner would move it, but " + why);
        }
        // The rule that follows the last access decides only when a run comes, so asking it again does not show what it
        // has advised.
        if (rules != PlacementSettings.Rules.FOLLOW_LAST || explanation.cause() != Cause.NO_DEMAND) {
            return explanation;
        }
        String reason = "the planner would have moved it, but " + why;
        return item.advisedTarget()
                .map(target -> new PlacementExplanation(
                        cause, target, reason, null, explanation.score(), explanation.threshold()))
                .orElse(explanation);
    }
}
