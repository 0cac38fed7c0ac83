package io.foreshard.cli;

import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.configuration.PartitionConfiguration;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.partitions.AsyncPartitionStore;
import io.foreshard.partitions.etcd.EtcdClient;
import io.foreshard.partitions.etcd.Located;
import io.foreshard.partitions.etcd.MapEntry;
import io.foreshard.partitions.etcd.MapRestoration;
import io.foreshard.partitions.etcd.ShardMap;
import io.foreshard.partitions.etcd.ShardMapChange;
import io.foreshard.runtime.VisibleText;
import java.io.PrintWriter;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(name = "map", description = "Shows where items live.")
final class MapCommand extends CommandGroup {

    @Command(name = "get", mixinStandardHelpOptions = true, description = "The home of one item.")
    void get(@Mixin Deployment deployment, @Parameters(paramLabel = "CUSTOMER:ITEM") String item) {
        try (EtcdClient client = deployment.etcd()) {
            KeyNotes.of(deployment.configuration())
                    .about(ItemId.parse(item))
                    .ifPresent(spec.commandLine().getErr()::println);
            Located located = new ShardMap(client).locate(ItemId.parse(item));
            print(item, located.home(), "\tby " + located.level());
        }
    }

    @Command(
            name = "list",
            mixinStandardHelpOptions = true,
            description = "Where the migrated items of a customer live, and in the last line (CUSTOMER:*) all others.")
    void list(@Mixin Deployment deployment, @Parameters(paramLabel = "CUSTOMER") String customer) {
        try (EtcdClient client = deployment.etcd()) {
            ShardMap map = new ShardMap(client);
            Optional<MapEntry> all = map.customer(customer);
            for (ShardMapChange.OfItem item : map.items(customer)) {
                item.entry().ifPresent(entry -> print(item.item().key(), entry));
            }
            all.ifPresent(entry -> print(customer + ":*", entry));
            if (all.isEmpty()) {
                map.rule().ifPresent(rule -> print(customer + ":*", rule.homeOf(customer), "\tby RULE"));
            }
        }
    }

    @Command(
            name = "restore",
            mixinStandardHelpOptions = true,
            description =
                    "After etcd was restored from a backup, and while no executor runs: takes over what the stores"
                            + " know of later moves, and makes new epochs higher than theirs.")
    void restore(@Mixin Deployment deployment) {
        PrintWriter err = spec.commandLine().getErr();
        ForeshardConfiguration configuration = deployment.configuration();
        try (EtcdClient client = deployment.etcd()) {
            MapRestoration restoration = new MapRestoration(client);
            for (PartitionConfiguration partition : configuration.partitions().values()) {
                try (AsyncPartitionStore store = deployment.store(partition)) {
                    long entered = restoration.takeOver(
                            store, seen -> err.println(partition.id() + ": " + seen + " items looked at"));
                    out().println(partition.id() + ": " + entered + " entries were missing or outdated");
                }
            }
            out().println("the lowest epoch to come is " + restoration.raiseEpochs());
        }
    }

    private void print(String name, MapEntry entry) {
        String reason = entry.migrationId().map(id -> "\tby migration " + id).orElse("");
        print(name, entry.home(), reason);
    }

    private void print(String name, Home home, String reason) {
        out().println(VisibleText.of(name) + "\t" + home.partition() + "\tepoch " + home.epoch() + reason);
    }

    private PrintWriter out() {
        return new PrintWriter(spec.commandLine().getOut(), true);
    }
}
