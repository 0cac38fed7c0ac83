package io.foreshard.sidecar.policy;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.foreshard.controlplane.client.ControlPlaneException;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.Region;
import io.foreshard.core.capacity.PartitionChooser;
import io.foreshard.core.migration.Trigger;
import io.foreshard.core.policy.AllowedHomes;
import io.foreshard.core.policy.OperatorPolicy;
import io.foreshard.core.store.Bytes;
import io.foreshard.core.store.ForgettingRules;
import io.foreshard.core.store.Mutation;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.core.store.StoreException;
import io.foreshard.core.store.WriteOutcome;
import io.foreshard.runtime.DaemonThreads;
import io.foreshard.runtime.LimitedLog;
import io.foreshard.sidecar.routing.StoreWrites;
import io.foreshard.workflows.homes.CustomerAssignments;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds a home for new items where their policy forbids the one that the shard map names. A customer without data gets another home as a
 * whole. Of any other customer the item alone moves: it is created without content, and executors are asked to migrate it. The map then names the
 * new home, and the write that waits for it continues there. Thread-safe.
 */
public final class FirstHomes implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(FirstHomes.class);
    private static final int THREADS = 8;
    private static final int MAX_QUEUED = 10_000;

    /** After this time a migration that was asked for and did not happen is asked for again. */
    private static final Duration REPEAT_AFTER = Duration.ofSeconds(5);

    private final Region here;
    private final AllowedHomes allowed;
    private final CustomerAssignments assignments;
    private final Map<PartitionId, ? extends PartitionStore> stores;
    private final MigrationRequests requests;
    private final PartitionChooser chooser;
    private final LimitedLog failures = LimitedLog.oncePer(Duration.ofSeconds(10), LOG);
    private final ConcurrentMap<String, Map<ItemId, Homeless>> waiting = new ConcurrentHashMap<>();
    private final Cache<ItemId, Boolean> requested = Caffeine.newBuilder()
            .maximumSize(MAX_QUEUED)
            .expireAfterWrite(REPEAT_AFTER)
            .build();
    private final ExecutorService threads = DaemonThreads.boundedPool("first-homes", THREADS, MAX_QUEUED);

    /** Asks the executors to move an item. */
    @FunctionalInterface
    public interface MigrationRequests {
        /** @param ifFailed called if Kafka does not take the request */
        void send(Trigger trigger, ItemId item, Home from, PartitionId to, String reason, Consumer<Exception> ifFailed);
    }

    /**
     * An item that does not exist and may not be created at its home.
     *
     * @param version that a deleted item has left there; 0 if there was none
     */
    record Homeless(ItemId item, OperatorPolicy policy, Home home, long version) {}

    /** @param stores all partitions; they stay the caller's to close */
    public FirstHomes(
            Region here,
            AllowedHomes allowed,
            CustomerAssignments assignments,
            Map<PartitionId, ? extends PartitionStore> stores,
            MigrationRequests requests,
            PartitionChooser chooser) {
        this.here = here;
        this.allowed = allowed;
        this.assignments = assignments;
        this.stores = stores;
        this.requests = requests;
        this.chooser = chooser;
    }

    /** Writes that create nothing where the policies forbid it. */
    public StoreWrites restrictedBy(RegionPolicies policies) {
        return new RestrictedWrites(policies, allowed, this::find);
    }

    /** Begins to look for a home, unless that is under way. */
    void find(Homeless homeless) {
        String customerId = homeless.item().customerId();
        boolean[] isFirst = {false};
        waiting.compute(customerId, (id, items) -> {
            isFirst[0] = items == null;
            Map<ItemId, Homeless> all = items == null ? new HashMap<>() : items;
            all.put(homeless.item(), homeless);
            return all;
        });
        if (isFirst[0] && !start(() -> find(customerId, homeless))) {
            waiting.remove(customerId);
        }
    }

    private boolean start(Runnable task) {
        try {
            threads.execute(task);
            return true;
        } catch (RejectedExecutionException e) {
            failures.warn("{} customers wait for a first home; others have to try again", MAX_QUEUED);
            return false;
        }
    }

    private void find(String customerId, Homeless first) {
        // A deleted item counts as data: its versions have to continue.
        boolean hasData = ForgettingRules.hasRecord(first.version())
                || attempt("the first home of a customer", () -> !assign(first));
        Map<ItemId, Homeless> items = waiting.remove(customerId);
        if (hasData && items != null) {
            items.values().forEach(item -> attempt("the first home of an item", () -> migrate(item)));
        }
    }

    /** Whether the customer has an allowed home now; if not, it has data. */
    private boolean assign(Homeless first) {
        OperatorPolicy policy = first.policy();
        String customerId = first.item().customerId();
        Optional<PartitionId> wanted = allowed.first(policy, customerId, here, chooser);
        if (wanted.isEmpty()) {
            failures.warn("policy '{}' allows no partition: its items cannot be created", policy.id());
            return true;
        }
        return assignments
                .assign(customerId, first.home(), wanted.get(), partition -> allowed.allows(policy, partition))
                .isPresent();
    }

    /** Whether the executors were asked to. */
    private boolean migrate(Homeless homeless) {
        ItemId item = homeless.item();
        Optional<PartitionId> target = allowed.first(homeless.policy(), item.customerId(), here, chooser);
        if (target.isEmpty() || requested.asMap().putIfAbsent(item, true) != null) {
            return false;
        }
        Home home = homeless.home();
        PartitionStore store = stores.get(home.partition());
        boolean exists = ForgettingRules.hasRecord(homeless.version())
                || (store != null && leaveTrace(store, item, home.epoch()));
        if (exists) {
            String reason = "policy " + homeless.policy().id();
            requests.send(Trigger.POLICY, item, home, target.get(), reason, failure -> {
                requested.invalidate(item);
                failures.warn(
                        "new items cannot be created where policies allow them, since no migration can be requested: {}",
                        failure.getMessage());
            });
        }
        return exists;
    }

    /**
     * Only an item that has existed can be migrated, so it is created and deleted in one step, which no client can see. If it has come into being meanwhile, it
     * keeps what it holds: the field is nobody else's.
     */
    static boolean leaveTrace(PartitionStore store, ItemId item, long epoch) {
        Bytes field = Bytes.utf8(UUID.randomUUID().toString());
        List<WriteOutcome> outcomes = store.apply(Stream.of(
                        new Mutation.HashPut(Map.of(field, Bytes.EMPTY), false), new Mutation.HashRemove(Set.of(field)))
                .map(mutation -> new PartitionStore.Write(item, epoch, mutation))
                .toList());
        return outcomes.get(1) instanceof WriteOutcome.Accepted accepted
                && ForgettingRules.hasRecord(accepted.version());
    }

    /** What the step returns; false if it failed. */
    private boolean attempt(String what, BooleanSupplier step) {
        try {
            return step.getAsBoolean();
        } catch (StoreException | ControlPlaneException e) {
            failures.warn("{}: {}; the next write tries again", what, e.getMessage());
        } catch (RuntimeException e) {
            LOG.error("{} was not found", what, e);
        }
        return false;
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
