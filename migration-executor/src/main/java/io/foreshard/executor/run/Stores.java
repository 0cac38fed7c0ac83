package io.foreshard.executor.run;

import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.core.DefaultRule;
import io.foreshard.core.PartitionId;
import io.foreshard.partitions.AsyncPartitionStore;
import io.foreshard.runtime.Leadership;
import io.foreshard.runtime.Task;
import io.foreshard.workflows.recovery.Stamper;
import io.foreshard.workflows.recovery.StoreGuard;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The stores of all partitions, each kept by a task of its own so that one that hangs holds up no other. Thread-safe. */
public final class Stores implements AutoCloseable {

    /** How often each store is probed, and its status published. */
    public static final Duration PROBE_EVERY = Duration.ofSeconds(2);

    private final Map<PartitionId, StoreProbe> storeProbes = new TreeMap<>();
    private final List<StoreGuard> guards;

    /**
     * @param rule the default rule as far as it is known
     */
    public Stores(List<StoreGuard> guards, Supplier<Optional<DefaultRule>> rule, InstantSource clock) {
        this.guards = List.copyOf(guards);
        guards.forEach(guard -> storeProbes.put(guard.store().id(), new StoreProbe(guard, rule, clock)));
    }

    public List<StoreGuard> guards() {
        return guards;
    }

    /** Returns the task that renews the stamps of the stores while this executor is elected. */
    public Task stamping(EtcdClient etcd, Leadership election) {
        return new Stamper(etcd, guards, partition -> status(partition).reachable(), InstantSource.system())
                .task(election);
    }

    /** Returns the tasks that initialize and probe the stores. */
    public List<Task> tasks() {
        return storeProbes.values().stream().map(StoreProbe::task).toList();
    }

    /** Whether every store has been probed, with whatever result. */
    public boolean areProbed() {
        return storeProbes.values().stream().allMatch(StoreProbe::isTried);
    }

    /** What the last probe found; unreachable before the first and for an unknown partition. */
    public StoreStatus status(PartitionId id) {
        @Nullable StoreProbe storeProbe = storeProbes.get(id);
        return storeProbe == null ? StoreStatus.unknown(id) : storeProbe.status();
    }

    /** Returns why a partition takes no data, as far as its guard has seen. */
    public Optional<String> lackOfDurability(PartitionId id) {
        return Optional.ofNullable(storeProbes.get(id))
                .flatMap(probe -> probe.store().lackOfDurability());
    }

    /** Makes the next probes measure a store anew, whose size could otherwise be a minute old. */
    public void expectGrowth(PartitionId id) {
        Optional.ofNullable(storeProbes.get(id)).ifPresent(StoreProbe::expectGrowth);
    }

    /** The stores by partition. One that was not reached yet refuses calls itself. */
    public Map<PartitionId, AsyncPartitionStore> byPartition() {
        return storeProbes.values().stream()
                .map(StoreProbe::store)
                .collect(Collectors.toUnmodifiableMap(AsyncPartitionStore::id, store -> store));
    }

    @Override
    public void close() {
        storeProbes.values().forEach(storeProbe -> storeProbe.store().close());
    }
}
