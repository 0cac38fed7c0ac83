package io.foreshard.cli.policy;

import io.foreshard.cli.DeploymentCommand;
import io.foreshard.partitions.etcd.EtcdClient;
import io.foreshard.partitions.etcd.PolicyRegister;
import io.foreshard.runtime.VisibleText;
import io.foreshard.schemas.PlacementPolicy;
import java.time.Instant;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
        name = "remove",
        description = "Ends a policy. Data that it has moved stays where it is until the planner moves it.")
final class RemoveCommand extends DeploymentCommand {

    @Parameters(paramLabel = "NAME")
    private String name = "";

    @Override
    protected int run() {
        PolicyRecords records = new PolicyRecords(deployment);
        PolicyRecords.Content content = records.read();
        try (EtcdClient client = deployment.etcd()) {
            PolicyRegister register = new PolicyRegister(client);
            PlacementPolicy policy =
                    register.names().contains(name) && !content.byId().containsKey(name)
                            ? PlacementPolicy.newBuilder().setId(name).build()
                            : content.require(name);
            records.publish(PlacementPolicy.newBuilder(policy)
                    .setDeleted(true)
                    .setUpdatedAt(Instant.now().toEpochMilli())
                    .build());
            register.remove(name);
        }
        out().println("removed: " + VisibleText.of(name));
        return 0;
    }
}
