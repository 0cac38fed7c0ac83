package io.foreshard.executor.run;

import io.foreshard.controlplane.shardmap.MapEntry;
import io.foreshard.core.migration.Conflict;
import io.foreshard.core.migration.MigrationRecord;
import io.foreshard.core.migration.MigrationState;
import io.foreshard.core.migration.Signal;
import io.foreshard.core.migration.StoredRecord;
import io.foreshard.core.migration.Verdict;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Judges a request for an item that has or had a migration. Thread-safe; nothing blocks.
 *
 * @param endCooldown ends the cooldown of a migration if this executor can, and answers whether the request should be tried again
 */
record ConflictResolver(
        ControlPlane plane,
        ForeignShadows foreignShadows,
        Function<MigrationRecord, CompletableFuture<Boolean>> endCooldown) {

    /** Does what {@link Conflict} decides for an existing record. */
    CompletableFuture<StartResult> judge(StoredRecord existing, MigrationRecord wanted) {
        return Conflict.dependsOnCleanUp(existing.record(), wanted)
                ? plane.obstacles().read(existing.record()).thenCompose(obstacle -> resolve(existing, wanted, obstacle))
                : resolve(existing, wanted, Optional.empty());
    }

    private CompletableFuture<StartResult> resolve(
            StoredRecord existing, MigrationRecord wanted, Optional<String> obstacle) {
        return switch (Conflict.of(existing.record(), wanted, obstacle.isPresent())) {
            case REPEATED -> CompletableFuture.completedFuture(StartResult.REPEATED);
            case IN_PROGRESS ->
                CompletableFuture.completedFuture(
                        Conflict.waitsInVain(existing, wanted)
                                ? overtakenBy(existing)
                                : StartResult.inProgress(existing));
            case BLOCKED -> CompletableFuture.completedFuture(StartResult.blocked(existing, obstacle.orElseThrow()));
            case REPLACES -> replace(existing, wanted);
            case ENDS_COOLDOWN ->
                endCooldown
                        .apply(existing.record())
                        .thenApply(ends -> ends ? StartResult.LATER : StartResult.inProgress(existing));
        };
    }

    private CompletableFuture<StartResult> replace(StoredRecord existing, MigrationRecord wanted) {
        if (Conflict.isOutdated(existing, wanted)) {
            return CompletableFuture.completedFuture(overtakenBy(existing));
        }
        // The record stays until the reverse has its own: the request may still expire or be refused.
        return plane.parked()
                .parkForReverse(existing)
                .thenApply(givesWay -> givesWay ? StartResult.LATER : StartResult.inProgress(existing));
    }

    private static StartResult overtakenBy(StoredRecord cooling) {
        return StartResult.mapChanged(
                "the item has moved to " + cooling.record().target() + " at epoch " + cooling.epoch());
    }

    /** Why the record could not be created; a request that was fulfilled before is no refusal. */
    CompletableFuture<StartResult> refusal(MigrationRecord wanted, Signal why) {
        if (why instanceof Signal.Seen seen && seen.current().isPresent()) {
            StoredRecord existing = seen.current().get();
            return judge(existing, wanted)
                    .thenCompose(judged -> judged.isInProgress()
                            ? judgeForeign(existing, wanted, judged)
                            : CompletableFuture.completedFuture(judged));
        }
        String detail = why instanceof Signal.Declined declined ? declined.why() : "the record vanished";
        return plane.map()
                .entryFor(wanted)
                .thenApply(entry -> entry.flatMap(MapEntry::migrationId).equals(Optional.of(wanted.migrationId()))
                        ? StartResult.REPEATED
                        : StartResult.mapChanged(detail));
    }

    /** A probation in the hands of another executor gives way too, and the request waits while its shadow is being dropped. */
    private CompletableFuture<StartResult> judgeForeign(
            StoredRecord existing, MigrationRecord wanted, StartResult refusal) {
        MigrationRecord record = existing.record();
        if (ShadowRules.decides(wanted, record)) {
            return foreignShadows.decide(existing, wanted);
        }
        return record.verdict() == Verdict.PROBATION && record.state() == MigrationState.ABORTING
                ? plane.obstacles().read(record).thenApply(obstacle -> obstacle.isEmpty() ? StartResult.LATER : refusal)
                : CompletableFuture.completedFuture(refusal);
    }
}
