package io.foreshard.sidecar.policy;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.migration.Trigger;
import io.foreshard.core.policy.AllowedHomes;
import io.foreshard.core.relocation.GatherMoves;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.runtime.LimitedLog;
import io.foreshard.sidecar.items.ItemCopy;
import io.foreshard.sidecar.routing.JointHomes;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Asks the executors to bring keys together that a command has found in different partitions, at the place that {@link GatherMoves} names. Thread-safe. */
public final class KeyGatherer implements JointHomes.Gatherer {

    private static final Logger LOG = LoggerFactory.getLogger(KeyGatherer.class);

    /** It bounds the requests per {@link #REPEAT_AFTER}, and the threads that make them. */
    private static final int MAX_REQUESTED = 2_000;

    /** After this time a move that was asked for and did not happen is asked for again. */
    private static final Duration REPEAT_AFTER = Duration.ofSeconds(3);

    private final RegionPolicies policies;
    private final AllowedHomes allowed;
    private final Map<PartitionId, ? extends PartitionStore> stores;
    private final FirstHomes.MigrationRequests requests;
    private final LimitedLog failures = LimitedLog.oncePer(Duration.ofSeconds(10), LOG);
    private final Cache<ItemId, Home> requested =
            Caffeine.newBuilder().expireAfterWrite(REPEAT_AFTER).build();

    /** @param stores all partitions; they stay the caller's to close */
    public KeyGatherer(
            RegionPolicies policies,
            AllowedHomes allowed,
            Map<PartitionId, ? extends PartitionStore> stores,
            FirstHomes.MigrationRequests requests) {
        this.policies = policies;
        this.allowed = allowed;
        this.stores = stores;
        this.requests = requests;
    }

    @Override
    public boolean gather(List<ItemCopy> keys, Home ofCustomer) {
        if (!policies.areKnown()) {
            return true;
        }
        Map<ItemId, Home> homes = new HashMap<>();
        keys.forEach(copy -> homes.put(copy.key().item(), copy.home()));
        Optional<PartitionId> target = GatherMoves.target(
                homes,
                ofCustomer,
                (item, home) -> policies.of(item)
                        .map(policy -> allowed.allows(policy, home))
                        .orElse(true));
        requested.cleanUp();
        for (ItemCopy key : target.isPresent() ? keys : List.<ItemCopy>of()) {
            ItemId item = key.key().item();
            Home home = key.home();
            boolean hasRecord = key.hasRecord();
            if (!home.partition().equals(target.get())
                    && requested.estimatedSize() < MAX_REQUESTED
                    && requested.asMap().putIfAbsent(item, home) == null) {
                Thread.startVirtualThread(() -> request(item, home, hasRecord, target.get()));
            }
        }
        return target.isPresent();
    }

    private void request(ItemId item, Home home, boolean hasRecord, PartitionId target) {
        try {
            if (hasRecord
                    || FirstHomes.leaveTrace(
                            Objects.requireNonNull(stores.get(home.partition())), item, home.epoch())) {
                requests.send(Trigger.GATHER, item, home, target, "it is used together with keys there", this::warn);
            }
        } catch (RuntimeException e) {
            warn(e);
        }
    }

    private void warn(Exception failure) {
        failures.warn("keys that a command uses together cannot be gathered: {}", failure.getMessage());
    }
}
