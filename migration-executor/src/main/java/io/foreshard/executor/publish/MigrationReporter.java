package io.foreshard.executor.publish;

import io.foreshard.controlplane.migrations.CustomerMoveRecords.Move;
import io.foreshard.core.Home;
import io.foreshard.core.migration.Cause;
import io.foreshard.core.migration.Migration;
import io.foreshard.core.migration.MigrationRecord;
import io.foreshard.core.migration.MigrationState;
import io.foreshard.core.migration.StoredRecord;
import io.foreshard.core.migration.Transition;
import io.foreshard.executor.run.MigrationObserver;
import io.foreshard.executor.run.MigrationObserver.Cost;
import io.foreshard.runtime.VisibleText;
import io.foreshard.schemas.MigrationEvent;
import io.foreshard.schemas.MigrationRequest;
import io.foreshard.schemas.codec.RecordCodec;
import io.foreshard.schemas.codec.RecordKeys;
import io.foreshard.schemas.codec.Topic;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/** Counts and publishes each transition and each refusal, and logs the important ones. Thread-safe. */
public final class MigrationReporter implements MigrationObserver {

    private static final Logger LOG = LoggerFactory.getLogger(MigrationReporter.class);

    /** The move of a customer ends with this cause if some of its items stay behind. */
    private static final String INCOMPLETE = "INCOMPLETE";

    private final MigrationEvents events;
    private final RecordCodec<MigrationEvent> codec = RecordCodec.of(MigrationEvent.class);
    private final Outbox outbox;
    private final ExecutorMetrics metrics;
    private final InstantSource clock;
    private final List<Consumer<MigrationRecord>> moveListeners = new CopyOnWriteArrayList<>();

    public MigrationReporter(MigrationEvents events, Outbox outbox, ExecutorMetrics metrics, InstantSource clock) {
        this.events = events;
        this.outbox = outbox;
        this.metrics = metrics;
        this.clock = clock;
    }

    /** @param listener is called when an item has moved, and again when its cooldown is over; it must not block */
    public void listenToMoves(Consumer<MigrationRecord> listener) {
        moveListeners.add(listener);
    }

    @Override
    public void onTransition(Migration migration, Transition transition, Cost cost) {
        log(migration, transition);
        metrics.transition(migration, transition);
        if (transition
                .to()
                .filter(to -> to == MigrationState.COOLDOWN || to == MigrationState.DONE)
                .isPresent()) {
            moveListeners.forEach(listener -> listener.accept(migration.record()));
        }
        // An end was published before the record went; a released migration is reported by the executor that has it
        // now.
        boolean ended = transition.to().map(MigrationState::isTerminal).orElse(true);
        if (!ended) {
            var _ = send(events.of(migration, transition, cost));
        }
    }

    /** Logs a transition. Every transition is on the topic; the log holds the milestones, and the rest at DEBUG. */
    private static void log(Migration migration, Transition transition) {
        boolean worthTelling =
                transition.to().map(MigrationReporter::isMilestone).orElse(true);
        if (!worthTelling && !LOG.isDebugEnabled()) {
            return;
        }
        LOG.atLevel(worthTelling ? Level.INFO : Level.DEBUG)
                .log(
                        "migration {} of {}: {} -> {}, {}{}, claim {}, {} ms",
                        VisibleText.of(migration.record().migrationId()),
                        VisibleText.of(migration.record().item().key()),
                        transition.from().map(Enum::name).orElse("-"),
                        transition.to().map(Enum::name).orElse("let go"),
                        transition.cause(),
                        transition.detail().isEmpty() ? "" : " (" + VisibleText.of(transition.detail()) + ")",
                        migration.record().claim(),
                        transition.inState().toMillis());
    }

    /** Returns whether a migration begins, is decided or ends in this state. */
    private static boolean isMilestone(MigrationState to) {
        return switch (to) {
            case REGISTERED, COMMITTED, DONE, ABORTING, ABORTED -> true;
            case PLANNED, COPYING, CATCHING_UP, SHADOWING, READY, FROZEN, RELEASING, COOLDOWN, CLEANING -> false;
        };
    }

    @Override
    public CompletableFuture<Void> beforeEnd(Migration migration, Transition transition, Cost cost) {
        return send(events.of(migration, transition, cost));
    }

    @Override
    public void onCleanUpBlocked(Migration migration, String obstacle, int failures) {
        LOG.warn(
                "migration {} of {} stays in {} and keeps trying, because {}",
                VisibleText.of(migration.record().migrationId()),
                VisibleText.of(migration.record().item().key()),
                migration.state(),
                VisibleText.of(obstacle));
        var _ = send(events.cleanUpBlocked(migration, obstacle, failures, clock.instant()));
    }

    @Override
    public CompletableFuture<Void> onReplaced(StoredRecord replaced, String by) {
        LOG.info(
                "migration {} in COOLDOWN is replaced by {}",
                VisibleText.of(replaced.record().migrationId()),
                VisibleText.of(by));
        return send(events.replaced(replaced.record(), replaced.epoch(), by, clock.instant()));
    }

    /** Reports a refused request. The result completes when the event is in Kafka. */
    public CompletableFuture<Void> refused(MigrationRequest request, String cause, String detail) {
        MigrationEvent event = events.refused(request, cause, detail, clock.instant());
        if (event.getRedundant()) {
            return send(event);
        }
        LOG.info(
                "migration {} of {}: refused, {} ({})",
                VisibleText.of(request.getId()),
                VisibleText.of(request.getCustomerId() + ":" + request.getItemId()),
                cause,
                VisibleText.of(detail));
        metrics.refused(cause);
        return send(event);
    }

    /** Reports that the move of a whole customer is recorded. */
    public CompletableFuture<Void> customerAccepted(Move move) {
        logCustomer(move, "accepted");
        return send(events.ofCustomer(move, io.foreshard.schemas.MigrationState.REGISTERED, clock.instant())
                .setCause(Cause.REQUESTED.name())
                .build());
    }

    /** Reports that a whole customer has moved. The result completes when the event is in Kafka. */
    public CompletableFuture<Void> customerMoved(Move move, Home home) {
        logCustomer(move, "done");
        return send(events.ofCustomer(move, io.foreshard.schemas.MigrationState.DONE, clock.instant())
                .setFromState(MigrationState.REGISTERED.name())
                .setEpoch(home.epoch())
                .build());
    }

    /** Reports that the move of a customer has ended early; what has moved stays at the target. The result completes when the event is in Kafka. */
    public CompletableFuture<Void> customerStopped(Move move, String why) {
        return customerAborted(move, INCOMPLETE, why);
    }

    public CompletableFuture<Void> customerHasNoData(Move move) {
        return customerAborted(move, Cause.NOTHING_TO_MOVE.name(), "the customer has no data");
    }

    private CompletableFuture<Void> customerAborted(Move move, String cause, String why) {
        logCustomer(move, "stopped, because " + why);
        return send(events.ofCustomer(move, io.foreshard.schemas.MigrationState.ABORTED, clock.instant())
                .setFromState(MigrationState.REGISTERED.name())
                .setCause(cause)
                .setDetail(why)
                .build());
    }

    private static void logCustomer(Move move, String outcome) {
        LOG.info(
                "migration {} of customer {} to {}: {}",
                VisibleText.of(move.id()),
                VisibleText.of(move.customerId()),
                move.target(),
                VisibleText.of(outcome));
    }

    private CompletableFuture<Void> send(MigrationEvent event) {
        return outbox.send(Topic.MIGRATION_EVENTS, RecordKeys.ofCustomer(event.getCustomerId()), codec.encode(event));
    }
}
