package io.foreshard.cli.moves;

import io.foreshard.cli.CommandFailure;
import io.foreshard.cli.Deployment;
import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.migrations.MigrationRecordStore;
import io.foreshard.controlplane.shardmap.ShardMap;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.operations.actions.OperatorRequests;
import io.foreshard.schemas.MigrationEvent;
import io.foreshard.schemas.MigrationRequest;
import io.foreshard.schemas.MigrationState;
import io.foreshard.schemas.MoveOutcome;
import io.foreshard.schemas.moves.OutcomeRules;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
        name = "retry",
        description = {
            "Asks the executors once more for the latest migration of an item or a customer, if that was aborted or refused.",
            "It starts from where the item is now; the control group does not matter, policies do, like any request of an operator."
        })
public final class RetryCommand extends RequestCommand {

    @Parameters(paramLabel = "CUSTOMER[:ITEM]")
    private String item = "";

    @Mixin
    private AuthorOptions author = new AuthorOptions();

    @Override
    int run(EtcdClient client) {
        ItemId id = deployment.itemOrCustomer(item);
        MigrationEvent latest = MigrationHistory.ofCustomer(deployment, id.customerId())
                .latestByItem()
                .get(id.itemId());
        if (latest == null) {
            throw new CommandFailure("no migration of " + item + " is on record");
        }
        boolean isCustomer = id.itemId().equals(ItemId.WHOLE_CUSTOMER);
        Home home = isCustomer
                ? new ShardMap(client).homeOfCustomer(id.customerId())
                : new ShardMap(client).locate(id).home();
        // A customer's home may have arrived while some of its items have not.
        if (home.partition().name().equals(latest.getTargetPartition())
                && !(isCustomer && OutcomeRules.endsWithoutMove(latest))) {
            return reportArrived(client, id, home.partition());
        }
        MigrationState state = stateOf(latest, id, client);
        boolean stays = latest.getOutcome() != MoveOutcome.PENDING && latest.getOutcome() != MoveOutcome.MOVED;
        if (!stays || state == MigrationState.ABORTING) {
            throw new CommandFailure("the latest migration of " + item + ", " + latest.getMigrationId() + " to "
                    + latest.getTargetPartition()
                    + (state == MigrationState.ABORTING
                            ? ", is still being aborted; see: foreshard migrations " + item
                            : ", did not fail: it is " + state));
        }
        PartitionId target = Deployment.known(deployment.configuration(), latest.getTargetPartition());
        MigrationRequest request =
                OperatorRequests.by(deployment.configuration(), author.author()).of(id, home, target);
        String description = request.getId() + " to " + target + ", since " + latest.getMigrationId() + " was " + state
                + " (" + latest.getCause() + ")";
        return request(client, List.of(request), description);
    }

    /** An abort is complete when its record has left etcd, which is what "cancel" waits for. Its last event can reach Kafka later. */
    private static MigrationState stateOf(MigrationEvent latest, ItemId item, EtcdClient client) {
        boolean abortIsComplete = latest.getState() == MigrationState.ABORTING
                && new MigrationRecordStore(client).get(item).isEmpty();
        return abortIsComplete ? MigrationState.ABORTED : latest.getState();
    }
}
