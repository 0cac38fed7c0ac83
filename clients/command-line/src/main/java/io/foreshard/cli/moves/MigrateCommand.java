package io.foreshard.cli.moves;

import io.foreshard.cli.CommandFailure;
import io.foreshard.cli.Deployment;
import io.foreshard.cli.KeyNotes;
import io.foreshard.cli.policy.PolicyRecords;
import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.homes.ErasureRegister;
import io.foreshard.controlplane.shardmap.ShardMap;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.policy.PolicySet;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.core.store.Role;
import io.foreshard.core.store.StoreException;
import io.foreshard.operations.Words;
import io.foreshard.operations.actions.OperatorRequests;
import io.foreshard.operations.sizes.CustomerSize;
import io.foreshard.runtime.VisibleText;
import io.foreshard.schemas.MigrationRequest;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "migrate",
        description =
                "Asks the executors to move one item, or a whole customer with the items that it creates later. A customer's rows in a table group are the item CUSTOMER:GROUP.")
public final class MigrateCommand extends RequestCommand {

    @Parameters(paramLabel = "CUSTOMER[:ITEM]")
    private String item = "";

    @Option(
            names = "--to",
            required = true,
            paramLabel = "PARTITION|REGION",
            description = "The target partition, or a region, in which a partition is drawn by free capacity")
    private String to = "";

    @Option(
            names = "--dry-run",
            description =
                    "Changes nothing: prints the steps, and what is known to block them, which may be a policy, a pause, a hold, a drain, another migration or a store that does not answer."
                            + " It copies and compares nothing, so a store may still refuse the rows of a table group when they really move")
    private boolean dryRun;

    @Mixin
    private AuthorOptions author = new AuthorOptions();

    @Override
    void checkArguments() {
        if (dryRun && waits()) {
            throw wrongUse("--dry-run moves nothing, so there is nothing to --wait for");
        }
        var _ = MoveTarget.named(deployment, to);
    }

    @Override
    int run(EtcdClient client) {
        ItemId id = deployment.itemOrCustomer(item);
        KeyNotes.of(deployment.configuration()).about(id).ifPresent(err()::println);
        noteIfNotAdopted(client, id.itemId());
        PartitionId target = MoveTarget.named(deployment, to).partitionFor(id, client);
        if (new ErasureRegister(client).unfinished().containsKey(id.customerId())) {
            throw new CommandFailure("customer " + id.customerId() + " is being erased; see foreshard status");
        }
        return id.itemId().equals(ItemId.WHOLE_CUSTOMER)
                ? migrateCustomer(client, id, target)
                : migrate(client, id, target);
    }

    /** Until a group is adopted, the map does not know where its rows are, so the outcome alone would mislead. */
    private void noteIfNotAdopted(EtcdClient client, String itemId) {
        List<String> groups = deployment.configuration().tables().keySet().stream()
                .filter(group -> itemId.equals(ItemId.WHOLE_CUSTOMER) || itemId.equals(group))
                .toList();
        if (groups.isEmpty()) {
            return;
        }
        new ShardMap(client)
                .rule()
                .ifPresent(rule -> groups.stream()
                        .filter(group -> !rule.tableGroups().containsKey(group))
                        .forEach(group -> err().println("note: the table group " + group
                                + " is not adopted; run foreshard adopt " + group + " --partition PARTITION first")));
    }

    private OperatorRequests requests() {
        return OperatorRequests.by(deployment.configuration(), author.author());
    }

    private int migrate(EtcdClient client, ItemId id, PartitionId target) {
        Home home = new ShardMap(client).locate(id).home();
        if (home.partition().equals(target)) {
            // The map has a home for every name, also for a mistyped one.
            if (!exists(id, target)) {
                throw new CommandFailure(item + " has no data, and would be created in " + target);
            }
            return reportArrived(client, id, target);
        }
        if (dryRun) {
            return dryRun(client, Map.of(id, home), target);
        }
        MigrationRequest request = requests().of(id, home, target);
        return request(client, List.of(request), request.getId());
    }

    private int migrateCustomer(EtcdClient client, ItemId all, PartitionId target) {
        String customer = all.customerId();
        ShardMap map = new ShardMap(client);
        Home home = map.homeOfCustomer(customer);
        Map<ItemId, Home> homes = new TreeMap<>(map.homesOfValues(customer));
        CustomerSize atHome = sizeAt(home.partition(), customer);
        homes.putAll(homesOfRows(map, customer));
        if (homes.isEmpty() && atHome.keys() == 0 && map.customer(customer).isEmpty()) {
            throw new CommandFailure("customer " + customer + " has no items"
                    + (deployment.configuration().tables().isEmpty() ? "" : " and no rows in a table group")
                    + "; one item is CUSTOMER:ITEM");
        }
        homes.values().removeIf(own -> own.partition().equals(target));
        boolean leavesHome = !home.partition().equals(target);
        if (homes.isEmpty() && !leavesHome) {
            return reportArrived(client, all, target);
        }
        String ofHome = atHome.describe() + " from " + home.partition();
        String ofOthers = Words.count(homes.size(), "separate item");
        String summary = homes.isEmpty() ? ofHome : (leavesHome ? ofHome + " and " : "") + ofOthers;
        if (dryRun) {
            out().println(VisibleText.of(customer) + ": " + summary + " would move to " + target);
            int code = dryRun(client, homes, target);
            return leavesHome ? Math.max(code, dryRun(client, Map.of(all, home), target)) : code;
        }
        requireUsable(target, all);
        MigrationRequest whole = requests().of(all, home, target);
        return request(client, List.of(whole), "the move of " + summary + ", group " + whole.getId());
    }

    /** Fails with the cause if the store is down or refused. An executor would only say that the target is unreachable. */
    private void requireUsable(PartitionId target, ItemId customer) {
        var _ = exists(customer, target);
    }

    /** Measures the keys that live in a partition through their customer. */
    private CustomerSize sizeAt(PartitionId home, String customerId) {
        try (PartitionStore store = deployment.store(deployment
                .configuration()
                .partition(Deployment.known(deployment.configuration(), home.name()))
                .orElseThrow())) {
            return CustomerSize.measure(store, customerId, Set.of(Role.INHERIT), Long.MAX_VALUE);
        }
    }

    /** The home of each table group in which the customer has rows; stores do not list these among the items. */
    private Map<ItemId, Home> homesOfRows(ShardMap map, String customerId) {
        Map<ItemId, Home> homes = new TreeMap<>();
        for (String group : deployment.configuration().tables().keySet()) {
            ItemId rows = new ItemId(customerId, group);
            Home home = map.locate(rows).home();
            if (hasRows(
                    rows,
                    Deployment.known(
                            deployment.configuration(), home.partition().name()))) {
                homes.put(rows, home);
            }
        }
        return homes;
    }

    /** A group that is configured but not installed yet must not keep the customer's other items from moving. */
    private boolean hasRows(ItemId rows, PartitionId home) {
        try {
            return exists(rows, home);
        } catch (StoreException e) {
            if (e.code().isRetryable()) {
                throw e;
            }
            err().println(VisibleText.of(rows + " is left out: " + e.getMessage()));
            return false;
        }
    }

    private boolean exists(ItemId id, PartitionId home) {
        try (PartitionStore store =
                deployment.store(deployment.configuration().partition(home).orElseThrow())) {
            return store.inspect(id).snapshot().isPresent();
        }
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
}
