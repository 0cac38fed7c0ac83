package io.foreshard.cli.tables;

import io.foreshard.cli.CommandFailure;
import io.foreshard.cli.Deployment;
import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.configuration.PartitionConfiguration;
import io.foreshard.configuration.TableGroupConfiguration;
import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.shardmap.ShardMap;
import io.foreshard.core.DefaultRule;
import io.foreshard.core.PartitionId;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.partitions.tables.TableGroupInstallation;
import java.io.PrintWriter;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;

/** Runs the {@link Adoption} of a group, and then adds the group to the default rule. */
record GroupAdoption(Deployment deployment, String group, PrintWriter out) {
    void adoptAt(String partition) {
        ForeshardConfiguration configuration = deployment.configuration();
        PartitionId home = Deployment.known(configuration, partition);
        TableGroupConfiguration tables = OwnerCommand.group(configuration, group);
        try (EtcdClient client = deployment.etcd()) {
            ShardMap map = new ShardMap(client);
            DefaultRule rule =
                    map.rule().orElseThrow(() -> new CommandFailure("there is no default rule; run foreshard init"));
            PartitionId known = rule.tableGroups().getOrDefault(group, home);
            if (!known.equals(home)) {
                throw new CommandFailure(group + " was adopted at " + known + " already; migrate customers from there");
            }
            if (rule.tableGroups().containsKey(group)) {
                initialize(configuration, rule);
            } else {
                try (Adoption adoption = new Adoption(map, group, home, installations(configuration, tables))) {
                    adoption.run()
                            .forEach((other, customers) ->
                                    out().printf("customers who stay in %s: %,d%n", other, customers));
                }
                announce(configuration, map, rule, home);
            }
        }
        out().println(group + " is at home in " + home
                + "; in ten seconds you can migrate a customer: foreshard migrate CUSTOMER:" + group
                + " --to PARTITION");
    }

    /** Of all partitions that may hold the group. */
    private Map<PartitionId, TableGroupInstallation> installations(
            ForeshardConfiguration configuration, TableGroupConfiguration tables) {
        Map<PartitionId, TableGroupInstallation> installations = new LinkedHashMap<>();
        for (PartitionConfiguration one : OwnerCommand.partitions(configuration)) {
            installations.put(
                    one.id(), new TableGroupInstallation(deployment.options(one), tables, OwnerCommand.mover(one)));
        }
        return installations;
    }

    private void announce(ForeshardConfiguration configuration, ShardMap map, DefaultRule rule, PartitionId home) {
        Map<String, PartitionId> groups = new TreeMap<>(rule.tableGroups());
        groups.put(group, home);
        DefaultRule next = map.changeRule(rule.withTableGroups(groups))
                .orElseThrow(() -> new CommandFailure("the default rule was changed by somebody else; run this again"));
        initialize(configuration, next);
    }

    /** The rule has an epoch, and stores refuse one that they do not know: each gets it immediately. */
    private void initialize(ForeshardConfiguration configuration, DefaultRule rule) {
        for (PartitionConfiguration one : configuration.partitions().values()) {
            try (PartitionStore store = deployment.store(one)) {
                store.initialize(rule);
            }
        }
    }
}
