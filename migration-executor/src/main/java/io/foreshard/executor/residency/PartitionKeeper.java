package io.foreshard.executor.residency;

import io.foreshard.configuration.PartitionConfiguration;
import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.homes.Evacuations;
import io.foreshard.core.PartitionId;
import io.foreshard.runtime.Leadership;
import io.foreshard.runtime.Task;
import io.foreshard.runtime.Ticker;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;

/** While this executor is elected, it evacuates the partitions that operators have named and relieves those that are over their capacity. For one thread; blocks. */
public final class PartitionKeeper {

    /** Name of the election. */
    public static final String ELECTION = "partition-keeper";

    private final Destinations destinations;
    private final EtcdClient etcd;
    private final Supplier<DemandedMigrations> migrations;
    private final Leadership election;
    private final Ticker ticker;
    private final Map<PartitionId, Evacuation> evacuations = new HashMap<>();
    private final Map<PartitionId, Balancing> balancings = new HashMap<>();

    /** @param migrations opens the migrations of one round */
    public PartitionKeeper(
            Destinations destinations,
            EtcdClient etcd,
            Supplier<DemandedMigrations> migrations,
            Leadership election,
            Ticker ticker) {
        this.destinations = destinations;
        this.etcd = etcd;
        this.migrations = migrations;
        this.election = election;
        this.ticker = ticker;
    }

    /** Returns the task that takes the next step for each such partition. */
    public Task task() {
        return Task.every(ELECTION, Duration.ofSeconds(1), this::advance)
                .when(destinations::areKnown)
                .electedBy(election)
                .otherwise(evacuations::clear)
                .failureMeans("partitions are not evacuated or balanced at present");
    }

    private void advance() throws InterruptedException {
        Set<PartitionId> leaving = new TreeSet<>(destinations.evacuating());
        leaving.addAll(new Evacuations(etcd).handovers());
        leaving.retainAll(destinations.configuration().partitions().keySet());
        evacuations.keySet().retainAll(leaving);
        for (PartitionId partition : leaving) {
            evacuations
                    .computeIfAbsent(
                            partition,
                            id -> new Evacuation(destinations, etcd, migrations, this::isElected, ticker, id))
                    .advance();
        }
        for (PartitionConfiguration partition :
                destinations.configuration().partitions().values()) {
            if (partition.capacityBytes() > 0 && !leaving.contains(partition.id())) {
                balancings
                        .computeIfAbsent(
                                partition.id(),
                                id -> new Balancing(destinations, etcd, migrations, this::isElected, ticker, partition))
                        .advance();
            }
        }
    }

    private boolean isElected() {
        return election.term().isPresent() && !Thread.currentThread().isInterrupted();
    }
}
