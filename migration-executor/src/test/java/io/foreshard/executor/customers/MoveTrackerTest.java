package io.foreshard.executor.customers;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.TimeScale;
import io.foreshard.core.migration.Trigger;
import io.foreshard.schemas.MigrationEvent;
import io.foreshard.schemas.MigrationRequest;
import io.foreshard.schemas.MigrationState;
import io.foreshard.schemas.moves.OutcomeRules;
import io.foreshard.workflows.residency.MoveRequests;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MoveTrackerTest {

    private static final Home SOURCE = new Home(new PartitionId("eu-1"), 1);
    private static final Home TARGET = new Home(new PartitionId("us-1"), 2);

    private final List<MigrationRequest> sent = new ArrayList<>();
    private Home home = SOURCE;
    private boolean isRunning;
    private long seconds;
    private final MoveTracker tracker = new MoveTracker(
            new MoveTracker.Servers() {
                @Override
                public void send(MigrationRequest request) {
                    sent.add(request);
                }

                @Override
                public Home homeOf(MigrationRequest request) {
                    return home;
                }

                @Override
                public boolean isRunning(MigrationRequest request) {
                    return isRunning;
                }
            },
            () -> TimeUnit.SECONDS.toNanos(seconds));
    private final MigrationRequest cart = requestFor("cart");
    private final CompletableFuture<MoveTracker.Outcome> outcome = tracker.request(cart);

    private static MigrationRequest requestFor(String item) {
        return new MoveRequests(TimeScale.REAL, InstantSource.fixed(Instant.EPOCH), Duration.ofMinutes(5))
                .of(Trigger.POLICY, new ItemId("ann", item), SOURCE, TARGET.partition(), "a test")
                .build();
    }

    private void answer(MigrationRequest request, MigrationState state, String cause, String detail) {
        tracker.onEvent(MigrationEvent.newBuilder()
                .setId(request.getId() + "/" + state)
                .setMigrationId(request.getId())
                .setCustomerId("ann")
                .setItemId(request.getItemId())
                .setSourcePartition(request.getSourcePartition())
                .setTargetPartition(request.getTargetPartition())
                .setFromState("")
                .setState(state)
                .setOutcome(OutcomeRules.outcomeOf(state))
                .setCause(cause)
                .setDetail(detail)
                .setEpoch(TARGET.epoch())
                .setClaim(1)
                .setExecutor("test")
                .setTimestamp(0)
                .setEventTime(0)
                .build());
    }

    private void pass(int time) {
        for (int second = 0; second < time; second++) {
            seconds++;
            tracker.lookAtSilent();
        }
    }

    private Optional<MoveTracker.Result> result() {
        return outcome.isDone() ? Optional.of(outcome.join().result()) : Optional.empty();
    }

    @Test
    void anItemHasArrivedWhenBothStoresKnowIt() {
        answer(cart, MigrationState.COMMITTED, "", "");
        assertEquals(Optional.empty(), result());

        answer(cart, MigrationState.COOLDOWN, "", "");

        assertEquals(Optional.of(MoveTracker.Result.ARRIVED), result());
        assertTrue(tracker.isIdle());
    }

    @Test
    void theMapAnswersForAnEventThatAKilledExecutorHasLost_wellWithinALease() {
        home = TARGET;

        pass(5);

        assertEquals(Optional.of(MoveTracker.Result.ARRIVED), result());
    }

    @Test
    void aSilentRequestWasOvertakenIfItsItemHasAnotherEpoch() {
        home = new Home(SOURCE.partition(), 7);

        pass(5);

        assertEquals(Optional.of(MoveTracker.Result.NOT_STARTED), result());
    }

    @ParameterizedTest
    @CsvSource({
        "MAP_CHANGED,NOT_STARTED",
        "MIGRATION_IN_PROGRESS,NOT_STARTED",
        "EXPIRED,NOT_STARTED",
        "POLICY_REGION,FAILED"
    })
    void aRefusalSaysWhetherALaterRequestMaySucceed(String cause, MoveTracker.Result expected) {
        answer(cart, MigrationState.REFUSED, cause, "");

        assertEquals(Optional.of(expected), result());
    }

    @Test
    void anAbortKeepsTheReasonOfItsFirstEvent() {
        answer(cart, MigrationState.ABORTING, "ABORT_REQUESTED", "cancelled by ann");
        assertEquals(Optional.empty(), result());

        answer(cart, MigrationState.ABORTED, "ABORT_REQUESTED", "");

        assertEquals(
                new MoveTracker.Outcome(
                        MoveTracker.Result.FAILED, "ABORT_REQUESTED (cancelled by ann)", "cancelled by ann"),
                outcome.join());
    }

    @Test
    void anAbortThatCannotCleanUpIsNotWaitedFor() {
        answer(cart, MigrationState.ABORTING, "STORE_FAILED", "");

        pass(5);

        assertEquals(Optional.of(MoveTracker.Result.FAILED), result());
    }

    @Test
    void aRequestIsRepeatedAfterHalfAMinuteOfSilence_andGivenUpAfterItsDeadline() {
        pass(29);
        assertEquals(List.of(cart), sent);
        pass(1);
        assertEquals(List.of(cart, cart), sent);

        pass(329);
        assertEquals(Optional.empty(), result());
        pass(1);
        assertEquals("no executor has answered", outcome.join().obstacle());
    }

    @Test
    void aRequestThatWaitsBehindOthersIsNotRepeated() {
        MigrationRequest other = requestFor("wishes");
        var _ = tracker.request(other);

        for (int i = 0; i < 5; i++) {
            pass(20);
            answer(other, MigrationState.COPYING, "", "");
        }

        assertEquals(List.of(cart, other), sent);
    }

    @Test
    void aCopyThatTakesAnHourIsNeitherRepeatedNorGivenUp() {
        isRunning = true;

        pass(3_600);
        answer(cart, MigrationState.ABORTED, "PAUSE_TOO_LONG", "");

        assertEquals(List.of(cart), sent);
        assertEquals(Optional.of(MoveTracker.Result.TOO_BUSY), result());
    }
}
