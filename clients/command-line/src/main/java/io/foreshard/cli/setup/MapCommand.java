package io.foreshard.cli.setup;

import io.foreshard.cli.CommandGroup;
import io.foreshard.cli.Deployment;
import io.foreshard.cli.KeyNotes;
import io.foreshard.cli.recovery.MapRestore;
import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.shardmap.Located;
import io.foreshard.controlplane.shardmap.MapEntry;
import io.foreshard.controlplane.shardmap.ShardMap;
import io.foreshard.controlplane.shardmap.ShardMapChange;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.operations.OperationsJson;
import io.foreshard.runtime.VisibleText;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "map",
        description = "Shows where the shard map puts items, whether they exist or not. foreshard explain says more.")
public final class MapCommand extends CommandGroup {

    private static final String AS_JSON = "As JSON";

    /**
     * One line of the output. The epoch of a home grows with every move.
     *
     * @param by the step of the map that decides: ITEM, CUSTOMER or RULE
     */
    record Entry(
            String item,
            String partition,
            long epoch,
            Located.Level by,
            @Nullable String migration) {

        static Entry of(String item, Home home, Located.Level by, Optional<String> migration) {
            return new Entry(item, home.partition().name(), home.epoch(), by, migration.orElse(null));
        }

        String line() {
            return VisibleText.of(item) + "\t" + partition + "\tepoch " + epoch;
        }
    }

    @Command(
            name = "get",
            mixinStandardHelpOptions = true,
            description = "The home of one item, or that of a customer's new items.")
    void get(
            @Mixin Deployment deployment,
            @Parameters(paramLabel = "CUSTOMER[:ITEM]") String subject,
            @Option(names = "--json", description = AS_JSON) boolean json) {
        ItemId item = deployment.itemOrCustomer(subject);
        try (EtcdClient client = deployment.etcd()) {
            KeyNotes.of(deployment.configuration())
                    .about(item)
                    .ifPresent(spec.commandLine().getErr()::println);
            ShardMap map = new ShardMap(client);
            Located located = map.locate(item);
            Entry entry = Entry.of(
                    item.key(),
                    located.home(),
                    located.level(),
                    map.entryOf(item).flatMap(MapEntry::migrationId));
            out().println(json ? OperationsJson.text(entry) : entry.line() + "\tby " + entry.by());
        }
    }

    @Command(
            name = "list",
            mixinStandardHelpOptions = true,
            description = "Where the migrated items of a customer live, and in the last line (CUSTOMER:*) all others.")
    void list(
            @Mixin Deployment deployment,
            @Parameters(paramLabel = "CUSTOMER") String customer,
            @Option(names = "--json", description = AS_JSON) boolean json) {
        List<Entry> entries;
        try (EtcdClient client = deployment.etcd()) {
            entries = entriesOf(new ShardMap(client), customer);
        }
        if (json) {
            out().println(OperationsJson.text(entries));
            return;
        }
        for (Entry entry : entries) {
            String ofMigration = entry.migration() == null ? "" : "\tby migration " + entry.migration();
            out().println(entry.line() + (entry.by() == Located.Level.RULE ? "\tby RULE" : ofMigration));
        }
    }

    private static List<Entry> entriesOf(ShardMap map, String customer) {
        List<Entry> entries = new ArrayList<>();
        Optional<MapEntry> own = map.customer(customer);
        for (ShardMapChange.OfItem item : map.items(customer)) {
            item.entry()
                    .ifPresent(entry -> entries.add(
                            Entry.of(item.item().key(), entry.home(), Located.Level.ITEM, entry.migrationId())));
        }
        String all = customer + ":" + ItemId.WHOLE_CUSTOMER;
        own.map(entry -> Entry.of(all, entry.home(), Located.Level.CUSTOMER, entry.migrationId()))
                .or(() -> map.rule()
                        .map(rule -> Entry.of(all, rule.homeOf(customer), Located.Level.RULE, Optional.empty())))
                .ifPresent(entries::add);
        return entries;
    }

    @Command(
            name = "restore",
            mixinStandardHelpOptions = true,
            description =
                    "After etcd was restored from a backup: takes over what the stores know of later moves, and makes new epochs higher than theirs. foreshard reconcile --repair includes this.")
    void restore(@Mixin Deployment deployment) {
        MapRestore.run(deployment, out(), spec.commandLine().getErr());
    }

    private PrintWriter out() {
        return new PrintWriter(spec.commandLine().getOut(), true);
    }
}
