package io.foreshard.executor.residency;

import io.foreshard.core.DefaultRule;
import io.foreshard.core.Glob;
import io.foreshard.core.PartitionId;
import io.foreshard.core.placement.AllowedHomes;
import io.foreshard.core.placement.OperatorPolicy;
import io.foreshard.core.placement.PolicySet;
import io.foreshard.core.store.StoreException;
import io.foreshard.partitions.TableCustomers;
import io.foreshard.partitions.etcd.Election;
import io.foreshard.runtime.LimitedLog;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the placement policies into the fence of one partition, so that it refuses the first row of a customer who is forbidden there. Every
 * executor writes each change, so that none depends on an election. Only the elected one repeats that now and then, for a fence that was installed
 * anew: an executor that has lost Kafka must not keep writing old policies. For one thread.
 */
public final class FencePolicies implements Runnable {

    /** The caller should run it at this interval. */
    public static final Duration INTERVAL = Duration.ofMillis(250);

    private static final Logger LOG = LoggerFactory.getLogger(FencePolicies.class);
    private static final Duration REPEAT_EVERY = Duration.ofSeconds(5);

    private final PartitionId partition;
    private final TableCustomers tables;
    private final AllowedHomes homes;
    private final Sources sources;
    private final LimitedLog outages = LimitedLog.oncePerOutage(LOG);
    private Set<OperatorPolicy> writtenPolicies = Set.of();
    private Set<String> writtenGroups = Set.of();
    private long repeatAtNanos = System.nanoTime();

    /**
     * Supplies what the executor knows.
     *
     * @param policies absent until they are known
     */
    public record Sources(
            Supplier<Optional<Set<OperatorPolicy>>> policies,
            Supplier<Optional<DefaultRule>> rule,
            Election election) {}

    public FencePolicies(PartitionId partition, TableCustomers tables, AllowedHomes homes, Sources sources) {
        this.partition = partition;
        this.tables = tables;
        this.homes = homes;
        this.sources = sources;
    }

    @Override
    public void run() {
        try {
            Set<String> groups = sources.rule()
                    .get()
                    .map(rule -> Set.copyOf(rule.tableGroups().keySet()))
                    .orElse(Set.of());
            sources.policies()
                    .get()
                    .filter(policies -> isDue(policies, groups))
                    .ifPresent(policies -> write(policies, groups));
        } catch (StoreException e) {
            outages.warn("new customers of table groups may be created where a policy forbids it: {}", e.getMessage());
        } catch (RuntimeException e) {
            LOG.error("the policies were not written to partition {}", partition, e);
        }
    }

    private boolean isDue(Set<OperatorPolicy> policies, Set<String> groups) {
        return !policies.equals(writtenPolicies)
                || !groups.equals(writtenGroups)
                || (System.nanoTime() - repeatAtNanos >= 0
                        && sources.election().term().isPresent());
    }

    private void write(Set<OperatorPolicy> policies, Set<String> groups) {
        PolicySet ordered = new PolicySet();
        ordered.replaceAll(policies);
        for (String group : groups) {
            tables.restrict(
                    group,
                    ordered.deciding().stream()
                            .filter(policy -> new Glob(policy.itemPattern()).matches(group))
                            .map(policy -> new TableCustomers.Rule(
                                    new Glob(policy.customerPattern()), !homes.allows(policy, partition)))
                            .toList());
        }
        writtenPolicies = policies;
        writtenGroups = groups;
        repeatAtNanos = System.nanoTime() + REPEAT_EVERY.toNanos();
        outages.recovered();
    }
}
