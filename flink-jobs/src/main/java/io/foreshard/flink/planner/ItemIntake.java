package io.foreshard.flink.planner;

import io.foreshard.analysis.AnalyzerObservations;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.Topology;
import io.foreshard.core.forecast.ExpectedDemand;
import io.foreshard.core.migration.Cause;
import io.foreshard.core.migration.Verdict;
import io.foreshard.core.placement.ItemPlacement;
import io.foreshard.core.placement.PlacementDecider;
import io.foreshard.core.placement.PlacementDecision;
import io.foreshard.core.placement.observations.MigrationOutcome;
import io.foreshard.schemas.AccessRun;
import io.foreshard.schemas.MigrationEvent;
import io.foreshard.schemas.MigrationState;
import io.foreshard.schemas.MobilityScore;
import io.foreshard.schemas.moves.OutcomeRules;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Applies records about one item to its placement, and returns the decisions. Stateless. */
record ItemIntake(Topology topology, PlacementDecider decider) {

    /**
     * A new item; empty if the record does not name its home. Entries of the map and migrations create none: the item's next access
     * will, with the home that the analyzer knows by then.
     */
    Optional<PlannedItem> begin(PlannerRecord record, long eventMillis) {
        ItemId item = new ItemId(record.customerId(), record.itemId());
        Instant now = Instant.ofEpochMilli(eventMillis);
        return record.home()
                .flatMap(home -> topology.regionOf(home.partition())
                        .map(region -> new PlannedItem(ItemPlacement.create(item, home, region, now), now)));
    }

    /**
     * Returns whether the record is a score that can change nothing. Most scores are such: they say of a resident item that its own region will use it.
     *
     * <p>Their ids are not remembered, so one may be repeated after a second region has come. It is recognized by knowing fewer regions than the item's
     * forecast without being clearly newer.
     */
    boolean ignores(PlannedItem item, PlannerRecord record) {
        ItemPlacement placement = item.placement();
        if (!(record.value() instanceof MobilityScore score)
                || score.getHomeEpoch() != placement.home().epoch()
                || score.getForecasts().size() != 1
                || !score.getForecasts()
                        .get(0)
                        .getRegion()
                        .equals(placement.homeRegion().name())) {
            return false;
        }
        ExpectedDemand known = placement.demand();
        return item.isResident()
                || (known.regions().size() > 1
                        && score.getWindowEnd() - score.getWindowMillis() <= known.startMillis());
    }

    List<PlacementDecision> take(PlannedItem item, PlannerRecord record, Instant now) {
        record.home().ifPresent(home -> decider.onHomeChanged(item.placement(), home, now));
        if (record.value() instanceof MobilityScore score) {
            return decider.onScore(item.placement(), AnalyzerObservations.of(score), now);
        }
        if (record.value() instanceof AccessRun run) {
            item.accessed();
            return decider.onRun(item.placement(), AnalyzerObservations.of(run), now);
        }
        if (record.value() instanceof MigrationEvent event) {
            onMigration(item, event, now);
        }
        return List.of();
    }

    /** A commit shows the item's size. Of the ends of migrations, only that of the request that the item waits for matters. */
    private void onMigration(PlannedItem item, MigrationEvent event, Instant now) {
        // The bytes of a probation include every refresh of its shadow.
        boolean showsSize = event.getBytes() > 0 && !event.getVerdict().equals(Verdict.PROBATION.name());
        if (event.getState() == MigrationState.COMMITTED && showsSize) {
            decider.onCopied(item.placement(), event.getBytes());
        }
        if (!OutcomeRules.isLast(event) || !item.waitsFor(event.getMigrationId())) {
            return;
        }
        if (!item.answered(event.getMigrationId(), event.getState())) {
            return;
        }
        topology.regionOf(new PartitionId(event.getTargetPartition()))
                .ifPresent(region -> decider.onMigrationOutcome(
                        item.placement(), new MigrationOutcome(region, kindOf(event), now), now));
    }

    private static MigrationOutcome.Kind kindOf(MigrationEvent last) {
        boolean hasNoData = last.getCause().equals(Cause.NOTHING_TO_MOVE.name());
        return switch (last.getOutcome()) {
            case MOVED -> MigrationOutcome.Kind.DONE;
            case REFUSED -> MigrationOutcome.Kind.REFUSED;
            case DROPPED -> hasNoData ? MigrationOutcome.Kind.NO_DATA : MigrationOutcome.Kind.DROPPED;
            // A last event is PENDING only if a later release has given it an outcome that this one does not know.
            case ABORTED, PENDING -> hasNoData ? MigrationOutcome.Kind.NO_DATA : MigrationOutcome.Kind.ABORTED;
        };
    }
}
