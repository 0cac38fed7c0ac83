package io.foreshard.executor.intake;

import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.TimeScale;
import io.foreshard.core.migration.MigrationRecord;
import io.foreshard.core.migration.MigrationState;
import io.foreshard.core.migration.Origin;
import io.foreshard.core.migration.Verdict;
import io.foreshard.executor.run.Limit;
import io.foreshard.schemas.MigrationRequest;
import io.foreshard.workflows.residency.MoveRequests;
import java.time.Instant;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;

/**
 * A request of valid form and where it came from. Immutable.
 *
 * @param notBefore clock time before which it is not tried again
 * @param heldBy the limit that it waits or waited for
 */
record IncomingRequest(
        TopicPartition partition,
        long offset,
        ItemId item,
        PartitionId source,
        PartitionId target,
        MigrationRequest request,
        Instant notBefore,
        Optional<Limit> heldBy) {

    IncomingRequest after(Instant time) {
        return new IncomingRequest(partition, offset, item, source, target, request, time, heldBy);
    }

    IncomingRequest heldBy(Limit limit) {
        return new IncomingRequest(partition, offset, item, source, target, request, notBefore, Optional.of(limit));
    }

    /** Whether it waits for the end of another migration of the item, because it has to happen in any case. */
    boolean isPatient() {
        return MoveRequests.triggerOf(request).isMandatory();
    }

    /** The record to create: its times are clock times. */
    MigrationRecord toRecord(String executor, TimeScale scale, Instant now) {
        MigrationRecord record = new MigrationRecord(
                request.getId(),
                item,
                new Home(source, request.getExpectedEpoch()),
                target,
                MigrationState.PLANNED,
                1,
                executor,
                0,
                request.getVerdict() == io.foreshard.schemas.Verdict.CONFIDENT ? Verdict.CONFIDENT : Verdict.PROBATION,
                scale.toClockTime(Instant.ofEpochMilli(request.getCreatedAt())),
                scale.toClockTime(Instant.ofEpochMilli(request.getDeadline())),
                Optional.ofNullable(request.getPredictedArrival())
                        .map(Instant::ofEpochMilli)
                        .map(scale::toClockTime),
                now,
                "REQUESTED",
                Optional.ofNullable(request.getGroup()),
                Optional.ofNullable(request.getReverses()),
                new Origin(MoveRequests.triggerOf(request).name(), request.getReason()));
        return request.getKeysAtHome() ? record.ofCustomer() : record;
    }
}
