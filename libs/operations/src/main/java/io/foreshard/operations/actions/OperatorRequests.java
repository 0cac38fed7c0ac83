package io.foreshard.operations.actions;

import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.controlplane.shardmap.MapEntry;
import io.foreshard.controlplane.shardmap.ShardMap;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.migration.Trigger;
import io.foreshard.operations.OperationException;
import io.foreshard.schemas.MigrationRequest;
import io.foreshard.workflows.residency.MoveRequests;
import java.time.Duration;
import java.time.InstantSource;

/**
 * Makes an operator's requests for moves, which go to the same topic as the planner's and are cut over as soon as they are copied. Immutable.
 *
 * @param reason what {@code history} shows for these moves
 */
public record OperatorRequests(ForeshardConfiguration configuration, String reason) {

    /** A request that no executor has taken by then is refused. */
    public static final Duration DEADLINE = Duration.ofMinutes(5);

    public static OperatorRequests by(ForeshardConfiguration configuration, Author author) {
        return new OperatorRequests(
                configuration,
                "asked for by " + author.name() + (author.reason().isEmpty() ? "" : ": " + author.reason()));
    }

    public MigrationRequest of(ItemId item, Home home, PartitionId target) {
        return request(item, home, target);
    }

    /**
     * Returns the request that moves an item or a customer back to its former home.
     *
     * @throws OperationException if it has none
     */
    public MigrationRequest reversal(ShardMap map, ItemId item) {
        MapEntry entry = item.itemId().equals(ItemId.WHOLE_CUSTOMER)
                ? map.customer(item.customerId())
                        .filter(own -> own.migrationId().isPresent())
                        .orElseThrow(
                                () -> OperationException.refused("customer " + item.customerId() + " was never moved"))
                : map.entryOf(item)
                        .orElseThrow(() -> OperationException.refused(item
                                + " was never moved alone: it has no entry of its own; to move its customer back, run: foreshard reverse "
                                + item.customerId()));
        PartitionId back = entry.previous()
                .orElseThrow(
                        () -> OperationException.refused("the entry of " + item + " names no home before this one"));
        if (configuration.partition(back).isEmpty()) {
            throw OperationException.refused(
                    "the former home of " + item + ", partition " + back + ", is not in the configuration");
        }
        return of(item, entry.home(), back);
    }

    private MigrationRequest request(ItemId item, Home home, PartitionId target) {
        return new MoveRequests(configuration.timeScale(), InstantSource.system(), DEADLINE)
                .of(Trigger.OPERATOR, item, home, target, reason)
                .build();
    }
}
