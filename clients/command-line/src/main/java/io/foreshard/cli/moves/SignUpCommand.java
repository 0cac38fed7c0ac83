package io.foreshard.cli.moves;

import io.foreshard.cli.policy.PolicyRecords;
import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.Region;
import io.foreshard.core.migration.Trigger;
import io.foreshard.core.policy.OperatorPolicy;
import io.foreshard.operations.actions.OperatorRequests;
import io.foreshard.partitions.AsyncPartitionStore;
import io.foreshard.runtime.Resources;
import io.foreshard.runtime.VisibleText;
import io.foreshard.schemas.MigrationRequest;
import io.foreshard.workflows.homes.SignUps;
import io.foreshard.workflows.residency.MoveRequests;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The subcommand {@code tables sign-up}. */
@Command(
        name = "sign-up",
        description = {
            "Gives a new customer of a table group a home in a region, or in the nearest one that the policies allow.",
            "Changes nothing for a customer who has rows or has signed up before."
        })
public final class SignUpCommand extends RequestCommand {

    @Parameters(paramLabel = "CUSTOMER:GROUP")
    private String customer = "";

    @Option(names = "--region", required = true, paramLabel = "REGION", description = "Where the customer is expected")
    private String region = "";

    @Override
    void checkArguments() {
        var _ = deployment.knownRegion(region);
        Set<String> groups = deployment.configuration().tables().keySet();
        if (!customer.contains(":") || !groups.contains(ItemId.parse(customer).itemId())) {
            throw wrongUse("'" + customer + "': expected CUSTOMER:GROUP with one of the table groups " + groups);
        }
    }

    @Override
    int run(EtcdClient client) {
        ForeshardConfiguration configuration = deployment.configuration();
        ItemId item = deployment.item(customer);
        Optional<OperatorPolicy> policy =
                new PolicyRecords(deployment).read().toPolicySet().of(item);
        SignUps.Step step;
        try (Resources open = new Resources()) {
            Map<PartitionId, AsyncPartitionStore> stores = new HashMap<>();
            configuration
                    .partitions()
                    .forEach((id, partition) -> stores.put(id, open.add(deployment.store(partition))));
            step = new SignUps(configuration, client, stores).next(item, policy, new Region(region));
        }
        if (step.target().isEmpty()) {
            out().println(VisibleText.of(item) + " is at home in " + step.home().partition());
            return 0;
        }
        MigrationRequest request = new MoveRequests(
                        configuration.timeScale(), InstantSource.system(), OperatorRequests.DEADLINE)
                .of(Trigger.SIGN_UP, item, step.home(), step.target().get(), "sign-up in " + region)
                .build();
        return request(client, List.of(request), request.getId());
    }
}
