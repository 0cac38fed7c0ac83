package io.foreshard.flink.planner;

import io.foreshard.analysis.AnalyzerObservations;
import io.foreshard.configuration.policies.PoliciesInForce;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.flink.topics.RecordSource;
import io.foreshard.schemas.AccessAnomaly;
import io.foreshard.schemas.AccessRun;
import io.foreshard.schemas.MapScope;
import io.foreshard.schemas.MigrationEvent;
import io.foreshard.schemas.MobilityScore;
import io.foreshard.schemas.PartitionStatus;
import io.foreshard.schemas.PlacementPolicy;
import io.foreshard.schemas.ShardMapChange;
import io.foreshard.schemas.codec.Topic;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * What the planner reads. Every field that a decision looks at is tried out here, so that a broken record ends in the dead
 * letters and not the job.
 */
final class PlannerSources {

    private PlannerSources() {}

    static RecordSource<MobilityScore> scores() {
        return RecordSource.of(MobilityScore.class, Topic.MOBILITY_SCORES).checkedBy(score -> {
            readable(AnalyzerObservations.of(score), Observations.home(score.getHomePartition(), score.getHomeEpoch()));
            return identity(score.getCustomerId(), score.getItemId());
        });
    }

    static RecordSource<AccessRun> runs() {
        return RecordSource.of(AccessRun.class, Topic.ACCESS_RUNS).checkedBy(run -> {
            readable(AnalyzerObservations.of(run), Observations.home(run.getHomePartition(), run.getHomeEpoch()));
            readable(Observations.customerHome(run));
            return identity(run.getCustomerId(), run.getItemId());
        });
    }

    /** An anomaly reaches decisions through the score that it triggers. The topic is still read, because savepoints hold the state of this source. */
    static RecordSource<AccessAnomaly> anomalies() {
        return RecordSource.of(AccessAnomaly.class, Topic.ACCESS_ANOMALIES)
                .checkedBy(anomaly -> identity(anomaly.getCustomerId(), anomaly.getItemId()));
    }

    static RecordSource<ShardMapChange> shardMap() {
        return RecordSource.of(ShardMapChange.class, Topic.SHARD_MAP).checkedBy(change -> {
            readable(Observations.home(change.getPartition(), change.getEpoch()));
            return change.getScope() == MapScope.ITEM
                    ? identity(change.getCustomerId(), change.getItemId())
                    : Optional.empty();
        });
    }

    static RecordSource<MigrationEvent> migrations() {
        return RecordSource.of(MigrationEvent.class, Topic.MIGRATION_EVENTS).checkedBy(event -> {
            readable(new PartitionId(event.getSourcePartition()), new PartitionId(event.getTargetPartition()));
            return identity(event.getCustomerId(), event.getItemId());
        });
    }

    static RecordSource<PlacementPolicy> policies() {
        return RecordSource.of(PlacementPolicy.class, Topic.PLACEMENT_POLICIES)
                .checkedBy(policy -> readable(PoliciesInForce.toPolicy(policy)));
    }

    static RecordSource<PartitionStatus> statuses() {
        return RecordSource.of(PartitionStatus.class, Topic.PARTITION_STATUS)
                .checkedBy(status -> readable(Observations.of(status)));
    }

    private static Optional<String> identity(@Nullable String customerId, @Nullable String itemId) {
        return customerId == null || itemId == null
                ? Optional.of("customerId or itemId is absent")
                : ItemId.violation(customerId, itemId);
    }

    /** No violation: whatever is unreadable has thrown before it got here. */
    private static Optional<String> readable(Object... unused) {
        return Optional.empty();
    }
}
