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
import io.foreshard.core.store.ItemValue;
import io.foreshard.core.store.Mutation;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.core.store.StoreException;
import io.foreshard.core.store.WriteOutcome;
import io.foreshard.runtime.LimitedLog;
import io.foreshard.sidecar.policy.FirstHomeQueue.Search;
import io.foreshard.sidecar.routing.StoreWrites;
import io.foreshard.workflows.homes.CustomerAssignments;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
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

    /** The writes that a search is for have long been answered by then. */
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    /** After this time a migration that was asked for and did not happen is asked for again. */
    private static final Duration REPEAT_AFTER = Duration.ofSeconds(5);

    private final Region here;
    private final AllowedHomes allowed;
    private final CustomerAssignments assignments;
    private final Map<PartitionId, ? extends PartitionStore> stores;
    private final MigrationRequests requests;
    private final PartitionChooser chooser;
    private final LimitedLog failures = LimitedLog.oncePer(Duration.ofSeconds(10), LOG);

    private final Cache<ItemId, Boolean> requested = Caffeine.newBuilder()
            .maximumSize(MAX_QUEUED)
            .expireAfterWrite(REPEAT_AFTER)
            .build();
    private final FirstHomeQueue<String, Homeless> queue;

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
        this.queue = new FirstHomeQueue<>(
                "first-homes",
                new FirstHomeQueue.Limits(THREADS, MAX_QUEUED, 1, TIMEOUT),
                batch -> batch.forEach(this::search));
    }

    /** Writes that create nothing where the policies forbid it. */
    public StoreWrites restrictedBy(RegionPolicies policies) {
        return new RestrictedWrites(policies, allowed, this::find);
    }

    /** Begins to look for a home, unless that is under way. The write that waits for it learns the result from the map. */
    void find(Homeless homeless) {
        var _ = queue.join(homeless.item().customerId(), homeless);
    }

    private void search(Search<String, Homeless> search) {
        Homeless first = search.first();
        // A deleted item counts as data: its versions have to continue.
        boolean hasData = ForgettingRules.hasRecord(first.version())
                || attempt("the first home of a customer", () -> !assign(first));
        search.home().complete(first.home());
        if (hasData) {
            search.requests().forEach(item -> attempt("the first home of an item", () -> migrate(item)));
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
    public static boolean leaveTrace(PartitionStore store, ItemId item, long epoch) {
        Bytes field = Bytes.utf8(UUID.randomUUID().toString());
        List<WriteOutcome> outcomes = store.apply(Stream.of(
                        Mutation.Patch.setFields(Map.of(field, Bytes.EMPTY), false),
                        Mutation.Patch.remove(ItemValue.Type.HASH, Set.of(field)))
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
        queue.close();
    }
}
