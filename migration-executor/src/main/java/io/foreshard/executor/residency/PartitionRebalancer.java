package io.foreshard.executor.residency;

import io.foreshard.configuration.PartitionConfiguration;
import io.foreshard.controlplane.client.ControlPlaneException;
import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.homes.EvacuationRegister;
import io.foreshard.core.PartitionId;
import io.foreshard.core.store.StoreException;
import io.foreshard.executor.customers.CustomerMover;
import io.foreshard.runtime.Backoff;
import io.foreshard.runtime.DeferredFailure;
import io.foreshard.runtime.Leadership;
import io.foreshard.runtime.Task;
import io.foreshard.runtime.Ticker;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.KafkaException;

/** While this executor is elected, it evacuates the partitions that operators have named and relieves those that are over their capacity. For one thread; blocks. */
public final class PartitionRebalancer {

    private static final Duration INTERVAL = Duration.ofSeconds(1);

    private final Destinations destinations;
    private final RetirementRounds retirements;
    private final EtcdClient etcd;
    private final CustomerMover mover;
    private final Leadership election;
    private final Ticker ticker;
    private final Map<PartitionId, Evacuation> evacuations = new HashMap<>();
    private final Map<PartitionId, Balancing> balancings = new HashMap<>();

    public PartitionRebalancer(
            Destinations destinations,
            RetirementRounds retirements,
            CustomerMover mover,
            Leadership election,
            Ticker ticker) {
        this.destinations = destinations;
        this.retirements = retirements;
        this.etcd = mover.homes().etcd();
        this.mover = mover;
        this.election = election;
        this.ticker = ticker;
    }

    /** Returns the task that takes the next step for each such partition. Each has its own pauses, so one that fails delays no other. */
    public Task task() {
        return Task.every("partition-keeper", INTERVAL, this::advance)
                .backingOff(Backoff.constant(INTERVAL))
                .when(destinations::areKnown)
                .whileLeading(election)
                .otherwise(evacuations::clear)
                .failureMeans("partitions are not evacuated or balanced at present");
    }

    private void advance() throws InterruptedException {
        Set<PartitionId> leaving = new TreeSet<>(destinations.evacuating());
        leaving.addAll(new EvacuationRegister(etcd).handovers());
        leaving.retainAll(destinations.configuration().partitions().keySet());
        evacuations.keySet().retainAll(leaving);
        DeferredFailure failure = new DeferredFailure();
        for (PartitionId partition : leaving) {
            Evacuation evacuation = evacuations.computeIfAbsent(
                    partition, id -> new Evacuation(destinations, retirements, mover, this::isElected, ticker, id));
            attempt(evacuation::advance, failure);
        }
        for (PartitionConfiguration partition :
                destinations.configuration().partitions().values()) {
            if (partition.capacityBytes() > 0 && !leaving.contains(partition.id())) {
                Balancing balancing = balancings.computeIfAbsent(
                        partition.id(), id -> new Balancing(destinations, mover, this::isElected, ticker, partition));
                attempt(balancing::advance, failure);
            }
        }
        failure.throwIfAny();
    }

    private static void attempt(Task.Round step, DeferredFailure failure) throws InterruptedException {
        try {
            step.run();
        } catch (StoreException | KafkaException | ControlPlaneException e) {
            failure.add(e);
        }
    }

    private boolean isElected() {
        return election.term().isPresent() && !Thread.currentThread().isInterrupted();
    }
}
