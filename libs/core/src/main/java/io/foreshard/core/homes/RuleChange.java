package io.foreshard.core.homes;

import io.foreshard.core.DefaultRule;
import io.foreshard.core.Home;
import io.foreshard.core.PartitionId;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/**
 * What has to be recorded where when a partition leaves the default rule. An heir is the partition that the next rule names in its place. Immutable.
 *
 * @param next may change only the homes that are in the leaving partition
 */
public record RuleChange(PartitionId leaving, DefaultRule present, DefaultRule next) {

    /** Returns the heir of each table group whose customers start in the leaving partition. */
    public Map<String, PartitionId> heirsOfGroups() {
        Map<String, PartitionId> heirs = new TreeMap<>(next.tableGroups());
        heirs.keySet().removeIf(group -> !leaving.equals(present.tableGroups().get(group)));
        return heirs;
    }

    /** Returns whether the rule has put items there, and not only rows. */
    public boolean affectsItems() {
        return present.partitions().contains(leaving);
    }

    public boolean affects(String customerId) {
        return present.homeOf(customerId).partition().equals(leaving);
    }

    /**
     * Returns for each heir the homes to which it has to redirect. An heir gets no record that names itself, because a store becomes a customer's home only by the
     * steps of {@link HomeProtocol}.
     */
    public Map<PartitionId, Map<String, Home>> redirections(Map<String, Home> homes) {
        Map<PartitionId, Map<String, Home>> byHeir = new HashMap<>();
        homes.forEach((customer, home) -> {
            PartitionId heir = next.homeOf(customer).partition();
            if (!heir.equals(home.partition())) {
                byHeir.computeIfAbsent(heir, first -> new HashMap<>()).put(customer, home);
            }
        });
        return byHeir;
    }
}
