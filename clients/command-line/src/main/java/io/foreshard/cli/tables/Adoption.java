package io.foreshard.cli.tables;

import io.foreshard.cli.CommandFailure;
import io.foreshard.controlplane.shardmap.ShardMap;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.partitions.tables.TableGroupInstallation;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Makes one partition the home of all customers but those who have rows in another. Only the exceptions get entries in the shard map. May be repeated after a
 * failure. For one thread.
 */
final class Adoption implements AutoCloseable {

    private static final int NAMED = 5;

    private final ShardMap map;
    private final String group;
    private final PartitionId home;
    private final Map<PartitionId, TableGroupInstallation> installations;

    /** @param installations of all partitions; closed with this */
    Adoption(ShardMap map, String group, PartitionId home, Map<PartitionId, TableGroupInstallation> installations) {
        this.map = map;
        this.group = group;
        this.home = home;
        this.installations = installations;
    }

    /**
     * @return how many customers stay elsewhere, by partition
     * @throws CommandFailure if a customer has rows in two partitions, or the group is not installed in all of them
     */
    Map<PartitionId, Integer> run() {
        TableGroupInstallation atHome = installations.get(home);
        if (atHome == null) {
            throw new CommandFailure("partition " + home + " is no PostgreSQL");
        }
        installations.forEach((partition, installation) -> {
            if (!installation.isInstalled()) {
                throw new CommandFailure(
                        group + " is not installed in " + partition + "; run foreshard tables install");
            }
        });
        Map<PartitionId, Set<String>> staying = staying();
        Set<String> elsewhere = new HashSet<>();
        staying.values().forEach(elsewhere::addAll);
        requireNone(atHome.holdersOf(elsewhere));
        atHome.forgetAllBut(elsewhere);
        long epoch = map.currentEpoch();
        staying.replaceAll((partition, customers) -> keep(partition, customers, epoch));
        staying.forEach((partition, customers) -> atHome.place(customers, new Home(partition, epoch)));
        atHome.settle(home);
        staying.forEach((partition, customers) -> {
            requireNone(atHome.holdersOf(customers));
            map.add(
                    customers.stream()
                            .filter(customer ->
                                    ItemId.violation(customer, group).isEmpty())
                            .map(customer -> new ItemId(customer, group))
                            .toList(),
                    new Home(partition, epoch));
        });
        Map<PartitionId, Integer> counts = new LinkedHashMap<>();
        staying.forEach((partition, customers) -> counts.put(partition, customers.size()));
        counts.values().removeIf(count -> count == 0);
        return counts;
    }

    /** Who has rows elsewhere than at home. */
    private Map<PartitionId, Set<String>> staying() {
        Map<PartitionId, Set<String>> staying = new LinkedHashMap<>();
        Map<String, Integer> places = new HashMap<>();
        installations.forEach((partition, installation) -> {
            if (!partition.equals(home)) {
                Set<String> customers = installation.holders();
                customers.forEach(customer -> places.merge(customer, 1, Integer::sum));
                staying.put(partition, customers);
            }
        });
        requireNone(places.entrySet().stream()
                .filter(entry -> entry.getValue() > 1)
                .map(Map.Entry::getKey)
                .toList());
        return staying;
    }

    /** Once the partition is settled, it creates no further customers: those who came meanwhile are found by a second look. */
    private Set<String> keep(PartitionId partition, Set<String> customers, long epoch) {
        TableGroupInstallation installation = Objects.requireNonNull(installations.get(partition));
        installation.forgetAllBut(customers);
        installation.place(customers, new Home(partition, epoch));
        installation.settle(home);
        Set<String> all = installation.holders();
        installation.place(all, new Home(partition, epoch));
        return all;
    }

    private void requireNone(Collection<String> twice) {
        if (!twice.isEmpty()) {
            throw new CommandFailure("customers of " + group + " with rows in two partitions: "
                    + twice.stream().sorted().limit(NAMED).collect(Collectors.joining(", "))
                    + (twice.size() > NAMED ? " and " + (twice.size() - NAMED) + " others" : "")
                    + "; keep them in one, delete the others and run this again");
        }
    }

    @Override
    public void close() {
        installations.values().forEach(TableGroupInstallation::close);
    }
}
