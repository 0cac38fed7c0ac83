package io.foreshard.executor.run;

import io.foreshard.controlplane.shardmap.MapEntry;
import io.foreshard.core.migration.MigrationRecord;
import io.foreshard.core.migration.MigrationState;
import io.foreshard.core.migration.Signal;
import io.foreshard.core.migration.StoredRecord;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Judges a request for an item that has or had a migration. Thread-safe; nothing blocks.
 *
 * @param endCooldown ends the cooldown of a migration if this executor can, and answers whether it is over
 */
record Conflicts(
        ControlPlane plane,
        MigrationObserver observer,
        Function<MigrationRecord, CompletableFuture<Boolean>> endCooldown) {

    private static final Logger LOG = LoggerFactory.getLogger(Conflicts.class);

    /**
     * What an existing record means for a request. One in cooldown is removed if the request is its reverse, unless its old copy is known to be undeletable:
     * the reverse would have to replace that copy, and if it were aborted, it could not clean up either. It gives up its cooldown if the
     * request leads to a third partition, because an old copy is not worth keeping a busy item in the wrong region.
     */
    CompletableFuture<StartResult> judge(StoredRecord existing, MigrationRecord wanted) {
        if (existing.record().migrationId().equals(wanted.migrationId())) {
            return CompletableFuture.completedFuture(StartResult.REPEATED);
        }
        MigrationState state = existing.record().state();
        if (state != MigrationState.COOLDOWN && state != MigrationState.ABORTING) {
            return CompletableFuture.completedFuture(StartResult.inProgress(existing));
        }
        return plane.obstacles().read(existing.record()).thenCompose(obstacle -> {
            if (obstacle.isPresent()) {
                return CompletableFuture.completedFuture(StartResult.blocked(existing, obstacle.get()));
            }
            if (!startsFromCooldown(existing.record(), wanted)) {
                return CompletableFuture.completedFuture(StartResult.inProgress(existing));
            }
            if (wanted.target().equals(existing.record().sourceHome().partition())) {
                return replace(existing, wanted);
            }
            return endCooldown
                    .apply(existing.record())
                    .thenApply(ends -> ends ? StartResult.LATER : StartResult.inProgress(existing));
        });
    }

    private CompletableFuture<StartResult> replace(StoredRecord existing, MigrationRecord wanted) {
        // Its end is published first: once the record is gone nobody would do it.
        return observer.onReplaced(existing, wanted.migrationId())
                .thenCompose(published -> plane.records().removeCooling(existing))
                .thenApply(removed -> {
                    if (removed) {
                        LOG.info(
                                "migration {} in COOLDOWN is replaced by {}",
                                existing.record().migrationId(),
                                wanted.migrationId());
                    }
                    return StartResult.LATER;
                });
    }

    private static boolean startsFromCooldown(MigrationRecord existing, MigrationRecord wanted) {
        return existing.state() == MigrationState.COOLDOWN
                && wanted.sourceHome().partition().equals(existing.target());
    }

    /** Why the record could not be created; a request that was fulfilled before is no refusal. */
    CompletableFuture<StartResult> refusal(MigrationRecord wanted, Signal why) {
        if (why instanceof Signal.Seen seen && seen.current().isPresent()) {
            return judge(seen.current().get(), wanted);
        }
        String detail = why instanceof Signal.Declined declined ? declined.why() : "the record vanished";
        return plane.map()
                .entry(wanted.item())
                .thenApply(entry -> entry.flatMap(MapEntry::migrationId).equals(Optional.of(wanted.migrationId()))
                        ? StartResult.REPEATED
                        : StartResult.mapChanged(detail));
    }
}
