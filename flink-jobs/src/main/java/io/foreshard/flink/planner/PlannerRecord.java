package io.foreshard.flink.planner;

import io.foreshard.core.Home;
import io.foreshard.core.migration.Trigger;
import io.foreshard.schemas.AccessAnomaly;
import io.foreshard.schemas.AccessRun;
import io.foreshard.schemas.CustomerQuery;
import io.foreshard.schemas.MigrationEvent;
import io.foreshard.schemas.MigrationState;
import io.foreshard.schemas.MobilityScore;
import io.foreshard.schemas.ShardMapChange;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.avro.specific.SpecificRecord;

/**
 * One record of any of the topics that the planner joins: about one item of a customer, or, for policies and statuses, about
 * all, with empty ids. The record inside is never changed.
 *
 * @param id what repeats share
 * @param eventTimeMillis changes of the map, queries, policies and statuses have none
 */
record PlannerRecord(SpecificRecord value, String id, String customerId, String itemId, OptionalLong eventTimeMillis) {

    static PlannerRecord of(SpecificRecord value) {
        if (value instanceof MobilityScore score) {
            return timed(score, score.getId(), score.getCustomerId(), score.getItemId(), score.getWindowEnd());
        }
        if (value instanceof AccessRun run) {
            return timed(run, run.getId(), run.getCustomerId(), run.getItemId(), run.getLastAccess());
        }
        if (value instanceof AccessAnomaly anomaly) {
            return timed(
                    anomaly, anomaly.getId(), anomaly.getCustomerId(), anomaly.getItemId(), anomaly.getTimestamp());
        }
        if (value instanceof MigrationEvent event) {
            return timed(event, event.getId(), event.getCustomerId(), event.getItemId(), event.getEventTime());
        }
        if (value instanceof ShardMapChange change && change.getCustomerId() != null && change.getItemId() != null) {
            String id = "map/" + change.getItemId() + '/' + change.getRevision();
            return new PlannerRecord(change, id, change.getCustomerId(), change.getItemId(), OptionalLong.empty());
        }
        if (value instanceof CustomerQuery query) {
            return new PlannerRecord(query, query.getId(), query.getCustomerId(), "", OptionalLong.empty());
        }
        return new PlannerRecord(value, "", "", "", OptionalLong.empty());
    }

    private static PlannerRecord timed(SpecificRecord value, String id, String customerId, String itemId, long millis) {
        return new PlannerRecord(value, id, customerId, itemId, OptionalLong.of(millis));
    }

    /** The home that the record names; a newer one than is known is news, whichever topic brings it first. */
    Optional<Home> home() {
        if (value instanceof MobilityScore score) {
            return Observations.home(score.getHomePartition(), score.getHomeEpoch());
        }
        if (value instanceof AccessRun run) {
            return Observations.home(run.getHomePartition(), run.getHomeEpoch());
        }
        if (value instanceof ShardMapChange change) {
            return Observations.home(change.getPartition(), change.getEpoch());
        }
        if (value instanceof MigrationEvent event && namesHome(event)) {
            return Observations.home(event.getTargetPartition(), event.getEpoch());
        }
        return Optional.empty();
    }

    /** The move of a whole customer has no commit. That of an item is done only after its cooldown, when another job may have booked it. */
    static boolean isSwitchOfHome(MigrationEvent event) {
        return event.getState() == MigrationState.COMMITTED
                || (event.getState() == MigrationState.DONE
                        && event.getMigrationId().equals(event.getGroup()));
    }

    /** A customer whom the planner has sent ends at the target. A drain may take its items out of a partition and leave its home in a third one. */
    private static boolean namesHome(MigrationEvent event) {
        return isSwitchOfHome(event)
                && (event.getState() == MigrationState.COMMITTED
                        || Trigger.named(event.getTrigger()).followsDemand());
    }

    /** Whether the item was accessed and the record names its home: such a record makes an item known. */
    boolean showsAccesses() {
        return value instanceof MobilityScore || value instanceof AccessRun;
    }

    /** Returns whether this is the analyzer's last score of an item that has expired or was deleted. */
    boolean endsItem() {
        return value instanceof MobilityScore score
                && score.getAccesses() == 0
                && score.getForecasts().isEmpty();
    }

    /** Whether the item's entry left the map: what was known of it is void. */
    boolean removesItem() {
        return value instanceof ShardMapChange change && change.getPartition() == null;
    }
}
