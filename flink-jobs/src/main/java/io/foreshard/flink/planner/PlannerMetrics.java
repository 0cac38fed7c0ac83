package io.foreshard.flink.planner;

import io.foreshard.core.placement.ledger.Stay;
import org.apache.flink.metrics.Counter;
import org.apache.flink.metrics.MetricGroup;

/** What the planner counts; names carry the unit. */
final class PlannerMetrics {

    /** Decided to move. */
    final Counter movesDecided;
    /** Hints sent. */
    final Counter hintsEmitted;
    /** Would have moved, but for a reason. */
    final Counter staysDecided;
    /** Decided while event time lagged, and so not sent. */
    final Counter decisionsWithheld;
    /** Records that came before. */
    final Counter recordsRepeated;
    /** Records of items that are not known and name no home of the topology. */
    final Counter recordsWithoutHome;
    /** Items not followed, since the customer has too many. */
    final Counter itemsRefused;
    /** Items without news, forgotten. */
    final Counter itemsForgotten;

    /** Moves that went back before they had paid. */
    private final Counter movesReturned;
    /** What moves whose stays are over were expected to save. */
    private final Counter savingPredictedMillis;
    /** What they saved; may go down. */
    private final Counter savingRealisedMillis;
    /** What foresight would have saved besides. */
    private final Counter regretMillis;

    /** Accesses that forecasts expected from the regions to which items were moved. */
    private final Counter accessesExpected;
    /** Those that came. */
    private final Counter accessesCame;

    PlannerMetrics(MetricGroup group) {
        movesDecided = group.counter("plannerMovesDecided");
        hintsEmitted = group.counter("plannerHintsEmitted");
        staysDecided = group.counter("plannerStaysDecided");
        decisionsWithheld = group.counter("plannerDecisionsWithheld");
        recordsRepeated = group.counter("plannerRecordsRepeated");
        recordsWithoutHome = group.counter("plannerRecordsWithoutHome");
        itemsRefused = group.counter("plannerItemsRefused");
        itemsForgotten = group.counter("plannerItemsForgotten");
        movesReturned = group.counter("plannerMovesReturned");
        savingPredictedMillis = group.counter("plannerSavingPredictedMillis");
        savingRealisedMillis = group.counter("plannerSavingRealisedMillis");
        regretMillis = group.counter("plannerRegretMillis");
        accessesExpected = group.counter("plannerAccessesExpected");
        accessesCame = group.counter("plannerAccessesCame");
    }

    void book(Stay stay) {
        movesReturned.inc(stay.returned() ? 1 : 0);
        savingPredictedMillis.inc(Math.round(stay.predictedMillis()));
        savingRealisedMillis.inc(Math.round(stay.savedMillis()));
        regretMillis.inc(Math.round(stay.costMillis() - stay.minMillis()));
        stay.expected().ifPresent(expected -> {
            accessesExpected.inc(Math.round(expected));
            accessesCame.inc(stay.local());
        });
    }
}
