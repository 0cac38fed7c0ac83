package io.foreshard.cli.tables;

import io.foreshard.cli.CommandFailure;
import io.foreshard.core.DefaultRule;
import io.foreshard.core.PartitionId;
import io.foreshard.partitions.etcd.EtcdClient;
import io.foreshard.partitions.etcd.ShardMap;
import java.io.PrintWriter;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

@Command(
        name = "install",
        mixinStandardHelpOptions = true,
        description =
                "Adds triggers to the tables that refuse writes for customers who are elsewhere, or updates them.")
final class InstallCommand implements Callable<Integer> {

    @Mixin
    private TableOwner owner = new TableOwner();

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Option(names = "--dry-run", description = "Changes nothing: prints the SQL for each partition")
    private boolean dryRun;

    @Override
    public Integer call() {
        PrintWriter out = spec.commandLine().getOut();
        if (!dryRun && !owner.check(out)) {
            throw new CommandFailure("nothing was installed: first correct what BLOCKS");
        }
        owner.forEach((id, installation) -> {
            Optional<PartitionId> home = home(installation.group());
            if (dryRun) {
                out.println("-- partition " + id + "\n" + installation.script(home));
            } else {
                installation.install(home);
                out.println("ok      " + id + ": installed");
            }
        });
        out.flush();
        return 0;
    }

    /** Where the group was adopted, if it was. */
    private Optional<PartitionId> home(String group) {
        try (EtcdClient client = owner.deployment().etcd()) {
            return new ShardMap(client).rule().map(DefaultRule::tableGroups).map(groups -> groups.get(group));
        }
    }
}
