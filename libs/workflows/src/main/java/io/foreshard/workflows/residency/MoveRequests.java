package io.foreshard.workflows.residency;

import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.TimeScale;
import io.foreshard.core.migration.Trigger;
import io.foreshard.schemas.MigrationRequest;
import io.foreshard.schemas.RequestPurpose;
import io.foreshard.schemas.RequestTrigger;
import io.foreshard.schemas.Verdict;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.UUID;

/**
 * Builds the requests of all moves that are not the planner's. They are cut over as soon as they are copied. Immutable.
 *
 * @param timeScale converts the clock to the event time that requests carry
 * @param timeToLive a request that no executor has taken after this time is refused
 */
public record MoveRequests(TimeScale timeScale, InstantSource clock, Duration timeToLive) {

    /** Returns a complete request with a new id, to which the caller may add a group. */
    public MigrationRequest.Builder of(Trigger trigger, ItemId item, Home home, PartitionId target, String reason) {
        Instant now = clock.instant();
        return MigrationRequest.newBuilder()
                .setId(trigger.idPrefix() + UUID.randomUUID())
                .setCustomerId(item.customerId())
                .setItemId(item.itemId())
                .setSourcePartition(home.partition().name())
                .setTargetPartition(target.name())
                .setExpectedEpoch(home.epoch())
                .setVerdict(Verdict.CONFIDENT)
                .setTrigger(RequestTrigger.valueOf(trigger.requestedAs().name()))
                .setPurpose(
                        trigger == trigger.requestedAs() ? RequestPurpose.NONE : RequestPurpose.valueOf(trigger.name()))
                .setCreatedAt(timeScale.toEventTime(now).toEpochMilli())
                .setDeadline(timeScale.toEventTime(now.plus(timeToLive)).toEpochMilli())
                .setReason(reason);
    }

    public static Trigger triggerOf(MigrationRequest request) {
        return Trigger.ofRequest(
                request.getTrigger().name(), request.getPurpose().name());
    }
}
