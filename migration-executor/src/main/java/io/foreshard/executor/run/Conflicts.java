package io.foreshard.executor.run;

import io.foreshard.core.migration.MigrationRecord;
import io.foreshard.core.migration.MigrationState;
import io.foreshard.core.migration.Signal;
import io.foreshard.core.migration.StoredRecord;
import io.foreshard.partitions.etcd.MapEntry;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Judges a request for an item that has or had a migration. Thread-safe; nothing blocks. */
record Conflicts(ControlPlane plane, MigrationObserver observer) {

    private static final Logger LOG = LoggerFactory.getLogger(Conflicts.class);

    /** What an existing record means for a request. One in cooldown is removed if the request is its reverse. */
    CompletableFuture<StartResult> judge(StoredRecord existing, MigrationRecord wanted) {
        if (existing.record().migrationId().equals(wanted.migrationId())) {
            return CompletableFuture.completedFuture(StartResult.REPEATED);
        }
        if (!isReversedBy(existing.record(), wanted)) {
            return CompletableFuture.completedFuture(StartResult.inProgress(existing));
        }
        // Its end is published first: once the record is gone nobody would do it.
        return observer.onReplaced(existing, wanted.migrationId())
                .thenCompose(published -> plane.records().remove(wanted.item(), existing.revision()))
                .thenApply(removal -> {
                    LOG.info(
                            "migration {} in COOLDOWN is replaced by {}: {}",
                            existing.record().migrationId(),
                            wanted.migrationId(),
                            removal.getClass().getSimpleName());
                    return StartResult.LATER;
                });
    }

    private static boolean isReversedBy(MigrationRecord existing, MigrationRecord wanted) {
        return existing.state() == MigrationState.COOLDOWN
                && wanted.target().equals(existing.sourceHome().partition())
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
