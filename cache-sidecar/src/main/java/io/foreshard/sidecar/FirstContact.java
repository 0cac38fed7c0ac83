package io.foreshard.sidecar;

import com.google.common.base.Throwables;
import io.foreshard.configuration.Endpoint;
import io.foreshard.controlplane.client.ControlPlaneException;
import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.client.StepRecord;
import io.foreshard.controlplane.controls.PartitionRegions;
import io.foreshard.controlplane.shardmap.ShardMapReader;
import io.foreshard.core.DefaultRule;
import io.foreshard.core.PartitionId;
import io.foreshard.core.Region;
import io.foreshard.core.Topology;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.core.store.StoreException;
import io.foreshard.partitions.AsyncPartitionStore;
import io.foreshard.partitions.postgres.PostgresFailures;
import io.foreshard.runtime.Callbacks;
import io.foreshard.runtime.DaemonThreads;
import io.foreshard.runtime.LimitedLog;
import io.foreshard.workflows.evacuation.RuleHandover;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives every partition the default rule before the first request is accepted, all of them in parallel. One that does not answer gets it
 * later from {@link PartitionWork}, and until then its items are unavailable. Stateless.
 */
final class FirstContact {

    private static final Logger LOG = LoggerFactory.getLogger(FirstContact.class);
    private static final Duration ETCD_TIMEOUT = Duration.ofSeconds(5);

    private static final Duration ASK_EVERY = Duration.ofSeconds(1);
    private static final Duration MIN_TIMEOUT = Duration.ofSeconds(3);

    /** A login with TLS and SCRAM, the setup of its session, and the examination and initialization of the store take about this many. */
    private static final int ROUND_TRIPS = 25;

    private FirstContact() {}

    /** Returns how long a start waits for the partitions, which is enough for the most distant one. */
    static Duration timeout(Topology topology, Region here) {
        double farthestMillis = topology.partitions().values().stream()
                .mapToDouble(region -> topology.roundTripMillis(here, region))
                .max()
                .orElse(0);
        return Duration.ofMillis(Math.max(MIN_TIMEOUT.toMillis(), Math.round(ROUND_TRIPS * farthestMillis)));
    }

    /** Waits for the rule in etcd or, while etcd does not answer, takes the one that the stores go by. Returns whether etcd has answered. */
    static boolean awaitRule(ShardMapReader map, List<Endpoint> etcd, SidecarStores stores, Duration atMost)
            throws InterruptedException {
        LimitedLog waiting = LimitedLog.oncePerOutage(LOG);
        long deadlineNanos = System.nanoTime() + ETCD_TIMEOUT.toNanos();
        long askedAt = System.nanoTime();
        while (!map.awaitRule(ASK_EVERY)) {
            if (System.nanoTime() > deadlineNanos) {
                Optional<DefaultRule> held = map.staleness().isZero() ? Optional.empty() : nearestRule(stores, atMost);
                if (held.isPresent()) {
                    LOG.warn("etcd at {} does not answer; starting with the default rule that the stores hold", etcd);
                    map.assumeRule(held.get());
                    return false;
                }
                waiting.warn(
                        "waiting for the default rule in etcd at {}; check that etcd runs there and that"
                                + " 'foreshard init' was run",
                        etcd);
            }
            // The wait for the rule ends immediately when etcd answers and holds none.
            TimeUnit.NANOSECONDS.sleep(askedAt + ASK_EVERY.toNanos() - System.nanoTime());
            askedAt = System.nanoTime();
        }
        return true;
    }

    /**
     * Waits while etcd lacks a step of {@code foreshard init}, or refuses the region of a partition. Returns false if etcd stops answering. The sidecar then starts as in any outage: it uses only
     * stores that have their steps, and checks etcd when that is back.
     */
    static boolean awaitSteps(EtcdClient etcd, Topology topology) throws InterruptedException {
        LimitedLog waiting = LimitedLog.oncePerOutage(LOG);
        try {
            for (Optional<String> why = obstacle(etcd, topology); why.isPresent(); why = obstacle(etcd, topology)) {
                waiting.warn("not starting, because {}", why.get());
                TimeUnit.NANOSECONDS.sleep(ASK_EVERY.toNanos());
            }
            return true;
        } catch (ControlPlaneException e) {
            LOG.warn("starting without etcd: {}", e.getMessage());
            return false;
        }
    }

    private static Optional<String> obstacle(EtcdClient etcd, Topology topology) {
        return new StepRecord(etcd).lacksStep()
                ? Optional.of("etcd lacks a step of this release; run foreshard init")
                : new PartitionRegions(etcd, topology).admitProcess();
    }

    private static Optional<DefaultRule> nearestRule(SidecarStores stores, Duration timeout)
            throws InterruptedException {
        Optional<DefaultRule> local = heldRule(stores.local().values(), timeout);
        return local.isPresent() ? local : heldRule(stores.all().values(), timeout);
    }

    /** The newest rule that any of the stores goes by, but not one that only closes its own store. */
    static Optional<DefaultRule> heldRule(Collection<? extends PartitionStore> stores, Duration timeout)
            throws InterruptedException {
        Queue<DefaultRule> held = new ConcurrentLinkedQueue<>();
        all(stores, timeout, store -> store.heldRule().ifPresent(held::add));
        return RuleHandover.newestOpen(held);
    }

    /**
     * Returns the partitions that it has initialized.
     *
     * @param timeout how long to wait for those that do not answer
     */
    static Set<PartitionId> initialize(SidecarStores stores, DefaultRule rule, boolean etcdAnswers, Duration timeout)
            throws InterruptedException {
        Set<PartitionId> initialized = ConcurrentHashMap.newKeySet();
        all(etcdAnswers ? stores.all().values() : inReach(stores), timeout, store -> {
            if (etcdAnswers) {
                stores.guard(store.id()).initialize(rule);
            } else {
                store.initialize(rule);
            }
            initialized.add(store.id());
        });
        return Set.copyOf(initialized);
    }

    /** A region that has lost etcd has often lost other regions too, and its own customers should not wait for those. Their pings have failed by now. */
    private static List<AsyncPartitionStore> inReach(SidecarStores stores) {
        return stores.all().values().stream()
                .filter(store -> stores.local().isEmpty()
                        || stores.local().containsKey(store.id())
                        || !stores.reachability(store.id()).isSuspected())
                .toList();
    }

    /** Runs the task for all stores in parallel, and logs the failures. */
    static void all(Collection<? extends PartitionStore> stores, Duration timeout, Consumer<PartitionStore> task)
            throws InterruptedException {
        ExecutorService threads =
                Executors.newFixedThreadPool(Math.max(1, stores.size()), DaemonThreads.named("first-contact"));
        try {
            threads.invokeAll(
                    stores.stream()
                            .map(store -> Executors.callable(Callbacks.reporting(() -> contact(store, task))))
                            .toList(),
                    timeout.toMillis(),
                    TimeUnit.MILLISECONDS);
        } finally {
            var _ = threads.shutdownNow();
        }
    }

    /** A distant login outlasts one wait for the pool. The thread is interrupted at the timeout. */
    private static void contact(PartitionStore store, Consumer<PartitionStore> task) {
        while (!Thread.currentThread().isInterrupted()) {
            try {
                task.accept(store);
                return;
            } catch (StoreException e) {
                LOG.info("partition '{}' is not available yet: {}", store.id(), e.getMessage());
                if (Throwables.getCausalChain(e).stream().noneMatch(PostgresFailures::isTimeout)) {
                    return;
                }
            }
        }
    }
}
