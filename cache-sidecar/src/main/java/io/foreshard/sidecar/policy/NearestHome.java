package io.foreshard.sidecar.policy;

import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.Region;
import io.foreshard.core.capacity.PartitionChooser;
import io.foreshard.core.relocation.HomeChoice;
import io.foreshard.core.relocation.Targets;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Says where this sidecar would create a new customer now, by the policies and what it knows of the partitions. Thread-safe; it asks no server. */
public final class NearestHome {

    private final Region here;
    private final List<PartitionId> nearby;
    private final Targets targets;
    private final RegionPolicies policies;
    private final Predicate<PartitionId> answers;

    /** @param isDown whether this process has had no answer from a partition recently */
    public NearestHome(Region here, PartitionChooser chooser, RegionPolicies policies, Predicate<PartitionId> isDown) {
        this.here = here;
        this.nearby = chooser.topology().partitionsIn(here);
        this.targets = new Targets(chooser, policies::of);
        this.policies = policies;
        this.answers = isDown.negate();
    }

    Optional<PartitionId> of(ItemId first) {
        return HomeChoice.ofNewCustomer(first, here, targets, answers);
    }

    /**
     * Returns whether the partition is in this region, answers, may hold the item and has room. That an executor cannot reach it does not count, because a
     * region that is cut off needs its own partitions most.
     */
    boolean servesHere(ItemId item, PartitionId partition) {
        return nearby.contains(partition)
                && answers.test(partition)
                && targets.allowedFor(item).test(partition)
                && targets.chooser().hasRoom(partition);
    }

    /** Returns whether every new customer would get this partition. */
    boolean isAlways(PartitionId partition) {
        return nearby.size() == 1
                && nearby.contains(partition)
                && policies.isEveryHomeAllowed()
                && targets.chooser().accepts(partition);
    }
}
