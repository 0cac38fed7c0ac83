package io.foreshard.cli.setup;

import io.foreshard.cli.CommandFailure;
import io.foreshard.controlplane.shardmap.ShardMap;
import io.foreshard.core.DefaultRule;
import io.foreshard.core.PartitionId;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.core.store.StoreException;
import io.foreshard.operations.Servers;
import io.foreshard.workflows.evacuation.RuleHandover;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Gives etcd and the stores their default rule, for {@code init}. The rule says where every customer without an entry lives, so another rule hides their
 * data. The stores keep the rule beside that data, and they count if etcd has lost it. Calls block.
 */
record RuleSetup(Servers servers, PrintWriter out) {

    /**
     * Returns the rule in etcd. If there is none, etcd gets that of the stores, or a new one if no store has any.
     *
     * @throws CommandFailure if a store that does not answer may hold the only rule
     */
    DefaultRule ofEtcd() {
        ShardMap map = new ShardMap(servers.etcd());
        return map.rule().orElseGet(() -> create(map));
    }

    private DefaultRule create(ShardMap map) {
        Set<PartitionId> partitions = servers.configuration().partitions().keySet();
        List<DefaultRule> held = new ArrayList<>();
        List<String> failures = new ArrayList<>();
        for (PartitionId partition : partitions) {
            try {
                servers.openUnverified(partition).heldRule().ifPresent(held::add);
            } catch (StoreException e) {
                failures.add(String.valueOf(e.getMessage()));
            }
        }
        Optional<DefaultRule> newest = RuleHandover.newestOpen(held);
        if (newest.isPresent()) {
            DefaultRule restored = map.restoreRule(newest.get());
            out.println("CHANGED etcd: it had no default rule and has that of the stores now; it still lacks the"
                    + " shard map, so run 'foreshard reconcile --repair'");
            return restored;
        }
        if (!failures.isEmpty() || !held.isEmpty()) {
            throw new CommandFailure("holds no default rule, and gets no new one while a store may hold the true one: "
                    + (failures.isEmpty() ? "list all partitions in the configuration" : String.join("; ", failures)));
        }
        // No store has a rule, so the deployment is new.
        return map.initializeRule(partitions);
    }

    /**
     * Initializes a store, which keeps its rule if that places customers differently.
     *
     * @throws CommandFailure if the rule of etcd would have replaced it
     */
    void initialize(PartitionStore store, DefaultRule ofEtcd) {
        Optional<DefaultRule> other = store.heldRule().filter(held -> !placesAlike(held, ofEtcd));
        if (other.isPresent() && other.get().epoch() < ofEtcd.epoch()) {
            throw new CommandFailure(difference(other.get(), ofEtcd)
                    + "; init replaces no rule. Check that this is the etcd of these stores. If so, an adoption or an"
                    + " evacuation has not reached the store yet, and a running executor passes it on");
        }
        store.initialize(ofEtcd);

        other.filter(held -> !held.names(RuleHandover.NOWHERE))
                .ifPresent(held -> out.println("WARNING partition " + store.id() + ": it " + difference(held, ofEtcd)
                        + "; etcd is older than the store, or is not the etcd of these stores"));
    }

    private static boolean placesAlike(DefaultRule one, DefaultRule other) {
        return one.partitions().equals(other.partitions()) && one.tableGroups().equals(other.tableGroups());
    }

    private static String difference(DefaultRule held, DefaultRule ofEtcd) {
        return "holds the default rule " + describe(held) + ", and etcd the one " + describe(ofEtcd);
    }

    private static String describe(DefaultRule rule) {
        return "of epoch " + rule.epoch() + " over " + rule.partitions()
                + (rule.tableGroups().isEmpty() ? "" : " with the table groups " + rule.tableGroups());
    }
}
