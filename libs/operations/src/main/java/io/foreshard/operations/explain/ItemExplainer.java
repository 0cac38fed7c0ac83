package io.foreshard.operations.explain;

import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.controlplane.controls.ControlEntry;
import io.foreshard.core.ItemId;
import io.foreshard.core.migration.MigrationRecord;
import io.foreshard.core.migration.Trigger;
import io.foreshard.core.policy.OperatorPolicy;
import io.foreshard.core.policy.PolicySet;
import io.foreshard.operations.Words;
import io.foreshard.operations.actions.Control;
import io.foreshard.operations.actions.KnownPolicies;
import io.foreshard.operations.actions.Policy;
import io.foreshard.operations.explain.Explanation.Stay;
import io.foreshard.operations.moves.LiveMove;
import io.foreshard.operations.moves.MovesUnderWay;
import io.foreshard.operations.moves.PastMove;
import io.foreshard.operations.moves.PastMoves;
import io.foreshard.operations.sizes.Whereabouts;
import io.foreshard.schemas.ItemStanding;
import io.foreshard.schemas.MobilityScore;
import io.foreshard.schemas.PlacementPolicy;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Combines what all sources know about the items of one customer, and puts it into sentences. It asks no server. For one thread. */
final class ItemExplainer {

    private static final double MIN_NOTED_CHANGE = 0.05;

    private final MovesUnderWay underWay;
    private final ForeshardConfiguration configuration;
    private final JobReports reports;
    private final Map<String, PlacementPolicy> policiesByName;
    private final PolicySet policies;
    private final List<PastMove> moves;
    private final Instant now;

    /** @param policies empty if they cannot be read */
    ItemExplainer(
            MovesUnderWay underWay,
            JobReports reports,
            Optional<KnownPolicies.Content> policies,
            List<PastMove> moves) {
        this.underWay = underWay;
        this.configuration = underWay.servers().configuration();
        this.reports = reports;
        this.policiesByName = policies.map(KnownPolicies.Content::byId).orElseGet(TreeMap::new);
        this.policies = policies.map(KnownPolicies.Content::toPolicySet).orElseGet(PolicySet::new);
        this.moves = moves;
        this.now = underWay.now();
    }

    Explanation.Item explain(ItemFacts facts) {
        ItemId item = facts.item();
        String partition = facts.located().home().partition().name();
        String region = underWay.servers().regionOf(partition);
        Optional<ItemStanding> standing = reports.standingOf(item.itemId());
        Optional<DemandReport> demand =
                reports.demandOf(item.itemId()).map(reported -> new DemandReport(reported, configuration.timeScale()));
        Optional<OperatorPolicy> policy = policies.of(item);
        Optional<LiveMove> move = facts.migration().map(underWay::describe);
        Optional<Instant> since = since(facts, standing);
        List<String> regions = Stream.concat(Stream.of(region), standing.map(ItemStanding::getWantedRegion).stream())
                .toList();
        List<Control> controls = underWay.controls().concerning(item, List.of(partition), regions);
        Optional<Double> score = standing.map(ItemStanding::getScore)
                .or(() -> demand.flatMap(DemandReport::score).map(MobilityScore::getScore));
        Optional<String> scoreReason = score.flatMap(value -> reasonOf(value, demand));
        double threshold = standing.map(ItemStanding::getScoreThreshold)
                .or(() -> policy.map(OperatorPolicy::scoreThresholdOrNull))
                .orElse(configuration.planner().placement().scoreHigh());
        Optional<Instant> nextScore = demand.flatMap(
                report -> report.nextScore(configuration.analyzer().lateness()));
        Optional<Stay> stay = new StayExplainer(underWay, reports, item, policy).ofItem(facts, regions, standing);

        List<String> sentences = new ArrayList<>(List.of(whereabouts(facts, region, since)));
        policy.ifPresent(one -> sentences.addAll(describe(one)));
        controls.forEach(control -> sentences.add(control.text()));
        demand.ifPresent(report -> sentences.addAll(report.sentences(now)));
        score.ifPresent(value -> sentences.add(describeScore(value, scoreReason, threshold, nextScore)));
        score.flatMap(value -> describeChange(value, demand)).ifPresent(sentences::add);
        move.filter(one -> facts.isMoving() || one.stuck()).ifPresent(one -> sentences.addAll(describe(one, controls)));
        stay.ifPresent(one -> sentences.add(one.text()));
        return new Explanation.Item(
                item.itemId(),
                partition,
                region,
                since.orElse(null),
                policy.flatMap(one -> Optional.ofNullable(policiesByName.get(one.id()))
                                .map(record -> Policy.forItem(record, one)))
                        .orElse(null),
                controls,
                demand.map(DemandReport::byRegion).orElse(List.of()),
                score.orElse(null),
                scoreReason.orElse(null),
                threshold,
                nextScore.orElse(null),
                move.orElse(null),
                stay.orElse(null),
                sentences);
    }

    private Optional<PastMove> arrival(ItemFacts facts) {
        if (facts.item().itemId().equals(ItemId.WHOLE_CUSTOMER)) {
            return arrivalOfCustomer(facts);
        }
        return moves.stream()
                .filter(move -> move.outcome() == PastMove.Outcome.MOVED
                        && facts.movedBy().equals(Optional.of(move.id())))
                .findFirst();
    }

    /** The customer's entry in the map names no migration, so its latest move counts. A drain into its home may only have brought items there. */
    private Optional<PastMove> arrivalOfCustomer(ItemFacts facts) {
        String home = facts.located().home().partition().name();
        return moves.stream()
                .filter(move ->
                        move.outcome() == PastMove.Outcome.MOVED && move.item().equals(ItemId.WHOLE_CUSTOMER))
                .filter(move -> !(Trigger.named(move.trigger()) == Trigger.DRAIN
                        && move.target().equals(home)))
                .max(Comparator.comparing(PastMove::time))
                .filter(move -> move.target().equals(home));
    }

    private String describeArrivalOfCustomer(PastMove move) {
        return (" The customer moved there at " + Words.time(move.time(), now) + ". "
                        + PastMoves.why(move.trigger(), move.reason()))
                .stripTrailing();
    }

    private Optional<Instant> since(ItemFacts facts, Optional<ItemStanding> standing) {
        String partition = facts.located().home().partition().name();
        return arrival(facts)
                .map(PastMove::time)
                .or(() -> facts.migration()
                        .filter(record -> facts.movedBy().equals(Optional.of(record.migrationId())))
                        .map(MigrationRecord::stateSince))
                .or(() -> standing.filter(one -> one.getHomePartition().equals(partition))
                        .map(ItemStanding::getMovedAt)
                        .map(this::clockTime));
    }

    private Instant clockTime(long eventMillis) {
        return configuration.timeScale().toClockTime(Instant.ofEpochMilli(eventMillis));
    }

    private String whereabouts(ItemFacts facts, String region, Optional<Instant> since) {
        String place = facts.located().home().partition() + (region.isEmpty() ? "" : " in " + region);
        if (!facts.mayExist()) {
            return "It has no data. Its home would be " + place + ".";
        }
        String lives = "It lives in " + place;
        if (since.isPresent()) {
            String why = arrival(facts)
                    .map(move -> PastMoves.why(move.trigger(), move.reason()))
                    .or(() -> facts.migration()
                            .filter(record -> facts.movedBy().equals(Optional.of(record.migrationId())))
                            .map(record -> PastMoves.why(
                                    record.origin().trigger(), record.origin().reason())))
                    .orElse("");
            return (lives + ", where it moved at " + Words.time(since.get(), now) + ". " + why).strip();
        }
        return lives
                + switch (facts.located().level()) {
                    case RULE -> ", to which the default rule assigns its customer.";
                    case CUSTOMER ->
                        ", the home of its customer."
                                + arrivalOfCustomer(facts)
                                        .map(this::describeArrivalOfCustomer)
                                        .orElse("");
                    case ITEM ->
                        facts.movedBy()
                                .map(id -> ", where migration " + id + " has moved it.")
                                .orElse(", apart from the home of its customer.");
                };
    }

    private List<String> describe(OperatorPolicy policy) {
        return Stream.concat(Stream.of(policy), policy.residencies().stream())
                .map(OperatorPolicy::id)
                .distinct()
                .flatMap(name -> Stream.ofNullable(policiesByName.get(name)))
                .map(one -> "Policy " + one.getId() + " applies: " + Policy.demandsOf(one) + ".")
                .toList();
    }

    /** The planner's score is older than the analyzer's, whose reason only holds for it while they agree. */
    private static Optional<String> reasonOf(double score, Optional<DemandReport> demand) {
        return demand.flatMap(DemandReport::score)
                .filter(present -> (present.getScore() == 0) == (score == 0))
                .filter(present -> Math.abs(present.getScore() - score) < MIN_NOTED_CHANGE)
                .map(MobilityScore::getReason);
    }

    /** Says why a score does not follow from the forecasts beside it, if they have changed since. */
    private Optional<String> describeChange(double score, Optional<DemandReport> demand) {
        return demand.flatMap(DemandReport::score)
                .map(MobilityScore::getScore)
                .filter(present -> Math.abs(present - score) >= MIN_NOTED_CHANGE)
                .map(present -> "That score is the last published one. By now it would be " + Words.significant(present)
                        + reasonOf(present, demand).map(reason -> ", " + reason).orElse("") + ".");
    }

    private String describeScore(double score, Optional<String> reason, double threshold, Optional<Instant> next) {
        return "Its mobility score is " + Words.significant(score) + ", and a move needs at least "
                + Words.significant(threshold) + "."
                + reason.map(text -> " The score was " + text + ".").orElse("")
                + next.map(time -> " The next regular score is due at " + Words.time(time, now) + ".")
                        .orElse("");
    }

    private static List<String> describe(LiveMove move, List<Control> mentioned) {
        String obstacle = Objects.requireNonNullElse(move.obstacle(), "");
        boolean repeats = mentioned.stream().anyMatch(control -> control.text().equals(obstacle));
        return Stream.of(move.text(), PastMoves.why(move.trigger(), move.reason()), repeats ? "" : obstacle)
                .filter(sentence -> !sentence.isEmpty())
                .toList();
    }

    /**
     * Describes the customer as a whole.
     *
     * @param facts of its item {@code *}
     * @param request the move of the customer that an executor has taken
     * @param standing what the planner has answered for the whole customer
     */
    Explanation.Whole explainCustomer(
            ItemFacts facts, Whereabouts whereabouts, Optional<LiveMove> request, Optional<ItemStanding> standing) {
        ItemId whole = facts.item();
        List<String> regions = Stream.concat(
                        Stream.of(whereabouts.region()), standing.map(ItemStanding::getWantedRegion).stream())
                .toList();
        StayExplainer stays = new StayExplainer(underWay, reports, whole, policies.of(whole));
        boolean moving = request.isPresent() || facts.isMoving();
        return new Explanation.Whole(
                whereabouts.partition(),
                whereabouts.region(),
                whereabouts.shares(),
                underWay.controls().has(ControlEntry.Kind.HOLD, whole.key()),
                moving,
                !moving && facts.movedBy().isPresent(),
                stays.ofCustomer(facts, moving, regions, standing).orElse(null));
    }
}
