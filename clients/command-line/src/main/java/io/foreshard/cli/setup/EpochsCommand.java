package io.foreshard.cli.setup;

import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.shardmap.EpochFloor;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "epochs",
        description = {
            "Shows the lowest epoch to come, and raises it after etcd was restored from a backup.",
            "A restored etcd counts from an older revision, and stores refuse epochs below what they have obeyed."
        })
public final class EpochsCommand extends EtcdCommand {

    private static final long NONE = -1;

    @Option(
            names = "--raise-above",
            paramLabel = "EPOCH",
            description = "Makes every epoch to come higher than this one; it never goes back")
    private long above = NONE;

    @Override
    String run(EtcdClient client) {
        if (above < NONE) {
            throw wrongUse("--raise-above " + above + ": expected 0 or more");
        }
        EpochFloor floor = new EpochFloor(client);
        return "the lowest epoch to come is " + (above == NONE ? floor.next() : floor.raise(above));
    }
}
