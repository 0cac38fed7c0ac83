package io.foreshard.cli;

import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.partitions.etcd.EtcdClient;
import io.foreshard.partitions.etcd.MapEntry;
import io.foreshard.partitions.etcd.ShardMap;
import io.foreshard.schemas.MigrationRequest;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
        name = "reverse",
        description = {
            "Asks the executors to reverse the latest migration of an item.",
            "The move back need not wait for the end of the cooldown."
        })
final class ReverseCommand extends RequestCommand {

    @Parameters(paramLabel = "CUSTOMER:ITEM")
    private String item = "";

    @Override
    int run(EtcdClient client) {
        ItemId id = ItemId.parse(item);
        MapEntry entry = new ShardMap(client)
                .items(id.customerId()).stream()
                        .filter(one -> one.item().equals(id))
                        .flatMap(one -> one.entry().stream())
                        .findFirst()
                        .orElseThrow(() -> new CommandFailure(item + " was never moved: it has no entry of its own"));
        PartitionId back = entry.previous()
                .orElseThrow(() -> new CommandFailure("the entry of " + item + " names no home before this one"));
        MigrationRequest request =
                Requests.of(deployment, id, entry.home(), Deployment.known(deployment.configuration(), back.name()));
        return request(
                client,
                List.of(request),
                request.getId() + ", from " + entry.home().partition() + " back to " + back);
    }
}
