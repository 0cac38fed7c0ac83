package io.foreshard.sidecar.policy;

import io.foreshard.controlplane.client.ControlPlaneException;
import io.foreshard.controlplane.shardmap.ShardMapReader;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.store.StoreException;
import io.foreshard.runtime.Callbacks;
import io.foreshard.runtime.LimitedLog;
import io.foreshard.sidecar.routing.BatchWorkerPool;
import io.foreshard.sidecar.routing.HomeAssigner;
import io.foreshard.workflows.homes.CustomerAssignments;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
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

    private final long timeoutMillis;
    private final ShardMapReader map;
    private final CustomerAssignments assignments;
    private final NearestHome nearest;
    private final Counter placed;
    private final Counter failed;
    private final Map<String, CompletableFuture<Home>> underWay = new ConcurrentHashMap<>();
    private final BatchWorkerPool<Request> pool;
    private final LimitedLog failures = LimitedLog.oncePer(Duration.ofSeconds(10), LOG);

    private record Request(String customerId, PartitionId wanted, CompletableFuture<Home> home) {}

    /** @param timeout how long a write waits for the home of its customer */
    public LocalCustomers(
            NearestHome nearest,
            ShardMapReader map,
            CustomerAssignments assignments,
            Duration timeout,
            MeterRegistry registry) {
        this.timeoutMillis = Math.min(timeout.toMillis(), MAX_TIMEOUT.toMillis());
        this.nearest = nearest;
        this.map = map;
        this.assignments = assignments;
        this.placed = counter(registry, "assigned");
        this.failed = counter(registry, "failed");
        this.pool = new BatchWorkerPool<>(
                "new-customers", THREADS, MAX_QUEUED, CustomerAssignments.MAX_CUSTOMERS, this::assign);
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
        String customerId = first.customerId();
        Optional<PartitionId> wanted = nearest.of(first).filter(partition -> !partition.equals(byRule.partition()));
        if (wanted.isEmpty()) {
            return CompletableFuture.completedFuture(byRule);
        }
        CompletableFuture<Home> home = new CompletableFuture<>();
        CompletableFuture<Home> earlier = underWay.putIfAbsent(customerId, home);
        if (earlier == null) {
            Callbacks.whenDone(home, (given, failure) -> {
                underWay.remove(customerId, home);
                (failure == null ? placed : failed).increment();
            });
            request(new Request(customerId, wanted.get(), home));
        }
        return (earlier == null ? home : earlier).exceptionally(failure -> byRule);
    }

    private void request(Request request) {
        if (map.silence().compareTo(SILENCE) > 0) {
            fail(List.of(request), "etcd does not answer");
        } else if (!pool.offer(request)) {
            fail(List.of(request), MAX_QUEUED + " customers wait for a home");
        } else {
            var _ = request.home().orTimeout(timeoutMillis, TimeUnit.MILLISECONDS);
        }
    }

    private void assign(List<Request> batch) {
        Map<String, Request> requests = new HashMap<>();
        batch.stream().filter(one -> !one.home().isDone()).forEach(one -> requests.put(one.customerId(), one));
        Map<String, PartitionId> wanted = new HashMap<>();
        requests.forEach((customerId, request) -> wanted.put(customerId, request.wanted()));
        try {
            assignments.assignNew(
                    wanted,
                    (customerId, home) -> Objects.requireNonNull(requests.get(customerId))
                            .home()
                            .complete(home));
        } catch (StoreException | ControlPlaneException e) {
            fail(batch, String.valueOf(e.getMessage()));
        }
    }

    private void fail(List<Request> requests, String why) {
        failures.warn("new customers are created where the default rule says, since no home can be assigned: {}", why);
        IllegalStateException failure = new IllegalStateException(why);
        requests.forEach(request -> request.home().completeExceptionally(failure));
    }

    @Override
    public void close() {
        pool.close();
    }
}
