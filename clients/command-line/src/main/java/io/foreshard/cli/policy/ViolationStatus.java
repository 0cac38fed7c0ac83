package io.foreshard.cli.policy;

import com.google.common.collect.Lists;
import io.foreshard.cli.Deployment;
import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.controls.ControlKeys;
import io.foreshard.controlplane.migrations.MigrationRecordStore;
import io.foreshard.controlplane.migrations.ParkedRecords;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.migration.MigrationRecord;
import io.foreshard.core.relocation.Relocation;
import io.foreshard.operations.kafka.TopicReading;
import io.foreshard.partitions.AsyncPartitionStore;
import io.foreshard.runtime.VisibleText;
import io.foreshard.schemas.MigrationEvent;
import io.foreshard.schemas.MigrationState;
import io.foreshard.schemas.codec.Topic;
import io.foreshard.schemas.moves.OutcomeRules;
import io.foreshard.workflows.residency.RelocationTargets;
import io.foreshard.workflows.residency.RelocationTargets.Space;
import io.foreshard.workflows.residency.ResidencyViolation;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** What becomes of violations, by the migrations under way, by what operators have set, and by how the latest attempts have failed. Immutable. */
final class ViolationStatus {

    /** The executors try again at least every minute. */
    private static final Duration RECENT = Duration.ofMinutes(10);

    private final RelocationTargets relocations;
    private final Map<ItemId, MigrationRecord> underWay = new HashMap<>();
    private final Map<ItemId, String> failures = new HashMap<>();

    /** As things are now. */
    ViolationStatus(
            Deployment deployment,
            EtcdClient etcd,
            List<AsyncPartitionStore> stores,
            List<ResidencyViolation> violations) {
        Map<PartitionId, Space> spaces = new HashMap<>();
        stores.forEach(store -> spaces.put(store.id(), Space.of(store)));
        relocations = new RelocationTargets(
                deployment.configuration(),
                new ControlKeys(etcd).read(),
                partition -> spaces.getOrDefault(partition, Space.UNREACHABLE));
        ParkedRecords parked = new ParkedRecords(etcd);
        for (List<ResidencyViolation> batch : Lists.partition(violations, ParkedRecords.MAX_BATCH)) {
            parked.get(batch.stream().map(ResidencyViolation::item).toList())
                    .forEach(one -> underWay.put(
                            one.stored().record().item(), one.stored().record()));
        }
        new MigrationRecordStore(etcd)
                .list()
                .records()
                .forEach(stored -> underWay.put(stored.record().item(), stored.record()));
        try (TopicReading events = deployment.reading(Topic.MIGRATION_EVENTS)) {
            var reader = events.decoding(MigrationEvent.class, this::take, unreadable -> {});
            events.since(Instant.now().minus(RECENT), Long.MAX_VALUE, reader);
        }
    }

    /** Events of one item come in order. */
    private void take(MigrationEvent event) {
        ItemId item = new ItemId(event.getCustomerId(), event.getItemId());
        if (OutcomeRules.endsWithoutMove(event)) {
            failures.put(item, event.getCause() + " (" + event.getDetail() + ")");
        } else if (event.getState() == MigrationState.COMMITTED) {
            failures.remove(item);
        }
    }

    /** In words. */
    String of(ResidencyViolation violation) {
        MigrationRecord record = underWay.get(violation.item());
        if (record != null) {
            return "its migration to " + record.target() + " is in state " + record.state();
        }
        if (!violation.isHome()) {
            return "a copy without a migration: it goes when the executors have cleaned up";
        }
        Relocation relocation = relocations.unlessStopped(relocations.of(violation));
        if (relocation instanceof Relocation.Blocked blocked) {
            return "stays: " + blocked.obstacle();
        }
        String failure = failures.get(violation.item());
        return "waits for its migration to " + ((Relocation.Wanted) relocation).target()
                + (failure == null ? "" : "; the last attempt failed: " + VisibleText.of(failure));
    }
}
