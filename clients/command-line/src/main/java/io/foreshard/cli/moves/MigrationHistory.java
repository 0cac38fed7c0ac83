package io.foreshard.cli.moves;

import io.foreshard.cli.Deployment;
import io.foreshard.core.migration.Cause;
import io.foreshard.operations.actions.RequestedMoves;
import io.foreshard.operations.kafka.TopicReading;
import io.foreshard.schemas.MigrationEvent;
import io.foreshard.schemas.MigrationState;
import io.foreshard.schemas.codec.RecordKeys;
import io.foreshard.schemas.codec.Topic;
import io.foreshard.schemas.moves.OutcomeRules;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/** What {@code migration-events} still holds about past migrations. For one thread. */
final class MigrationHistory {

    private final Predicate<MigrationEvent> wanted;
    private final SortedMap<String, MigrationEvent> latestByItem = new TreeMap<>();
    private final Map<String, MigrationEvent> abortsByMigration = new HashMap<>();

    private MigrationHistory(Predicate<MigrationEvent> wanted) {
        this.wanted = wanted;
    }

    /** Reads the events of one customer. */
    static MigrationHistory ofCustomer(Deployment deployment, String customerId) {
        MigrationHistory history =
                new MigrationHistory(event -> event.getCustomerId().equals(customerId));
        try (TopicReading events = deployment.reading(Topic.MIGRATION_EVENTS)) {
            var reader = events.decoding(MigrationEvent.class, history::add, unreadable -> {});
            events.partitionOf(RecordKeys.ofCustomer(customerId), reader);
        }
        return history;
    }

    /** Reads the events of some migrations from a time on. */
    static MigrationHistory ofMigrations(Deployment deployment, Collection<String> ids, Instant since) {
        MigrationHistory history = new MigrationHistory(event -> ids.contains(event.getMigrationId()));
        try (TopicReading events = deployment.reading(Topic.MIGRATION_EVENTS)) {
            events.since(since, Long.MAX_VALUE, events.decoding(MigrationEvent.class, history::add, unreadable -> {}));
        }
        return history;
    }

    private void add(MigrationEvent event) {
        if (!wanted.test(event) || event.getCause().equals(Cause.CLEANUP_BLOCKED.name())) {
            return;
        }
        latestByItem.put(event.getItemId(), event);
        if (event.getState() == MigrationState.ABORTING) {
            abortsByMigration.putIfAbsent(event.getMigrationId(), event);
        }
    }

    /** The latest transition or refusal of each item of the customer, by the item's id. */
    SortedMap<String, MigrationEvent> latestByItem() {
        return latestByItem;
    }

    /** The event that began the abort of a migration. It has the whole reason, also if another executor has finished the abort. */
    Optional<MigrationEvent> abortOf(String migrationId) {
        return Optional.ofNullable(abortsByMigration.get(migrationId));
    }

    /** Describes why the migration of this event failed; empty if the event is neither a refusal nor the end of an abort. */
    Optional<String> failure(MigrationEvent latest) {
        return OutcomeRules.endsWithoutMove(latest)
                ? Optional.of(
                        RequestedMoves.outcome(abortOf(latest.getMigrationId()).orElse(latest)))
                : Optional.empty();
    }
}
