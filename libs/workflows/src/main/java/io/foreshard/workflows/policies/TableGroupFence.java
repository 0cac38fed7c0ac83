package io.foreshard.workflows.policies;

import io.foreshard.core.PartitionId;
import io.foreshard.core.policy.AllowedHomes;
import io.foreshard.core.policy.FenceRules;
import io.foreshard.core.policy.PolicySet;
import io.foreshard.partitions.TableCustomers;

/** The fence of one table group in one partition, which refuses the first row of a customer whom a policy forbids there. Immutable. */
public record TableGroupFence(PartitionId partition, String group) {

    /** Names it in acknowledgements and in messages. */
    public String name() {
        return group + " in " + partition;
    }

    /** @throws StoreException if the partition does not take the policies */
    public void write(TableCustomers tables, PolicySet policies, AllowedHomes homes) {
        tables.restrict(
                group,
                FenceRules.of(policies, group, policy -> !homes.allows(policy, partition)).stream()
                        .map(rule -> new TableCustomers.Rule(rule.customers(), rule.forbids()))
                        .toList());
    }
}
