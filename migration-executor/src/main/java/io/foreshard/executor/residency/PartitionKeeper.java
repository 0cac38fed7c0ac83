package io.foreshard.executor.residency;

import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.configuration.PartitionConfiguration;
import io.foreshard.core.PartitionId;
import io.foreshard.core.store.StoreException;
import io.foreshard.partitions.etcd.ControlPlaneException;
import io.foreshard.partitions.etcd.EtcdClient;
import io.foreshard.partitions.etcd.Evacuations;
import io.foreshard.runtime.LimitedLog;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** While this executor is elected, it evacuates the partitions that operators have named and relieves those that are over their capacity. For one thread; blocks. */
public final class PartitionKeeper {

    /** Name of the election. */
    public static final String ELECTION = "partition-keeper";

    private static final Logger LOG = LoggerFactory.getLogger(PartitionKeeper.class);

    private final Departures.Surroundings on;
    private final PolicyEnforcer.Policies policies;
    private final Map<PartitionId, Evacuation> evacuations = new HashMap<>();
    private final Map<PartitionId, Balancing> balancings = new HashMap<>();
    private final LimitedLog outages = LimitedLog.oncePerOutage(LOG);

    /** @param parts with the election of {@link #ELECTION} */
    public PartitionKeeper(
            ForeshardConfiguration configuration,
            EtcdClient etcd,
            PolicyEnforcer.Policies policies,
            PolicyEnforcer.Parts parts) {
        this.on = new Departures.Surroundings(configuration, etcd, parts, policies.of());
        this.policies = policies;
    }

    /** Takes the next step for each such partition, if this executor is elected. */
    public void runRound() throws InterruptedException {
        try {
            // An executor that does not know the policies must not take the task from one that does.
            if (policies.all().get().isPresent()
                    && on.parts().stores().areProbed()
                    && on.parts().election().campaign()) {
                advance();
            } else {
                evacuations.clear();
            }
            outages.recovered();
        } catch (ControlPlaneException | StoreException e) {
            outages.warn("partitions are not evacuated or balanced at present: {}", e.getMessage());
        }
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
