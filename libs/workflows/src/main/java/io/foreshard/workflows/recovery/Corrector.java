package io.foreshard.workflows.recovery;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.Maps;
import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.recovery.MapRepairs;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.migration.DeletionGuard;
import io.foreshard.core.migration.Effect;
import io.foreshard.core.migration.Signal;
import io.foreshard.core.recovery.Correction;
import io.foreshard.core.recovery.MapRecords;
import io.foreshard.core.store.Holding;
import io.foreshard.core.store.Horizon;
import io.foreshard.core.store.OwnerRecord;
import io.foreshard.core.store.StoreCommand;
import io.foreshard.core.store.StoreException;
import io.foreshard.partitions.AsyncPartitionStore;
import io.foreshard.partitions.OwnerRecords;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Performs corrections on the keys, or on one table group. It decides nothing. Thread-safe; calls block.
 *
 * @param horizons of the stores, from before the evidence was read. A correction that is later than a retirement must not bring its records back
 */
record Corrector(
        EtcdClient etcd,
        Map<PartitionId, AsyncPartitionStore> stores,
        Map<PartitionId, OwnerRecords> records,
        Map<PartitionId, Long> horizons) {
    /** Reads the horizons, so the caller reads its evidence afterwards. */
    static Corrector of(
            EtcdClient etcd, Map<PartitionId, AsyncPartitionStore> stores, Map<PartitionId, OwnerRecords> records) {
        Map<PartitionId, Long> horizons = Map.copyOf(Maps.transformValues(
                stores, store -> store.removal().raiseHorizon(Horizon.NONE).homes()));
        return new Corrector(etcd, stores, records, horizons);
    }

    /** Returns whether the step has taken effect. If not, something has changed since it was decided. */
    boolean apply(Correction correction) {
        if (correction instanceof Correction.Replace step) {
            return recordsOf(step.store())
                    .replace(step.item(), step.seen(), step.next(), OwnerRecords.Data.KEEP, horizonOf(step.store()));
        }
        if (correction instanceof Correction.Erase step) {
            return recordsOf(step.store())
                    .replace(step.item(), step.seen(), step.next(), OwnerRecords.Data.DISCARD, horizonOf(step.store()));
        }
        if (correction instanceof Correction.Delete step) {
            return delete(step);
        }
        if (correction instanceof Correction.SetHome step) {
            return store(step.store()).itemErasure().setHome(step.customerId(), step.home(), horizonOf(step.store()));
        }
        if (correction instanceof Correction.EnterItem step) {
            return new MapRepairs(etcd).enter(step);
        }
        if (correction instanceof Correction.EnterCustomer step) {
            return new MapRepairs(etcd).enter(step);
        }
        return new MapRepairs(etcd).remove(((Correction.RemoveMigration) correction).migration());
    }

    /** The same guard judges as for the abort of a move, on answers that are asked for now. */
    private boolean delete(Correction.Delete step) {
        AsyncPartitionStore home = store(step.home().partition());
        OwnerRecord own = step.seen().own();
        Instant now = Instant.now();
        List<String> behind = AsyncPartitionStore.join(home.standbys().behind(now));
        Holding atHome = AsyncPartitionStore.join(home.holdingAsync(step.item()));
        var deletion = new Effect.Delete(
                new Effect.Send(step.item(), step.store(), new StoreCommand.Drop(own.fence())), step.home(), now);
        var evidence =
                new DeletionGuard.Evidence(new Holding(own, own, step.seen().version()), step.home(), atHome, behind);
        Optional<Signal.Failed> objection = DeletionGuard.objection(deletion, evidence, false, 0);
        if (objection.isPresent()) {
            throw new StoreException(
                    StoreException.Code.OVERLOADED, objection.get().why(), null);
        }
        return recordsOf(step.store())
                .replace(
                        step.item(),
                        step.seen(),
                        own,
                        step.isStale() ? OwnerRecords.Data.DISCARD : OwnerRecords.Data.DELETE);
    }

    private long horizonOf(PartitionId partition) {
        return requireNonNull(horizons.get(partition));
    }

    private OwnerRecords recordsOf(PartitionId partition) {
        return requireNonNull(records.get(partition));
    }

    private AsyncPartitionStore store(PartitionId partition) {
        return requireNonNull(stores.get(partition));
    }

    /** Returns what {@link OwnerRecords#read} has to be asked for these customers. */
    static Map<String, Set<ItemId>> named(Collection<MapRecords> customers) {
        return customers.stream()
                .collect(Collectors.toMap(
                        MapRecords::customerId, map -> map.items().keySet()));
    }
}
