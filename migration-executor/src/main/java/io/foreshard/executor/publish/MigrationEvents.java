package io.foreshard.executor.publish;

import io.foreshard.controlplane.migrations.CustomerMoveRecords.Move;
import io.foreshard.core.ItemId;
import io.foreshard.core.TimeScale;
import io.foreshard.core.migration.AbortFacts;
import io.foreshard.core.migration.Cause;
import io.foreshard.core.migration.Migration;
import io.foreshard.core.migration.MigrationRecord;
import io.foreshard.core.migration.Transition;
import io.foreshard.core.migration.Verdict;
import io.foreshard.executor.run.Limit;
import io.foreshard.executor.run.MigrationObserver.Cost;
import io.foreshard.schemas.MigrationEvent;
import io.foreshard.schemas.MigrationRequest;
import io.foreshard.schemas.MigrationState;
import io.foreshard.schemas.MoveOutcome;
import io.foreshard.schemas.moves.OutcomeRules;
import io.foreshard.workflows.residency.MoveRequests;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Makes the records of {@code migration-events}. Their ids do not depend on which executor makes them, or how often: migration,
 * claim and state; the ends and refusals, which only one claim can reach, without the claim. Immutable.
 *
 * @param executor name of this executor
 */
public record MigrationEvents(String executor, TimeScale timeScale) {

    private static final String REPLACED = "REPLACED";

    MigrationEvent of(Migration migration, Transition transition, Cost cost) {
        MigrationRecord record = migration.record();
        MigrationState state =
                transition.to().map(to -> MigrationState.valueOf(to.name())).orElse(MigrationState.UNKNOWN);
        return base(record, state, migration.abort(), transition.at())
                .setFromState(transition.from().map(Enum::name).orElse(""))
                .setCause(transition.cause().name())
                .setDetail(transition.detail())
                .setEpoch(migration.epoch())
                .setMillisInState(transition.inState().toMillis())
                .setBytes(Math.max(transition.bytes(), cost.rowBytes()))
                .setPauseMicros(
                        transition.pause().map(TimeUnit.MICROSECONDS::convert).orElse(0L))
                .setRoundTrips(cost.roundTrips())
                .setHeldBy(cost.heldBy().map(Limit::label).orElse(null))
                .build();
    }

    MigrationEvent replaced(MigrationRecord record, long epoch, String by, Instant now) {
        return base(record, MigrationState.DONE, AbortFacts.NONE, now)
                .setFromState(record.state().name())
                .setCause(REPLACED)
                .setDetail("its reverse " + by + " takes its place")
                .setEpoch(epoch)
                .setMillisInState(Duration.between(record.stateSince(), now).toMillis())
                .build();
    }

    /** An event that changes no state. Its id contains the number of failures, so that consumers do not drop it as a repeat of the transition. */
    MigrationEvent cleanUpBlocked(Migration migration, String obstacle, int failures, Instant now) {
        MigrationEvent.Builder event = base(
                migration.record(), MigrationState.valueOf(migration.state().name()), migration.abort(), now);
        return event.setId(event.getId() + "/" + migration.phase() + "/" + failures)
                .setFromState(migration.state().name())
                .setCause(Cause.CLEANUP_BLOCKED.name())
                .setDetail(obstacle)
                .setEpoch(migration.epoch())
                .setMillisInState(Duration.between(migration.stateSince(), now).toMillis())
                .build();
    }

    /** @param cause stable code */
    MigrationEvent refused(MigrationRequest request, String cause, String detail, Instant now) {
        return MigrationEvent.newBuilder()
                .setId(request.getId() + "/" + MigrationState.REFUSED)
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
                .setExecutor(executor)
                .setTimestamp(now.toEpochMilli())
                .setEventTime(timeScale.toEventTime(now).toEpochMilli())
                .setVerdict(request.getVerdict().name())
                .setPredictedArrival(request.getPredictedArrival())
                .setGroup(request.getGroup())
                .setTrigger(MoveRequests.triggerOf(request).name())
                .setReason(request.getReason())
                .build();
    }

    /** An event of the move of a whole customer, which names the item {@link ItemId#WHOLE_CUSTOMER}. */
    MigrationEvent.Builder ofCustomer(Move move, MigrationState state, Instant now) {
        return MigrationEvent.newBuilder()
                .setId(move.id() + "/" + state)
                .setMigrationId(move.id())
                .setCustomerId(move.customerId())
                .setItemId(ItemId.WHOLE_CUSTOMER)
                .setSourcePartition(move.source().name())
                .setTargetPartition(move.target().name())
                .setFromState("")
                .setState(state)
                .setOutcome(OutcomeRules.outcomeOf(state))
                .setCause(Cause.PROCEEDED.name())
                .setEpoch(0)
                .setClaim(0)
                .setExecutor(executor)
                .setTimestamp(now.toEpochMilli())
                .setEventTime(timeScale.toEventTime(now).toEpochMilli())
                .setVerdict(Verdict.CONFIDENT.name())
                .setGroup(move.id())
                .setTrigger(move.trigger())
                .setReason(move.reason());
    }

    private MigrationEvent.Builder base(MigrationRecord record, MigrationState state, AbortFacts abort, Instant at) {
        MoveOutcome outcome = OutcomeRules.outcomeOf(state, abort.dropsShadow());
        boolean end = state == MigrationState.DONE || state == MigrationState.ABORTED;
        String claim = end ? "" : "/" + record.claim();
        return MigrationEvent.newBuilder()
                .setId(record.migrationId() + claim + "/" + state)
                .setMigrationId(record.migrationId())
                .setCustomerId(record.item().customerId())
                .setItemId(record.item().itemId())
                .setSourcePartition(record.sourceHome().partition().name())
                .setTargetPartition(record.target().name())
                .setState(state)
                .setOutcome(outcome)
                // An abort that comes too late finds the move committed.
                .setLastFailure(
                        outcome == MoveOutcome.MOVED
                                ? null
                                : abort.lastFailure().orElse(null))
                .setClaim(record.claim())
                .setExecutor(executor)
                .setTimestamp(at.toEpochMilli())
                .setEventTime(timeScale.toEventTime(at).toEpochMilli())
                .setVerdict(record.verdict().name())
                .setPredictedArrival(eventMillis(record.predictedArrival()))
                .setGroup(record.group().orElse(null))
                .setTrigger(record.origin().trigger())
                .setReason(isBeforeOutcome(state) ? "" : record.origin().reason());
    }

    /** The steps of the copy would only repeat the reason, and make the topic larger. */
    private static boolean isBeforeOutcome(MigrationState state) {
        return state.compareTo(MigrationState.REGISTERED) > 0 && state.compareTo(MigrationState.COMMITTED) < 0;
    }

    private @Nullable Long eventMillis(Optional<Instant> clock) {
        return clock.map(instant -> timeScale.toEventTime(instant).toEpochMilli())
                .orElse(null);
    }
}
