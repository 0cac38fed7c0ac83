package io.foreshard.cli;

import io.foreshard.partitions.etcd.ControlKeys;
import io.foreshard.partitions.etcd.EtcdClient;
import io.foreshard.partitions.etcd.OperatorControls;
import io.foreshard.runtime.VisibleText;
import java.util.TreeMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "limit",
        description = {
            "Limits all running executors; without arguments it shows every limit, pause, hold and drain in force.",
            "Limits: max-migrations, max-frozen, copy-bytes-per-second."
        })
final class LimitCommand extends DeploymentCommand {

    private static final long NONE = -1;

    @Parameters(index = "0", arity = "0..1", paramLabel = "NAME")
    private String name = "";

    @Parameters(index = "1", arity = "0..1", paramLabel = "VALUE")
    private long value = NONE;

    @Option(names = "--end", description = "Removes the limit: the configured value applies again")
    private boolean end;

    @Override
    protected int run() {
        if (!name.isEmpty() && !ControlKeys.LIMITS.contains(name)) {
            throw wrongUse("no limit '" + name + "'; expected one of " + ControlKeys.LIMITS);
        }
        if (!name.isEmpty() && !end && value < 0) {
            throw wrongUse("limit " + name + ": expected a value of 0 or more, or --end");
        }
        try (EtcdClient client = deployment.etcd()) {
            ControlKeys keys = new ControlKeys(client);
            if (name.isEmpty()) {
                show(keys.read());
            } else if (end) {
                keys.unlimit(name);
                out().println("the configured value of " + name + " applies again");
            } else {
                keys.limit(name, value);
                out().println(name + " is " + value + " for every executor; remove it with --end");
            }
            return 0;
        }
    }

    private void show(OperatorControls set) {
        if (set.allPaused()) {
            out().println("pause\teverything");
        }
        new TreeMap<>(set.regions()).forEach((region, why) -> out().println("pause\tregion " + region + "\t" + why));
        new TreeMap<>(set.items()).forEach((item, why) -> out().println("pause\t" + VisibleText.of(item) + "\t" + why));
        new TreeMap<>(set.held()).forEach((item, why) -> out().println("hold\t" + VisibleText.of(item) + "\t" + why));
        new TreeMap<>(set.cancelled())
                .forEach((item, id) -> out().println("cancel\t" + VisibleText.of(item) + "\tmigration " + id));
        set.draining().stream().sorted().forEach(partition -> out().println("drain\t" + partition));
        new TreeMap<>(set.limits()).forEach((limit, to) -> out().println("limit\t" + limit + "\t" + to));
    }
}
