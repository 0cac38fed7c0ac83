package io.foreshard.sidecar.policy;

import io.foreshard.controlplane.client.ControlPlaneException;
import io.foreshard.controlplane.shardmap.ShardMapReader;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.store.StoreException;
import io.foreshard.runtime.LimitedLog;
import io.foreshard.sidecar.policy.FirstHomeQueue.Search;
import io.foreshard.sidecar.routing.HomeAssigner;
import io.foreshard.workflows.homes.CustomerAssignments;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates new customers in this region, or as near to it as policies and free capacity allow. That is a preference: if etcd or a store does not answer, the
 * write goes to the home by the rule, where {@link RestrictedWrites} still enforces the policies. Customers that come together share all round trips, so a few
 * threads place thousands per second. Thread-safe.
 */
public final class LocalCustomers implements HomeAssigner, AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(LocalCustomers.class);
    private static final int THREADS = 6;
    private static final int MAX_QUEUED = 20_000;

    /** However long a command may take, its write goes to the home by the rule after this time. */
    private static final Duration MAX_TIMEOUT = Duration.ofSeconds(20);

    /** After this time without contact, writes do not wait for etcd. */
    private static final Duration SILENCE = Duration.ofSeconds(2);

    private final ShardMapReader map;
    private final CustomerAssignments assignments;
    private final NearestHome nearest;
    private final Counter placed;
    private final Counter failed;
    private final FirstHomeQueue<String, PartitionId> queue;
    private final LimitedLog failures = LimitedLog.oncePer(Duration.ofSeconds(10), LOG);

    /** @param timeout how long a write waits for the home of its customer */
    public LocalCustomers(
            NearestHome nearest,
            ShardMapReader map,
            CustomerAssignments assignments,
            Duration timeout,
            MeterRegistry registry) {

        this.nearest = nearest;
        this.map = map;
        this.assignments = assignments;
        this.placed = counter(registry, "assigned");
        this.failed = counter(registry, "failed");
        var limits = new FirstHomeQueue.Limits(
                THREADS, MAX_QUEUED, CustomerAssignments.MAX_CUSTOMERS, Collections.min(List.of(timeout, MAX_TIMEOUT)));
        this.queue = new FirstHomeQueue<>("new-customers", limits, new Assignment());
    }

    private static Counter counter(MeterRegistry registry, String outcome) {
        return Counter.builder("foreshard.sidecar.first.homes")
                .description("New customers that were to get another home than that of the default rule")
                .tag("outcome", outcome)
                .register(registry);
    }

    /** Only the home by the rule has the rule's epoch, so customers with an entry in the map are never asked about. */
    @Override
    public boolean mayBelongElsewhere(Home home) {
        boolean byRule = map.rule().filter(rule -> rule.epoch() == home.epoch()).isPresent();
        return byRule && !nearest.isAlways(home.partition());
    }

    @Override
    public CompletableFuture<Home> place(ItemId first, Home byRule) {

        Optional<PartitionId> wanted = nearest.of(first).filter(partition -> !partition.equals(byRule.partition()));
        if (wanted.isEmpty()) {
            return CompletableFuture.completedFuture(byRule);
        }
        if (map.silence().compareTo(SILENCE) > 0) {
            failed.increment();
            warn("etcd does not answer");
            return CompletableFuture.completedFuture(byRule);
        }
        return queue.join(first.customerId(), wanted.get()).exceptionally(failure -> byRule);
    }

    private void warn(String why) {
        failures.warn("new customers are created where the default rule says, since no home can be assigned: {}", why);
    }

    private final class Assignment implements FirstHomeQueue.Protocol<String, PartitionId> {

        @Override
        public void run(List<Search<String, PartitionId>> batch) {
            Map<String, PartitionId> wanted = new HashMap<>();
            Map<String, CompletableFuture<Home>> homes = new HashMap<>();
            for (Search<String, PartitionId> search : batch) {
                wanted.put(search.key(), search.first());
                homes.put(search.key(), search.home());
            }
            try {
                assignments.assignNew(
                        wanted,
                        (customerId, home) ->
                                Objects.requireNonNull(homes.get(customerId)).complete(home));
            } catch (StoreException | ControlPlaneException e) {
                warn(String.valueOf(e.getMessage()));
                homes.values().forEach(home -> home.completeExceptionally(e));
            }
        }

        @Override
        public void onEnd(boolean hasFailed) {
            (hasFailed ? failed : placed).increment();
        }
    }

    @Override
    public void close() {
        queue.close();
    }
}
