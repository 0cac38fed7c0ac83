package io.foreshard.executor.residency;

import io.foreshard.runtime.Task;
import java.time.Duration;
import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.configuration.PartitionConfiguration;
import io.foreshard.core.PartitionId;
import io.foreshard.partitions.etcd.EtcdClient;
import io.foreshard.partitions.etcd.Evacuations;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** While this executor is elected, it evacuates the partitions that operators have named and relieves those that are over their capacity. For one thread; blocks. */
public final class PartitionKeeper {

    /** Name of the election. */
    public static final String ELECTION = "partition-keeper";


    private final Departures.Surroundings on;
    private final PolicyEnforcer.Policies policies;
    private final Map<PartitionId, Evacuation> evacuations = new HashMap<>();
    private final Map<PartitionId, Balancing> balancings = new HashMap<>();

    /** @param parts with the election of {@link #ELECTION} */
    public PartitionKeeper(
            ForeshardConfiguration configuration,
            EtcdClient etcd,
            PolicyEnforcer.Policies policies,
            PolicyEnforcer.Parts parts) {
        this.on = new Departures.Surroundings(configuration, etcd, parts, policies.of());
        this.policies = policies;
    }

    /** Returns the task that takes the next step for each such partition. */
    public Task task() {
        return Task.every(ELECTION, Duration.ofSeconds(1), this::advance)
                .when(() -> policies.all().get().isPresent() && on.parts().stores().areProbed())
                .electedBy(on.parts().election())
                .otherwise(evacuations::clear)
                .failureMeans("partitions are not evacuated or balanced at present");
    }

    private void advance() throws InterruptedException {
        Set<PartitionId> leaving = new TreeSet<>(on.parts().controls().get().evacuating());
        leaving.addAll(new Evacuations(on.etcd()).handovers());
        leaving.retainAll(on.configuration().partitions().keySet());
        evacuations.keySet().retainAll(leaving);
        for (PartitionId partition : leaving) {
            evacuations.computeIfAbsent(partition, id -> new Evacuation(on, id)).advance();
        }
        for (PartitionConfiguration partition : on.configuration().partitions().values()) {
            if (partition.capacityBytes() > 0 && !leaving.contains(partition.id())) {
                balancings
                        .computeIfAbsent(partition.id(), id -> new Balancing(on, partition))
                        .advance();
            }
        }
    }
}
