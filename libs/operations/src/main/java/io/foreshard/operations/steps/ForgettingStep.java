package io.foreshard.operations.steps;

import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.conversion.EtcdConversion;
import io.foreshard.controlplane.homes.ErasureRegister;
import io.foreshard.controlplane.homes.Reservations;
import io.foreshard.controlplane.migrations.MigrationRecordStore;
import io.foreshard.controlplane.recovery.StoreRegister;
import io.foreshard.controlplane.shardmap.ShardMap;
import io.foreshard.core.DefaultRule;
import io.foreshard.core.PartitionId;
import io.foreshard.core.migration.MigrationRecord;
import io.foreshard.core.migration.MigrationState;
import io.foreshard.core.migration.StoredRecord;
import io.foreshard.operations.OperationException;
import io.foreshard.operations.Servers;
import io.foreshard.operations.status.ServerChecks;
import io.foreshard.partitions.AsyncPartitionStore;
import io.foreshard.workflows.homes.CustomerAssignments;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Prepares a deployment for stores that forget keys. Releases up to 0.5 know neither version floors nor pins, so beside them, or after a move or a handover
 * that they have begun, a forgotten key could lose its home. The stores get their new version only afterwards, because a sidecar without etcd goes by that
 * alone. For one thread; calls block.
 */
record ForgettingStep(Servers servers, Map<PartitionId, AsyncPartitionStore> stores, Consumer<String> onWait) {

    void convertEtcd() {
        EtcdConversion etcd = new EtcdConversion(servers.etcd());
        if (etcd.isForgetting()) {
            return; // release 0.6 has done all this
        }
        boolean isUnconverted = !storesHaveStep();
        if (isUnconverted) {
            requireAllStores();
        }
        await(() -> earlierProcesses(etcd)
                .or(() -> isUnconverted ? new ProcessWait(servers, onWait).silentRegions() : Optional.empty()));
        etcd.rewriteRule();
        // One may have started before the rule refused it.
        await(() -> earlierProcesses(etcd));
        pinSourcesOfMoves();
        completeReservations();
        etcd.startForgetting();
    }

    /**
     * If only etcd was lost or restored, the stores have kept the earlier releases out all along, and a silent one must not keep all processes from
     * starting. A store outside the default rule proves nothing, since it may just have been created.
     */
    private boolean storesHaveStep() {
        ShardMap map = new ShardMap(servers.etcd());
        return map.rule().orElseThrow(map::noRule).partitions().stream().anyMatch(stores::containsKey)
                && stores.values().stream()
                        .noneMatch(store -> store.stamps().prove().lacksStep());
    }

    private void requireAllStores() {
        Set<PartitionId> missing =
                new TreeSet<>(servers.configuration().partitions().keySet());
        missing.removeAll(stores.keySet());
        missing.removeAll(new StoreRegister(servers.etcd()).read().known().lost());
        if (!missing.isEmpty()) {
            throw OperationException.refused(
                    "step 1 needs all partitions; run foreshard init again once " + missing + " can be used");
        }
    }

    private static Optional<String> earlierProcesses(EtcdConversion etcd) {
        Set<String> running = etcd.processesWithoutPins();
        return running.isEmpty()
                ? Optional.empty()
                : Optional.of("a release before 0.6 is running; stop " + String.join(", ", running));
    }

    private void pinSourcesOfMoves() {
        ShardMap map = new ShardMap(servers.etcd());
        DefaultRule rule = map.rule().orElseThrow(map::noRule);
        for (StoredRecord stored : new MigrationRecordStore(servers.etcd()).listAll()) {
            MigrationRecord move = stored.record();
            AsyncPartitionStore source = stores.get(move.sourceHome().partition());
            if (source != null && move.state() != MigrationState.COOLDOWN && !rule.isOfTables(move.item())) {
                var _ = source.pinItems(List.of(move.item()));
            }
        }
    }

    /** No sidecar may be running that would complete them. The reservation of a customer that an erasure has closed has reached no store. */
    private void completeReservations() {
        EtcdClient client = servers.etcd();
        Reservations reservations = new Reservations(client);
        Set<String> open = new HashSet<>(reservations.customers());
        open.removeAll(new ErasureRegister(client).closedCustomers());
        if (open.isEmpty()) {
            return;
        }
        stores.forEach(this::requireTrusted);
        await(() -> {
            new CustomerAssignments(client, stores).completeAll();
            open.retainAll(Set.copyOf(reservations.customers()));
            return open.isEmpty()
                    ? Optional.empty()
                    : Optional.of("the homes of " + open.size() + " customers are still being changed");
        });
    }

    private void requireTrusted(PartitionId id, AsyncPartitionStore store) {
        try {
            new ServerChecks(servers)
                    .requireTrusted(servers.configuration().partition(id).orElseThrow(), store);
        } catch (OperationException e) {
            throw new OperationException(
                    OperationException.Kind.REFUSED, "step 1 cannot use partition " + id + ": " + e.getMessage(), e);
        }
    }

    private void await(Supplier<Optional<String>> obstacle) {
        new ProcessWait(servers, onWait).await(obstacle).ifPresent(why -> {
            throw OperationException.refused("step 1 was not taken, because " + why);
        });
    }
}
