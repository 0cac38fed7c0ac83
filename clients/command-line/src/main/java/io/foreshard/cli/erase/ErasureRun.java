package io.foreshard.cli.erase;

import io.foreshard.cli.CommandFailure;
import io.foreshard.cli.CompactionBound;
import io.foreshard.cli.Deployment;
import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.core.PartitionId;
import io.foreshard.core.store.StoreException;
import io.foreshard.operations.Servers;
import io.foreshard.operations.actions.KnownPolicies;
import io.foreshard.operations.kafka.JobQueries;
import io.foreshard.operations.status.JobTraces;
import io.foreshard.operations.status.ServerChecks;
import io.foreshard.partitions.AsyncPartitionStore;
import io.foreshard.partitions.Remnant;
import io.foreshard.partitions.redis.CachedCopies;
import io.foreshard.schemas.ReportingJob;
import io.foreshard.schemas.codec.Topic;
import io.foreshard.workflows.erasure.CustomerErasure;
import io.foreshard.workflows.erasure.ErasurePlan;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Takes the steps of an erasure on all servers, in the order that the package {@code workflows.erasure} explains. For one thread; blocks. */
final class ErasureRun {

    private final Deployment deployment;
    private final ForeshardConfiguration configuration;
    private final Servers servers;
    private final String customer;
    private final Duration timeout;
    private final ErasureTopics topics;
    private final Map<PartitionId, AsyncPartitionStore> stores = new TreeMap<>();

    /** @param timeout how long each step waits for other processes */
    ErasureRun(Deployment deployment, Servers servers, String customer, Duration timeout) {
        this.deployment = deployment;
        this.configuration = deployment.configuration();
        this.servers = servers;
        this.customer = customer;
        this.timeout = timeout;
        this.topics = new ErasureTopics(deployment, servers.admin(), timeout);
        configuration.partitions().keySet().forEach(id -> stores.put(id, servers.store(id)));
    }

    /**
     * Asks every server, so that one that is down is found before the customer is closed.
     *
     * @throws StoreException if the erasure could not be completed as things are
     */
    ErasurePlan plan() {
        configuration.caches().values().forEach(servers::askCache);
        topics.requireAll();
        servers.requireAllStores();
        return ErasurePlan.of(customer, servers.etcd(), stores);
    }

    /**
     * @param isChecked whether the operator has searched a place
     * @param goneJobs the names of those that will never run again
     * @param missedKeys why some keys may not belong to the customer yet
     */
    ErasureRecord perform(
            ErasurePlan plan, Predicate<Remnant> isChecked, List<String> goneJobs, Optional<String> missedKeys)
            throws InterruptedException {
        RecordWriter record = new RecordWriter(configuration, plan, isChecked, Instant.now());
        missedKeys.ifPresent(record::missedKeys);
        Set<ReportingJob> awaitedJobs = JobQueries.JOBS.stream()
                .filter(job -> !goneJobs.contains(JobQueries.nameOf(job)) && JobTraces.hasRun(servers, job))
                .collect(Collectors.toSet());
        KnownPolicies.Content policies = new KnownPolicies(servers).read();
        if (!policies.unread().isEmpty()) {
            throw new CommandFailure(String.join("; ", policies.unread()));
        }
        record.policies(policies.byId().values());
        var retention = topics.retention();
        var compaction = CompactionBound.ensure(
                servers.admin(), new ServerChecks(servers), deployment.topicName(Topic.SHARD_MAP));

        CustomerErasure erasure = CustomerErasure.begin(plan, servers.etcd(), stores, Instant.now());
        erasure.awaitMoves(timeout);
        erasure.closeStores();
        CustomerErasure.Outcome outcome = erasure.eraseData();
        long emptyAtNanos = System.nanoTime();
        record.stores(outcome, Instant.now());
        record.etcd(erasure.removeKeys());
        record.changeLogs(outcome, trimChangeLogs(outcome));
        if (plan.scope().items().isPresent()) {
            // A sidecar goes on trying a write for this long, and one from before the erasure must not create a key
            // after it.
            TimeUnit.NANOSECONDS.sleep(
                    emptyAtNanos + configuration.sidecar().requestTimeout().toNanos() - System.nanoTime());
        }
        configuration
                .caches()
                .forEach((region, cache) ->
                        record.cache(region, CachedCopies.erase(cache, deployment.region(), customer)));
        record.shardMap(topics.clearShardMap(plan, erasure.revision()));
        // Kafka has the query before the erasure ends, so a job gets it even if this process dies.
        record.jobs(new JobQueries(servers, timeout).erase(customer), awaitedJobs);
        erasure.openStores();
        erasure.finish();
        plan.findRemnants(stores).forEach((partition, found) -> record.remnants(partition.name(), found));
        record.compaction(compaction);
        return record.finished(retention, Instant.now());
    }

    /** Sidecars drop their copies because of the erasure's entries, so a log is trimmed only when Kafka has them. Returns the partitions where it has. */
    private Set<PartitionId> trimChangeLogs(CustomerErasure.Outcome outcome) {
        Map<PartitionId, Long> lastChanges = new TreeMap<>();
        outcome.items().forEach((id, erased) -> erased.lastChange().ifPresent(last -> lastChanges.put(id, last)));
        Set<PartitionId> published = topics.awaitPublished(lastChanges);
        lastChanges.forEach((id, last) -> {
            if (published.contains(id)) {
                servers.store(id).trim(last + 1);
            }
        });
        return published;
    }
}
