package io.foreshard.core.relocation;

import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.capacity.PartitionChooser;
import io.foreshard.core.migration.Trigger;
import io.foreshard.core.policy.AllowedHomes;
import io.foreshard.core.policy.OperatorPolicy;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Decides where an item goes whose policy forbids its home. */
public final class PolicyMoves {

    private PolicyMoves() {}

    /** The item goes to the nearest region that the policy allows. If no allowed partition takes it, the result names the obstacle at each. */
    public static Relocation of(ItemId item, PartitionId home, OperatorPolicy policy, PartitionChooser chooser) {
        List<PartitionId> allowed = new AllowedHomes(chooser.topology()).of(policy);
        if (allowed.isEmpty()) {
            return new Relocation.Blocked("the policy allows no partition");
        }
        Optional<PartitionId> target =
                chooser.nearest(item, chooser.topology().regionOf(home).orElseThrow(), allowed::contains);
        if (target.isEmpty()) {
            return new Relocation.Blocked(allowed.stream()
                    .flatMap(partition -> chooser.obstacleAt(partition, item).stream())
                    .collect(Collectors.joining("; ")));
        }
        String reason = "policy " + policy.residencyId() + " forbids " + home;
        return new Relocation.Wanted(item, home, target.get(), Trigger.POLICY, reason);
    }
}
