package io.foreshard.operations.explain;

import io.foreshard.controlplane.controls.ControlEntry;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.TimeScale;
import io.foreshard.core.migration.MigrationState;
import io.foreshard.core.policy.OperatorPolicy;
import io.foreshard.operations.Words;
import io.foreshard.operations.actions.Controls;
import io.foreshard.operations.explain.Explanation.Stay;
import io.foreshard.operations.moves.MovesUnderWay;
import io.foreshard.schemas.ItemStanding;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Says why an item or a whole customer stays, and what would change that. The planner knows its figures, and this class adds the option or the command, which
 * depend on the policies and the item's name. It asks no server. Immutable.
 *
 * @param policy the one that counts for the item
 */
record StayExplainer(MovesUnderWay underWay, JobReports reports, ItemId item, Optional<OperatorPolicy> policy) {

    private static final String ITEM = "It";
    private static final String CUSTOMER = "The customer as a whole";

    /** What rules out every move comes first, because the planner's reason would suggest that more accesses help. */
    Optional<Stay> ofItem(ItemFacts facts, List<String> regions, Optional<ItemStanding> standing) {
        if (facts.isMoving()) {
            boolean beforeFreeze = facts.migration()
                    .filter(record -> record.state().compareTo(MigrationState.FROZEN) < 0)
                    .isPresent();
            return beforeFreeze ? stopped(ITEM, regions) : Optional.empty();
        }
        if (!facts.mayExist()) {
            return Optional.of(
                    stay(ITEM, "NO_DATA", "it was never written, or has been deleted", "A write creates it."));
        }
        return ruledOut(ITEM, facts, regions)
                .or(() -> standing.map(known -> movesWithCustomer(known) ? withCustomer() : planned(ITEM, known)))
                .or(() -> Optional.of(withoutStanding()));
    }

    /** Returns empty if nothing stops the customer and the planner has not answered. */
    Optional<Stay> ofCustomer(ItemFacts facts, boolean moving, List<String> regions, Optional<ItemStanding> standing) {
        return moving
                ? stopped(CUSTOMER, regions)
                : ruledOut(CUSTOMER, facts, regions)
                        .or(() -> standing.map(known -> planned(CUSTOMER, known)))
                        .or(this::unusedCustomer);
    }

    private Optional<Stay> unusedCustomer() {
        return reports.hasPlanner() && reports.hasAnalyzer() && reports.items().isEmpty()
                ? Optional.of(stay(
                        CUSTOMER,
                        "NO_DEMAND",
                        "no access to it is known",
                        "That changes when the access logs show accesses from another region."))
                : Optional.empty();
    }

    private Optional<Stay> ruledOut(String subject, ItemFacts facts, List<String> regions) {
        if (underWay.servers().configuration().controlGroup().contains(item.customerId())) {
            String outlook = "That changes when controlGroup.share is set to 0. " + byHand(null);
            return Optional.of(stay(subject, "CONTROL_GROUP", "the customer is in the control group", outlook));
        }
        return policy.flatMap(
                        one -> byPolicy(subject, one, facts.located().home().partition()))
                .or(() -> stopped(subject, regions));
    }

    private static Optional<Stay> byPolicy(String subject, OperatorPolicy policy, PartitionId home) {
        String outlook =
                "That lasts until the policy is changed with foreshard policy set, or removed with: foreshard policy remove ";
        if (policy.excluded()) {
            return Optional.of(stay(
                    subject, "POLICY", "policy " + policy.id() + " excludes it from moves", outlook + policy.id()));
        }
        String name = policy.residencyId();
        return policy.pinnedPartition()
                .filter(home::equals)
                .map(pin -> stay(subject, "POLICY", "policy " + name + " pins it to " + pin, outlook + name));
    }

    private Optional<Stay> stopped(String subject, List<String> regions) {
        return underWay.controls().stopping(item, regions).map(control -> {
            String outlook = "That lasts until somebody runs: " + Controls.commandToEnd(control);
            return control.kind() == ControlEntry.Kind.HOLD
                    ? stay(subject, "HELD", "an operator holds it", outlook)
                    : stay(subject, "PAUSED", "an operator has paused its moves", outlook);
        });
    }

    /** An item that no other region asks for by its name still moves if they ask for its customer. */
    private boolean movesWithCustomer(ItemStanding standing) {
        return standing.getCause().equals("NO_DEMAND")
                && !item.itemId().equals(ItemId.WHOLE_CUSTOMER)
                && reports.standingOf(ItemId.WHOLE_CUSTOMER).isPresent();
    }

    private Stay planned(String subject, ItemStanding standing) {
        boolean isAboutToMove = Set.of("DUE", "MOVING", "PROBATION").contains(standing.getCause());
        String wanted = standing.getWantedRegion();
        String stays = subject + " does not move now" + (wanted == null ? "" : ", though " + wanted + " asks for it");
        String whose = subject.equals(ITEM) ? "its" : "the customer's";
        String opening = isAboutToMove ? "No executor has begun " + whose + " move yet" : stays;
        String reason = Words.sentence(opening + ": " + standing.getReason());
        TimeScale timeScale = underWay.servers().configuration().timeScale();
        return new Stay(
                standing.getCause(),
                (reason + " " + standing.getOutlook() + " " + remedy(standing.getCause(), wanted)).strip(),
                Optional.ofNullable(standing.getUntil())
                        .map(millis -> timeScale.toClockTime(Instant.ofEpochMilli(millis)))
                        .orElse(null));
    }

    /** Returns what an operator can do, or nothing if the planner's outlook names that already. */
    private String remedy(String cause, @Nullable String wanted) {
        return switch (cause) {
            case "PATIENCE", "COPIES", "NAMED_ITEMS", "SINGLE_ITEMS", "UNFOLLOWED", "CONTROL_GROUP" -> byHand(wanted);
            case "BENEFIT" -> "A lower planner.moveCostRoundTrips makes moves cheaper. " + byHand(wanted);
            case "SCORE" ->
                source(OperatorPolicy::scoreThresholdOrNull, "planner.scoreHigh") + " sets the threshold. "
                        + byHand(wanted);
            case "COOLDOWN" ->
                source(OperatorPolicy::cooldownOrNull, "planner.cooldown") + " sets the interval. " + byHand(wanted);
            case "RETRY" -> "To try again now, run: foreshard retry " + Words.argument(item.key());
            case "POLICY" -> "See: foreshard policy list";
            case "NO_ROOM" ->
                "A partition is full at planner.capacityHeadroom of its capacity. For drains and outages, see: foreshard status";
            case "DUE", "MOVING", "CATCHING_UP" -> "If that takes long, see: foreshard status";
            default -> "";
        };
    }

    private String source(Function<OperatorPolicy, @Nullable Object> setting, String option) {
        return policy.filter(one -> setting.apply(one) != null)
                .map(one -> "Policy " + one.id())
                .orElse("The option " + option);
    }

    private String byHand(@Nullable String wanted) {
        return "To move it now, run: foreshard migrate " + Words.argument(item.key()) + " --to "
                + Objects.requireNonNullElse(wanted, "REGION");
    }

    private Stay withoutStanding() {
        if (!reports.hasPlanner()) {
            return new Stay(
                    "UNKNOWN",
                    "Only the planner can say why it does not move, and it has not answered. See: foreshard status",
                    null);
        }
        if (reports.standingOf(ItemId.WHOLE_CUSTOMER).isPresent()) {
            return withCustomer();
        }
        boolean unused =
                reports.hasAnalyzer() && reports.demandOf(item.itemId()).isEmpty();
        return stay(
                ITEM,
                "NO_DEMAND",
                unused ? "no access to it is known" : "the planner knows no access from another region",
                "That changes when accesses come from another region.");
    }

    private Stay withCustomer() {
        return new Stay(
                "WITH_CUSTOMER",
                "It moves with its customer: the access logs name no items, so see " + item.customerId() + ":*.",
                null);
    }

    private static Stay stay(String subject, String code, String reason, String outlook) {
        return new Stay(code, subject + " does not move now: " + reason + ". " + outlook, null);
    }
}
