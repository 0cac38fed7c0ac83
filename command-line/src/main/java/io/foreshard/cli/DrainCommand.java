package io.foreshard.cli;

import io.foreshard.core.PartitionId;
import io.foreshard.partitions.etcd.ControlKeys;
import io.foreshard.partitions.etcd.EtcdClient;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "drain",
        description =
                "Stops migrations into a partition. What is there stays, and new customers may still start there.")
final class DrainCommand extends EtcdCommand {

    @Parameters(paramLabel = "PARTITION")
    private String partition = "";

    @Option(names = "--end", description = "Allows migrations into it again")
    private boolean end;

    @Option(names = "--reason", paramLabel = "TEXT", description = "Why, for the other operators")
    private String reason = "by an operator";

    @Override
    String run(EtcdClient client) {
        PartitionId id = Deployment.known(deployment.configuration(), partition);
        ControlKeys keys = new ControlKeys(client);
        if (end) {
            keys.endDrain(id);
            return "migrations into " + id + " are allowed";
        }
        keys.drain(id, reason);
        return "nothing migrates into " + id + "; end it with --end";
    }
}
