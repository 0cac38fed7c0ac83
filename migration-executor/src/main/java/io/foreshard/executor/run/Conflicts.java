package io.foreshard.executor.run;

import io.foreshard.controlplane.shardmap.MapEntry;
import io.foreshard.core.migration.Conflict;
import io.foreshard.core.migration.MigrationRecord;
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
            case IN_PROGRESS -> CompletableFuture.completedFuture(StartResult.inProgress(existing));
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
            return CompletableFuture.completedFuture(StartResult.mapChanged(
                    "the item has moved to " + existing.record().target() + " at epoch " + existing.epoch()));
        }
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
