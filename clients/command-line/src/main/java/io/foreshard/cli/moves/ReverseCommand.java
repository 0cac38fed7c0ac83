package io.foreshard.cli.moves;

import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.shardmap.ShardMap;
import io.foreshard.operations.actions.OperatorRequests;
import io.foreshard.schemas.MigrationRequest;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
        name = "reverse",
        description = {
            "Asks the executors to reverse the latest migration of an item or a customer.",
            "The move back need not wait for the end of the cooldown."
        })
public final class ReverseCommand extends RequestCommand {

    @Parameters(paramLabel = "CUSTOMER[:ITEM]")
    private String item = "";

    @Mixin
    private AuthorOptions author = new AuthorOptions();

    @Override
    int run(EtcdClient client) {
        MigrationRequest request = OperatorRequests.by(deployment.configuration(), author.author())
                .reversal(new ShardMap(client), deployment.itemOrCustomer(item));
        return request(
                client,
                List.of(request),
                request.getId() + ", from " + request.getSourcePartition() + " back to "
                        + request.getTargetPartition());
    }
}
