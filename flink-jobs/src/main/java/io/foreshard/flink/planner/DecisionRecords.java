package io.foreshard.flink.planner;

import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.StableHash;
import io.foreshard.core.migration.CompatibleTexts;
import io.foreshard.core.placement.PlacementDecision.Move;
import io.foreshard.core.placement.PlacementDecision.Prefetch;
import io.foreshard.schemas.AccessForecast;
import io.foreshard.schemas.MigrationEvent;
import io.foreshard.schemas.MigrationRequest;
import io.foreshard.schemas.MigrationState;
import io.foreshard.schemas.PrefetchHint;
import io.foreshard.schemas.RequestTrigger;
import io.foreshard.schemas.Verdict;
import io.foreshard.schemas.moves.OutcomeRules;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Decisions as records of the topics, with ids that are the same for the same input. Pure functions. */
final class DecisionRecords {

    /** Names the planner where an event names its executor. */
    static final String PLANNER = "planner";

    private DecisionRecords() {}

    /** @param open the id of the request that the move may confirm */
    static MigrationRequest of(Move move, Optional<String> open, PartitionId target, Instant now) {
        Optional<String> confirmed = move.confirms() ? open : Optional.empty();
        return MigrationRequest.newBuilder()
                .setId(confirmed
                        .map(id -> id + CompatibleTexts.CONFIRMATION_SUFFIX)
                        .orElseGet(() -> newId(move, now)))
                .setConfirms(confirmed.orElse(null))
                .setCustomerId(move.item().customerId())
                .setItemId(move.item().itemId())
                .setSourcePartition(move.source().partition().name())
                .setTargetPartition(target.name())
                .setExpectedEpoch(move.source().epoch())
                .setScore(move.score())
                .setScoreThreshold(move.scoreThreshold())
                .setForecast(move.forecast().map(DecisionRecords::forecast).orElse(null))
                .setBenefitMillis(move.benefit().meanMillis())
                .setBenefitLowerMillis(move.benefit().lowerMillis())
                .setBenefitUpperMillis(move.benefit().upperMillis())
                .setVerdict(
                        switch (move.verdict()) {
                            case CONFIDENT -> Verdict.CONFIDENT;
                            case PROBATION -> Verdict.PROBATION;
                        })
                .setTrigger(
                        switch (move.trigger()) {
                            case SCORE -> RequestTrigger.SCORE;
                            case RUN -> RequestTrigger.RUN;
                            case FORECAST -> RequestTrigger.FORECAST;
                            case ANOMALY -> RequestTrigger.ANOMALY;
                        })
                .setCreatedAt(now.toEpochMilli())
                .setDeadline(move.deadline().toEpochMilli())
                .setPredictedArrival(
                        move.predictedArrival().map(Instant::toEpochMilli).orElse(null))
                .setReason(move.reason())
                .build();
    }

    private static String newId(Move move, Instant now) {
        return idPrefix(
                        "m",
                        move.item().key() + '>' + move.target(),
                        move.source().epoch())
                + now.toEpochMilli()
                + switch (move.verdict()) {
                    case PROBATION -> CompatibleTexts.PROBATION_SUFFIX;
                    case CONFIDENT -> "";
                };
    }

    private static AccessForecast forecast(io.foreshard.core.forecast.AccessForecast forecast) {
        return new AccessForecast(
                forecast.region().name(),
                forecast.beginMillis(),
                forecast.endMillis(),
                forecast.mean(),
                forecast.lower(),
                forecast.upper());
    }

    /** @param prefetches of one customer in one region, at least one */
    static PrefetchHint of(List<Prefetch> prefetches, Instant now) {
        Prefetch first = prefetches.get(0);
        String customer = first.item().customerId();
        List<String> items = prefetches.stream()
                .map(Prefetch::item)
                .map(ItemId::itemId)
                .sorted()
                .distinct()
                .toList();
        Instant expected = prefetches.stream()
                .map(Prefetch::expectedTime)
                .min(Instant::compareTo)
                .orElseThrow();
        double probability =
                prefetches.stream().mapToDouble(Prefetch::probability).max().orElse(0);
        String about = customer + '>' + first.region() + '>' + String.join(",", items);
        return PrefetchHint.newBuilder()
                .setId(idPrefix("h", about, prefetches.size()) + now.toEpochMilli())
                .setCustomerId(customer)
                .setRegion(first.region().name())
                .setItems(items)
                .setExpectedTime(expected.toEpochMilli())
                .setProbability(probability)
                .setTimeToLiveMillis(first.timeToLive().toMillis())
                .setCreatedAt(now.toEpochMilli())
                .build();
    }

    /** A request is refused, so that nothing waits for it any longer. */
    static MigrationEvent refusal(MigrationRequest request, String cause, String detail, Instant clock, Instant now) {
        return MigrationEvent.newBuilder()
                .setId(request.getId() + "/REFUSED/" + cause)
                .setMigrationId(request.getId())
                .setCustomerId(request.getCustomerId())
                .setItemId(request.getItemId())
                .setSourcePartition(request.getSourcePartition())
                .setTargetPartition(request.getTargetPartition())
                .setFromState("")
                .setState(MigrationState.REFUSED)
                .setOutcome(OutcomeRules.outcomeOf(MigrationState.REFUSED))
                .setRedundant(OutcomeRules.isRedundantRefusal(cause, request.getConfirms() != null))
                .setCause(cause)
                .setDetail(detail)
                .setEpoch(0)
                .setClaim(0)
                .setExecutor(PLANNER)
                .setTimestamp(clock.toEpochMilli())
                .setEventTime(now.toEpochMilli())
                .setVerdict(request.getVerdict().name())
                .setPredictedArrival(request.getPredictedArrival())
                .setGroup(request.getGroup())
                .build();
    }

    private static String idPrefix(String kind, String about, long epoch) {
        return String.format(Locale.ROOT, "%s-%016x-%d-", kind, StableHash.of(about), epoch);
    }
}
