package io.foreshard.workflows.policies;

import io.foreshard.core.Glob;
import io.foreshard.core.PartitionId;
import io.foreshard.core.policy.AllowedHomes;
import io.foreshard.core.policy.FenceRules;
import io.foreshard.core.policy.PolicySet;
import io.foreshard.partitions.TableCustomers;
import java.util.List;

/** The fence of one table group in one partition, which refuses the first row of a customer whom a policy forbids there. Immutable. */
public record TableGroupFence(PartitionId partition, String group) {

    /** Tells a partition that no policy forbids that there are policies, so that its moves name the customers who use the same shared rows. */
    private static final List<TableCustomers.Rule> ALLOW_ALL = List.of(new TableCustomers.Rule(new Glob("*"), false));

    /** Names it in acknowledgements and in messages. */
    public String name() {
        return group + " in " + partition;
    }

    /** @throws StoreException if the partition does not take the policies */
    public void write(TableCustomers tables, PolicySet policies, AllowedHomes homes) {
        List<TableCustomers.Rule> rules =
                FenceRules.of(policies, group, policy -> !homes.allows(policy, partition)).stream()
                        .map(rule -> new TableCustomers.Rule(rule.customers(), rule.forbids()))
                        .toList();
        boolean bindsOthers = rules.isEmpty()
                && policies.all()
                        .anyMatch(policy -> policy.restricts() && new Glob(policy.itemPattern()).matches(group));
        tables.restrict(group, bindsOthers ? ALLOW_ALL : rules);
    }
}
