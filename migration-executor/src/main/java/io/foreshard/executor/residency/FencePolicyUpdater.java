package io.foreshard.executor.residency;

import io.foreshard.controlplane.members.Election;
import io.foreshard.core.DefaultRule;
import io.foreshard.core.PartitionId;
import io.foreshard.core.policy.AllowedHomes;
import io.foreshard.core.policy.OperatorPolicy;
import io.foreshard.core.policy.PolicySet;
import io.foreshard.partitions.TableCustomers;
import io.foreshard.runtime.Backoff;
import io.foreshard.runtime.Task;
import io.foreshard.runtime.Ticker;
import io.foreshard.workflows.policies.TableGroupFence;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Writes the placement policies into the fence of one partition, so that it refuses the first row of a customer who is forbidden there. Every
 * executor writes each change, so that none depends on an election. Only the elected one repeats that now and then, for a fence that was installed
 * anew: an executor that is cut off must not keep writing old policies. One thread runs it, and any may ask what it has written.
 */
public final class FencePolicyUpdater {

    private static final Duration INTERVAL = Duration.ofMillis(250);

    private static final Duration REPEAT_EVERY = Duration.ofSeconds(5);

    private final PartitionId partition;
    private final TableCustomers tables;
    private final AllowedHomes homes;
    private final Supplier<Optional<Set<OperatorPolicy>>> known;
    private final Supplier<Optional<DefaultRule>> defaultRule;
    private final Election election;
    private final Ticker ticker;
    private volatile Written written = Written.NOTHING;
    private long repeatAtNanos;

    private record Written(Set<OperatorPolicy> policies, Set<String> groups) {

        static final Written NOTHING = new Written(Set.of(), Set.of());
    }

    /** @param known supplies nothing until the policies are known */
    public FencePolicyUpdater(
            PartitionId partition,
            TableCustomers tables,
            AllowedHomes homes,
            Supplier<Optional<Set<OperatorPolicy>>> known,
            Supplier<Optional<DefaultRule>> defaultRule,
            Election election,
            Ticker ticker) {
        this.partition = partition;
        this.tables = tables;
        this.homes = homes;
        this.known = known;
        this.defaultRule = defaultRule;
        this.election = election;
        this.ticker = ticker;
        this.repeatAtNanos = ticker.nanos();
    }

    /** Its pause does not grow during an outage, because a partition that is back accepts rows immediately. */
    public Task task() {
        return Task.every("fence-policies-" + partition, INTERVAL, this::runRound)
                .when(() -> known.get().isPresent())
                .backingOff(Backoff.constant(INTERVAL))
                .failureMeans("new customers of table groups may be created where a policy forbids it");
    }

    private void runRound() {
        Set<String> groups = defaultRule
                .get()
                .map(rule -> Set.copyOf(rule.tableGroups().keySet()))
                .orElse(Set.of());
        known.get().filter(policies -> isDue(policies, groups)).ifPresent(policies -> write(policies, groups));
    }

    Stream<TableGroupFence> fencesWith(Set<OperatorPolicy> policies) {
        Written last = written;
        return last.policies().equals(policies)
                ? last.groups().stream().map(group -> new TableGroupFence(partition, group))
                : Stream.empty();
    }

    private boolean isDue(Set<OperatorPolicy> policies, Set<String> groups) {
        return !written.equals(new Written(policies, groups))
                || (ticker.nanos() - repeatAtNanos >= 0 && election.term().isPresent());
    }

    private void write(Set<OperatorPolicy> policies, Set<String> groups) {
        PolicySet ordered = new PolicySet();
        ordered.replaceAll(policies);
        if (!policies.equals(written.policies())) {
            written = Written.NOTHING; // a write that fails may still have happened
        }
        groups.forEach(group -> new TableGroupFence(partition, group).write(tables, ordered, homes));
        written = new Written(policies, groups);
        repeatAtNanos = ticker.nanos() + REPEAT_EVERY.toNanos();
    }
}
