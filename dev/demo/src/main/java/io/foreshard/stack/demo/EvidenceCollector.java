package io.foreshard.stack.demo;

import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.Region;
import io.foreshard.core.Topology;
import io.foreshard.core.migration.Trigger;
import io.foreshard.schemas.AccessAnomaly;
import io.foreshard.schemas.AccessEvent;
import io.foreshard.schemas.MigrationEvent;
import io.foreshard.schemas.MigrationRequest;
import io.foreshard.schemas.MobilityScore;
import io.foreshard.schemas.MoveOutcome;
import io.foreshard.schemas.ServedBy;
import io.foreshard.schemas.Verdict;
import io.foreshard.schemas.codec.Topic;
import io.foreshard.stack.TopicTail;
import io.foreshard.stack.demo.DemoResult.Activity;
import io.foreshard.stack.demo.DemoResult.Prefetch;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongPredicate;

/**
 * Follows what the system under test publishes: accesses as the sidecars logged them, the analyzer's forecasts and anomalies, and what became of each migration.
 * Thread-safe.
 */
final class EvidenceCollector implements AutoCloseable {

    /** A fetch for each record would take CPU time from the stack that is being measured. */
    private static final Map<String, String> IN_BATCHES =
            Map.of("fetch.min.bytes", "1048576", "fetch.max.wait.ms", "500");

    private final Topology topology;
    private final List<ServedAccess> served = new ArrayList<>();
    private final Map<String, MoveObserved> moves = new HashMap<>();
    private final Map<String, Long> decisionMillis = new HashMap<>();
    private final Map<String, EndedProbation> probations = new HashMap<>();
    private final Set<String> seenEvents = new HashSet<>();

    /** Event times by the records' ids, so that a record which is published again counts once. */
    private final Map<String, Long> forecasts = new ConcurrentHashMap<>();

    private final Map<String, Long> anomalies = new ConcurrentHashMap<>();
    private final List<TopicTail<?>> tails = new ArrayList<>();

    EvidenceCollector(ForeshardConfiguration configuration) {
        this.topology = configuration.toTopology();
        tails.add(new TopicTail<>(configuration, IN_BATCHES, Topic.ACCESS_LOGS, AccessEvent.class, this::onAccess));
        tails.add(new TopicTail<>(
                configuration, IN_BATCHES, Topic.MIGRATION_EVENTS, MigrationEvent.class, this::onMigration));
        tails.add(new TopicTail<>(
                configuration, IN_BATCHES, Topic.MIGRATION_REQUESTS, MigrationRequest.class, this::onRequest));
        tails.add(new TopicTail<>(
                configuration,
                IN_BATCHES,
                Topic.MOBILITY_SCORES,
                MobilityScore.class,
                score -> forecasts.put(score.getId(), score.getWindowEnd())));
        tails.add(new TopicTail<>(
                configuration,
                IN_BATCHES,
                Topic.ACCESS_ANOMALIES,
                AccessAnomaly.class,
                anomaly -> anomalies.put(anomaly.getId(), anomaly.getTimestamp())));
    }

    private synchronized void onAccess(AccessEvent event) {
        served.add(new ServedAccess(
                event.getTimestamp(),
                new ItemId(event.getCustomerId(), event.getItemId()),
                event.getRegion(),
                event.getBytes(),
                event.getServedBy() == ServedBy.REMOTE_HOME));
    }

    private synchronized void onRequest(MigrationRequest request) {
        decisionMillis.put(request.getId(), request.getCreatedAt());
    }

    private synchronized void onMigration(MigrationEvent event) {
        // A sign-up moves no data, so it does not count as a migration.
        if (Trigger.named(event.getTrigger()) == Trigger.SIGN_UP
                || event.getRedundant()
                || !seenEvents.add(event.getId())) {
            return;
        }
        if (event.getVerdict().equals(Verdict.PROBATION.name()) && event.getOutcome() != MoveOutcome.PENDING) {
            probations.putIfAbsent(
                    event.getMigrationId(), new EndedProbation(event.getOutcome(), event.getEventTime()));
        }
        MoveObserved move = moves.computeIfAbsent(event.getMigrationId(), id -> first(event));
        moves.put(
                event.getMigrationId(),
                move.after(event.getState().name(), event.getCause(), event.getEventTime(), event.getPauseMicros()));
    }

    private MoveObserved first(MigrationEvent event) {
        ItemId item = new ItemId(event.getCustomerId(), event.getItemId());
        Optional<Region> target = topology.regionOf(new PartitionId(event.getTargetPartition()));
        return new MoveObserved(item, target.map(Region::name).orElse("unknown"), "", "", 0, event.getEventTime(), 0);
    }

    /** Counts the migrations that were committed at this event time or later. */
    synchronized long committedSince(long fromMillis) {
        return moves.values().stream()
                .filter(move -> move.committed() && move.committedEventMillis() >= fromMillis)
                .count();
    }

    /** Accesses logged between two event times. */
    synchronized List<ServedAccess> served(long fromMillis, long toMillis) {
        return served.stream()
                .filter(access -> access.eventMillis() >= fromMillis && access.eventMillis() <= toMillis)
                .toList();
    }

    /** Counts what the three components did during the replay, for all items. */
    Activity activity(DemoEvidence evidence) {
        LongPredicate during = millis -> millis >= evidence.startMillis() && millis <= evidence.endMillis();
        Prefetch prefetch = evidence.prefetched(evidence.startMillis(), Long.MAX_VALUE);
        return new Activity(
                forecasts.values().stream().filter(during::test).count(),
                anomalies.values().stream().filter(during::test).count(),
                evidence.committed().stream()
                        .mapToLong(MoveObserved::committedEventMillis)
                        .filter(during)
                        .count(),
                prefetch.fetched(),
                prefetch.hits(),
                shadows(MoveOutcome.MOVED, during),
                shadows(MoveOutcome.DROPPED, during));
    }

    private record EndedProbation(MoveOutcome end, long eventMillis) {}

    private synchronized long shadows(MoveOutcome end, LongPredicate during) {
        return probations.values().stream()
                .filter(one -> one.end() == end && during.test(one.eventMillis()))
                .count();
    }

    synchronized List<MoveObserved> moves() {
        return moves.entrySet().stream()
                .map(move -> move.getValue().requestedAt(decisionMillis.getOrDefault(move.getKey(), Long.MAX_VALUE)))
                .toList();
    }

    @Override
    public void close() {
        tails.forEach(TopicTail::close);
    }
}
