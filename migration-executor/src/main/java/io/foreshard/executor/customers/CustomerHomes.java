package io.foreshard.executor.customers;

import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.controlplane.client.ControlPlaneException;
import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.migrations.MigrationRecordStore;
import io.foreshard.controlplane.shardmap.ShardMap;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.capacity.PartitionChooser;
import io.foreshard.core.migration.StoredRecord;
import io.foreshard.core.policy.KeyPolicies;
import io.foreshard.core.policy.OperatorPolicy;
import io.foreshard.core.relocation.Relocation;
import io.foreshard.core.relocation.Targets;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.core.store.StoreException;
import io.foreshard.executor.run.MigrationThrottle;
import io.foreshard.executor.run.OldCopySweeper;
import io.foreshard.executor.run.Stores;
import io.foreshard.partitions.AsyncPartitionStore;
import io.foreshard.runtime.VisibleText;
import io.foreshard.workflows.homes.CustomerAssignments;
import io.foreshard.workflows.homes.CustomerAssignments.Destination;
import io.foreshard.workflows.homes.CustomerItemFinder;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether a customer's home may change, and whether its keys can go along in one migration. It hands over those whose keys cannot. Thread-safe; calls block.
 *
 * @param policies the one that counts for an item
 */
public record CustomerHomes(
        ForeshardConfiguration configuration,
        EtcdClient etcd,
        Stores stores,
        MigrationThrottle throttle,
        Function<ItemId, Optional<OperatorPolicy>> policies,
        KeyPolicies keyPolicies,
        OldCopySweeper sweeper,
        BusyCustomers busy)
        implements CustomerMove.Homes {

    private static final Logger LOG = LoggerFactory.getLogger(CustomerHomes.class);

    public ShardMap map() {
        return new ShardMap(etcd);
    }

    @Override
    public Home homeOf(String customerId) {
        return map().homeOfCustomer(customerId);
    }

    public CustomerItemFinder items() {
        return new CustomerItemFinder(map(), partition -> {
            PartitionStore store = stores.byPartition().get(partition);
            if (store == null) {
                throw new StoreException(
                        StoreException.Code.BROKEN, "partition " + partition + " is not in the configuration", null);
            }
            return store;
        });
    }

    /** Returns where the policies allow items, whatever the state of the partitions. */
    Targets targets() {
        return new Targets(PartitionChooser.ignoringStates(configuration.toTopology()), policies);
    }

    /** Why the customer's items must not be created in this partition now, or empty if they may. */
    Optional<String> obstacle(String customerId, PartitionId source, PartitionId target) {
        ItemId all = new ItemId(customerId, ItemId.WHOLE_CUSTOMER);
        if (!targets().allowedFor(all).test(target)) {
            return Optional.of("a policy does not allow the customer in " + target);
        }
        if (throttle.isDraining(target)) {
            return Optional.of("an operator lets nothing move into " + target);
        }
        Optional<String> lack = stores.lackOfDurability(target);
        if (lack.isPresent()) {
            return Optional.of(target + " " + lack.get());
        }
        return throttle.isPaused(all, source, target)
                ? Optional.of("an operator has paused migrations")
                : Optional.empty();
    }

    /**
     * Returns false if a policy or an operator may keep some of the keys, if the customer is too busy for one pause, and while a store still serves release
     * 0.6, whose processes do not know such a migration.
     */
    @Override
    public boolean migratesAsOne(Relocation.Wanted move) {
        String customerId = move.item().customerId();
        Map<PartitionId, AsyncPartitionStore> all = stores.byPartition();
        return keyPolicies
                        .keepingFrom(customerId, move.target(), move.trigger())
                        .isEmpty()
                && !throttle.stopsKeyOf(customerId)
                && (move.trigger().followsDemand() || !busy.contains(customerId))
                && Stream.of(move.source(), move.target())
                        .map(all::get)
                        .filter(Objects::nonNull)
                        .allMatch(store -> store.operationIds().areGone());
    }

    @Override
    public void onOutcome(String customerId, MoveTracker.Outcome outcome) {
        busy.onOutcome(customerId, outcome.result());
    }

    /** The customer's last migration must have ended, so its cooldown ends now, and a later call succeeds. */
    @Override
    public void handOver(Relocation.Wanted move, String migrationId) {
        String customerId = move.item().customerId();
        PartitionId target = move.target();
        ItemId all = new ItemId(customerId, ItemId.WHOLE_CUSTOMER);
        Optional<StoredRecord> earlier = new MigrationRecordStore(etcd).get(all);
        if (earlier.isPresent()) {
            sweeper.endSoon(all);
            throw new ControlPlaneException(
                    ControlPlaneException.Code.OVERLOADED,
                    "migration " + earlier.get().record().migrationId() + " of the customer has not ended");
        }
        var _ = new CustomerAssignments(etcd, stores.byPartition()).handOver(customerId, target, migrationId);
        busy.forget(customerId);
        log(customerId, target, migrationId);
    }

    void handOverAll(Map<String, Destination> wanted) {
        new CustomerAssignments(etcd, stores.byPartition()).handOverAll(wanted, customerId -> {
            Destination to = Objects.requireNonNull(wanted.get(customerId));
            log(customerId, to.partition(), to.name());
        });
    }

    private static void log(String customerId, PartitionId target, String migrationId) {
        LOG.info(
                "migration {}: new items of customer {} are created in {}",
                VisibleText.of(migrationId),
                VisibleText.of(customerId),
                target);
    }
}
