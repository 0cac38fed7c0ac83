package io.foreshard.workflows.policies;

import io.foreshard.core.Glob;
import io.foreshard.core.PartitionId;
import io.foreshard.core.policy.AllowedHomes;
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
                policies.deciding().stream()
                        .filter(policy -> new Glob(policy.itemPattern()).matches(group))
                        .map(policy -> new TableCustomers.Rule(
                                new Glob(policy.customerPattern()), !homes.allows(policy, partition)))
                        .toList());
    }
}
