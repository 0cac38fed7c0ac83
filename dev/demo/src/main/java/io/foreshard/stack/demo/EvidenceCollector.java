package io.foreshard.stack.demo;

import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.Region;
import io.foreshard.core.Topology;
import io.foreshard.schemas.AccessEvent;
import io.foreshard.schemas.MigrationEvent;
import io.foreshard.schemas.MigrationRequest;
import io.foreshard.schemas.ServedBy;
import io.foreshard.schemas.codec.Topic;
import io.foreshard.stack.TopicTail;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Follows what the system under test publishes: accesses as the sidecars logged them, and what became of each migration.
 * Thread-safe.
 */
final class EvidenceCollector implements AutoCloseable {

    /** How the ids of the sidecars' requests begin. A sign-up moves no data, so it does not count as a migration. */
    private static final String SIGN_UP = "policy-";

    private final Topology topology;
    private final List<ServedAccess> served = new ArrayList<>();
    private final Map<String, MoveObserved> moves = new HashMap<>();
    private final Map<String, Long> decisionMillis = new HashMap<>();
    private final Set<String> seenEvents = new HashSet<>();
    private final List<TopicTail<?>> tails = new ArrayList<>();

    EvidenceCollector(ForeshardConfiguration configuration) {
        this.topology = configuration.toTopology();
        tails.add(new TopicTail<>(configuration, Topic.ACCESS_LOGS, AccessEvent.class, this::onAccess));
        tails.add(new TopicTail<>(configuration, Topic.MIGRATION_EVENTS, MigrationEvent.class, this::onMigration));
        tails.add(new TopicTail<>(configuration, Topic.MIGRATION_REQUESTS, MigrationRequest.class, this::onRequest));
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
        if (event.getMigrationId().startsWith(SIGN_UP) || !seenEvents.add(event.getId())) {
            return;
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

    /** Migrations committed so far. */
    synchronized long committed() {
        return moves.values().stream().filter(MoveObserved::committed).count();
    }

    /** Accesses logged between two event times. */
    synchronized List<ServedAccess> served(long fromMillis, long toMillis) {
        return served.stream()
                .filter(access -> access.eventMillis() >= fromMillis && access.eventMillis() <= toMillis)
                .toList();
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
