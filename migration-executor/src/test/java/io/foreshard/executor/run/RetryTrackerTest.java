package io.foreshard.executor.run;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.migration.Migration;
import io.foreshard.core.migration.MigrationLimits;
import io.foreshard.core.migration.MigrationProtocol;
import io.foreshard.core.migration.MigrationRecord;
import io.foreshard.core.migration.MigrationState;
import io.foreshard.core.migration.Origin;
import io.foreshard.core.migration.Phase;
import io.foreshard.core.migration.Signal;
import io.foreshard.core.migration.StoredRecord;
import io.foreshard.core.migration.Verdict;
import io.foreshard.core.store.CommandOutcome;
import io.foreshard.core.store.OwnerRecord;
import io.foreshard.core.store.StoreCommand;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Failing clean-ups under the real protocol, with a clock that the test sets. */
class RetryTrackerTest {

    private static final Instant START = Instant.parse("2026-03-01T12:00:00Z");

    private final MigrationProtocol protocol = new MigrationProtocol(MigrationLimits.DEFAULTS);
    private final RetryTracker retries = new RetryTracker();
    private final List<String> reports = new ArrayList<>();
    private Instant now = START.plusSeconds(3600);

    @Test
    void aRefusedDeletionIsReportedOnceAndTriedEverMoreRarely() {
        Migration at = deleting();
        List<Long> waits = new ArrayList<>();
        for (int i = 0; i < 12; i++) {
            CommandOutcome refusal =
                    new CommandOutcome(false, OwnerRecord.NONE, 0, Optional.empty(), Optional.of("still referenced"));
            at = step(at, EffectRunner.answer(StoreCommand.Kind.DELETE_RELEASED, refusal, at.ticket()));
            waits.add(retries.backoff(at).toMillis());
            now = now.plus(retries.backoff(at));
        }
        assertEquals(
                List.of(100L, 200L, 400L, 800L, 1600L, 3200L, 6400L, 12800L, 25600L, 51200L, 60000L, 60000L), waits);
        assertEquals(List.of("the old copy in eu-1 cannot be deleted: still referenced"), reports);
        assertTrue(retries.isDeletionBlocked());

        at = step(at, new Signal.Executed(at.ticket(), new CommandOutcome(true, OwnerRecord.NONE, 0)));
        assertEquals(Optional.empty(), retries.obstacle());
        assertEquals(Duration.ZERO, retries.backoff(at));
    }

    @Test
    void anOutageIsReportedAtItsFifthFailureAndThenAtMostOncePerMinute() {
        Migration at = deleting();
        for (int i = 1; i <= 12; i++) {
            at = step(at, new Signal.Failed(at.ticket(), "no answer " + i));
            now = now.plusSeconds(10);
        }
        assertEquals(
                List.of(
                        "the old copy in eu-1 cannot be deleted: no answer 5",
                        "the old copy in eu-1 cannot be deleted: no answer 11"),
                reports);
        assertEquals(Duration.ofSeconds(5), retries.backoff(at));
    }

    @Test
    void aThawIsNeverPutOffForLongBecauseWritersWait() {
        Migration at = takenOver(MigrationState.ABORTING);
        for (int i = 0; i < 12; i++) {
            at = step(at, new Signal.Failed(at.ticket(), "permission denied", true));
        }
        assertEquals(List.of("the item cannot be thawed in eu-1: permission denied"), reports);
        assertEquals(Duration.ofSeconds(5), retries.backoff(at));
        assertFalse(retries.isDeletionBlocked());
    }

    /** The protocol reads the record after each such refusal and begins the deletion anew, so it does not count the tries itself. */
    @Test
    void aRefusalByTheOwnerRecordBacksOffToo() {
        Migration at = deleting();
        for (int i = 0; i < 5; i++) {
            at = step(at, new Signal.Rejected(at.ticket(), new CommandOutcome(false, OwnerRecord.NONE, 0)));
            at = step(at, new Signal.Seen(at.ticket(), Optional.of(new StoredRecord(at.record(), 7, 10))));
            at = step(at, new Signal.Woken());
        }
        assertEquals(Phase.DELETING, at.phase());
        assertEquals(Duration.ofMillis(1600), retries.backoff(at));
        assertEquals(1, reports.size());
    }

    private Migration deleting() {
        return step(takenOver(MigrationState.COOLDOWN), new Signal.Woken());
    }

    private Migration takenOver(MigrationState state) {
        MigrationRecord record = new MigrationRecord(
                "m-1",
                new ItemId("anna", "cart"),
                new Home(new PartitionId("eu-1"), 3),
                new PartitionId("us-1"),
                state,
                1,
                "executor-1",
                0,
                Verdict.CONFIDENT,
                START,
                START,
                Optional.empty(),
                START,
                "PROCEEDED",
                Optional.empty(),
                Optional.empty(),
                Origin.UNKNOWN);
        Migration claiming = protocol.takeOver(new StoredRecord(record, 7, 9), "executor-2", now)
                .next();
        return step(claiming, new Signal.Persisted(claiming.ticket(), new StoredRecord(claiming.record(), 7, 10)));
    }

    private Migration step(Migration at, Signal signal) {
        retries.observe(at, signal, now).ifPresent(reports::add);
        return protocol.step(at, signal, now).next();
    }
}
