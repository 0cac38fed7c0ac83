package io.foreshard.cli;

import io.foreshard.cli.policy.PolicyRecords;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.placement.PolicySet;
import io.foreshard.partitions.etcd.EtcdClient;
import io.foreshard.partitions.etcd.ShardMap;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "migrate",
        description = "Asks the executors to move one item, or all items of a customer as one group.")
final class MigrateCommand extends DeploymentCommand {

    @Parameters(paramLabel = "CUSTOMER[:ITEM]")
    private String item = "";

    @Option(names = "--to", required = true, paramLabel = "PARTITION", description = "Target partition")
    private String to = "";

    @Option(names = "--dry-run", description = "Changes nothing: prints the steps, and what would block them")
    private boolean dryRun;

    @Override
    protected int run() {
        PartitionId target = Deployment.known(deployment.configuration(), to);
        try (EtcdClient client = deployment.etcd()) {
            return item.contains(":") ? migrate(client, ItemId.parse(item), target) : migrateAll(client, target);
        }
    }

    private int migrate(EtcdClient client, ItemId id, PartitionId target) {
        Home home = new ShardMap(client).locate(id).home();
        if (home.partition().equals(target)) {
            throw new CommandFailure(item + " is already at " + to + ", epoch " + home.epoch());
        }
        if (dryRun) {
            return dryRun(client, Map.of(id, home), target);
        }
        String migration = Requests.send(deployment, id, home, target);
        return print("requested " + migration);
    }

    private int migrateAll(EtcdClient client, PartitionId target) {
        Map<ItemId, Home> homes = CustomerItems.homes(deployment, client, item);
        if (homes.isEmpty()) {
            throw new CommandFailure("customer " + item + " has no items; one item is CUSTOMER:ITEM");
        }
        homes.values().removeIf(home -> home.partition().equals(target));
        if (homes.isEmpty()) {
            throw new CommandFailure("all items of " + item + " are already at " + to);
        }
        if (dryRun) {
            return dryRun(client, homes, target);
        }
        String group = Requests.sendGroup(deployment, item, homes, target);
        return print("requested " + homes.size() + " migrations, group " + group);
    }

    private int dryRun(EtcdClient client, Map<ItemId, Home> homes, PartitionId target) {
        PolicySet policies = new PolicyRecords(deployment).read().toPolicySet();
        boolean clear = true;
        for (Map.Entry<ItemId, Home> one : homes.entrySet()) {
            DryRun run = new DryRun(deployment, client, one.getKey(), one.getValue(), target);
            clear &= run.print(out(), policies.of(one.getKey()));
        }
        return clear ? 0 : 1;
    }

    private int print(String what) {
        out().println(what + "; follow it with: foreshard migrations");
        return 0;
    }
}
